#include "storage/state/history/change_log.hpp"

#include "storage/state/history/change_block.hpp"
#include "storage/state/history/change_records.hpp"

namespace praetor::storage {
namespace {

// A change shares its author with an equal one among this many before it.
constexpr std::size_t authors_near = 8;

// The first position for which the test holds; it holds for all after it.
template <class Items, class Test>
std::size_t first_position_where(const Items& items, Test test) {
  std::size_t first = 0;
  auto last = items.size();
  while (first < last) {
    auto middle = first + (last - first) / 2;
    if (test(items.at(middle)))
      last = middle;
    else
      first = middle + 1;
  }
  return first;
}

// One query, applied to each part of a log.
struct change_scan {
  modify_index after;
  const model::change_filter& filter;
  const change_visitor& visit;

  bool needs(const change_block& block) const {
    return block.header().first_index < filter.before &&
           block.header().summary.may_match(filter);
  }
  bool offer(const sized_change& item) const {
    return !matches(filter, item.change) || visit(item.change);
  }
  template <class Items>
  bool forward(const Items& items) const {
    auto first = first_position_where(
        items, [&](const auto& item) { return item.change.index > after; });
    for (auto i = first; i < items.size(); ++i)
      if (!offer(items.at(i)))
        return false;
    return true;
  }
  template <class Items>
  bool backward(const Items& items) const {
    for (auto i = items.size(); i > 0 && items.at(i - 1).change.index > after;
         --i)
      if (!offer(items.at(i - 1)))
        return false;
    return true;
  }
};

template <class Items>
modify_index last_index_before(const Items& items, wall_ns time) {
  auto first = first_position_where(
      items, [&](const auto& item) { return item.change.at >= time; });
  return first == 0 ? 0 : items.at(first - 1).change.index;
}

// How many of the first changes fit into both limits, but at least one.
template <class ChangeAt>
std::size_t count_fitting(ChangeAt change_at, std::size_t count_max,
                          std::uint64_t weight_max) {
  std::size_t count = 1;
  for (auto weight = change_at(0)->weight; count < count_max; ++count) {
    weight += change_at(count)->weight;
    if (weight > weight_max)
      break;
  }
  return count;
}

} // namespace

static_assert(block_changes_max <= append_log<sized_change>::chunk_size);

void change_log::set_block_weight(std::uint64_t weight) {
  PRAETOR_ASSERT(weight > 0);
  block_weight_ = weight;
  refill_head();
}

std::size_t change_log::size() const {
  return head_.size() + (block_changes_added_ - block_changes_removed_) +
         tail_.size();
}

void change_log::append(model::change change) {
  auto count = tail_.size();
  PRAETOR_ASSERT(count == 0 ||
                 tail_.at(count - 1).change.index <= change.index);
  for (std::size_t i = 1; change.by && i <= std::min(count, authors_near); ++i)
    if (const auto& author = tail_.at(count - i).change.by;
        author && *author == *change.by) {
      change.by = author;
      break;
    }
  auto cost = change_cost(change);
  auto weight = cost + version_bytes(change.kind, change.after.get());
  // Before the append, so that the newest change is never in a block.
  while (tail_.size() >= uncompressed_min + block_changes_max ||
         tail_cost_ > uncompressed_blocks * block_weight_)
    compress_block();
  bytes_ += cost;
  memory_ += cost;
  tail_cost_ += cost;
  tail_.append({std::move(change), cost, weight});
}

void change_log::append(block_ptr block) {
  while (tail_.size() > 0)
    compress_block();
  bytes_ += block->header().cost;
  push_block(std::move(block));
}

void change_log::compress_block() {
  auto count =
      count_fitting([&](std::size_t i) { return &tail_.at(i); },
                    std::min(tail_.size(), block_changes_max), block_weight_);
  auto block = std::make_shared<const change_block>(tail_, count);
  PRAETOR_ASSERT(tail_cost_ >= block->header().cost);
  memory_ -= block->header().cost;
  tail_cost_ -= block->header().cost;
  compressed_weight_ += block->header().weight;
  tail_.drop(count);
  // Large changes must not stay in memory until their chunk is used up.
  if (count < block_changes_max)
    tail_.free_dropped();
  push_block(std::move(block));
}

void change_log::push_block(block_ptr block) {
  PRAETOR_ASSERT(block->header().count > 0);
  if (!unreadable_through_)
    unreadable_through_ = std::make_shared<std::atomic<modify_index>>(0);
  memory_ += block->initial_memory();
  block_changes_added_ += block->header().count;
  blocks_.append({std::move(block), block_changes_added_});
  refill_head();
}

void change_log::pop_block() {
  PRAETOR_ASSERT(memory_ >= block(0).initial_memory());
  PRAETOR_ASSERT(bytes_ >= block(0).header().cost);
  memory_ -= block(0).initial_memory();
  bytes_ -= block(0).header().cost;
  block_changes_removed_ = blocks_.at(0).end;
  blocks_.drop(1);
  blocks_.free_dropped();
}

bool change_log::is_head_full() const {
  return head_.size() > block_changes_max ||
         (head_weight_ > block_weight_ && head_.size() > 1);
}

void change_log::refill_head() {
  while (blocks_.size() > 0 && !is_head_full()) {
    for (auto& item : decompress(block(0))) {
      bytes_ += item.cost;
      memory_ += item.cost;
      head_weight_ += item.weight;
      head_.append(std::move(item));
    }
    pop_block();
  }
}

std::vector<sized_change>
change_log::decompress(const change_block& block) const {
  auto changes = block.decompress();
  auto index = block.header().last_index;
  PRAETOR_ASSERT(unreadable_through_);
  auto known = unreadable_through_->load();
  while (changes.empty() && known < index)
    if (unreadable_through_->compare_exchange_weak(known, index))
      break;
  return changes;
}

void change_log::drop(std::size_t count) {
  PRAETOR_ASSERT(count <= block_changes_max && count <= size());
  for (std::size_t i = 0; i < count; ++i) {
    const auto& item = oldest(i);
    PRAETOR_ASSERT(std::min(bytes_, memory_) >= item.cost);
    bytes_ -= item.cost;
    memory_ -= item.cost;
    if (i < head_.size())
      head_weight_ -= item.weight;
    else
      tail_cost_ -= item.cost;
  }
  auto from_head = std::min(count, head_.size());
  head_.drop(from_head);
  tail_.drop(count - from_head);
  refill_head();
}

void change_log::drop_through(modify_index index) {
  while (blocks_.size() > 0 && block(0).header().last_index <= index)
    pop_block();
  while (size() > 0 && oldest(0).change.index <= index)
    drop(1);
  free_dropped();
}

void change_log::rewrite(const model::change_filter& filter,
                         const std::function<bool(model::change&)>& edit) {
  change_log next;
  next.block_weight_ = block_weight_;
  next.compressed_weight_ = compressed_weight_;
  next.unreadable_through_ = unreadable_through_;
  auto edited = [&](model::change& change) {
    return matches(filter, change) && edit(change);
  };
  auto copy = [&](const append_log<sized_change>& items) {
    for (std::size_t i = 0; i < items.size(); ++i) {
      auto change = items.at(i).change;
      edited(change);
      next.append(std::move(change));
    }
  };
  copy(head_);
  for (std::size_t i = 0; i < blocks_.size(); ++i) {
    std::vector<sized_change> items;
    if (block(i).header().summary.may_match(filter))
      items = decompress(block(i));
    bool is_edited = false;
    for (auto& item : items)
      is_edited |= edited(item.change);
    if (!is_edited) {
      next.append(blocks_.at(i).block);
      continue;
    }
    for (auto& item : items)
      next.append(std::move(item.change));
  }
  copy(tail_);
  *this = std::move(next);
}

void change_log::free_dropped() {
  head_.free_dropped();
  // The tail loses changes to `drop` only while there is nothing before it.
  if (head_.size() == 0)
    tail_.free_dropped();
}

std::size_t change_log::oldest_batch(std::size_t count_max,
                                     std::uint64_t weight_max) const {
  PRAETOR_ASSERT(size() > 1);
  return count_fitting([&](std::size_t i) { return &oldest(i); },
                       std::min({count_max, block_changes_max, size() - 1}),
                       std::min(weight_max, block_weight_));
}

const sized_change& change_log::oldest(std::size_t position) const {
  if (position < head_.size())
    return head_.at(position);
  PRAETOR_ASSERT(blocks_.size() == 0);
  return tail_.at(position - head_.size());
}

const change_log::placed_block*
change_log::find_block(std::size_t position) const {
  PRAETOR_ASSERT(position < size());
  if (position < head_.size() || position >= size() - tail_.size())
    return nullptr;
  auto number = position - head_.size() + block_changes_removed_;
  return &blocks_.at(first_position_where(
      blocks_, [&](const auto& placed) { return placed.end > number; }));
}

const change_block* change_log::block_at(std::size_t position) const {
  const auto* placed = find_block(position);
  return placed != nullptr ? placed->block.get() : nullptr;
}

std::vector<sized_change> change_log::read_from(std::size_t position) const {
  if (position < head_.size())
    return {head_.at(position)};
  const auto* placed = find_block(position);
  if (placed == nullptr)
    return {tail_.at(position - (size() - tail_.size()))};
  auto changes = decompress(*placed->block);
  auto rest = static_cast<std::ptrdiff_t>(placed->end - block_changes_removed_ +
                                          head_.size() - position);
  if (changes.empty())
    return changes;
  PRAETOR_ASSERT(rest <= std::ssize(changes));
  changes.erase(changes.begin(), changes.end() - rest);
  return changes;
}

bool change_log::each_after(modify_index index,
                            const model::change_filter& filter,
                            const change_visitor& visit) const {
  change_scan scan{index, filter, visit};
  if (!scan.forward(head_))
    return false;
  auto first = first_position_where(blocks_, [&](const auto& placed) {
    return placed.block->header().last_index > index;
  });
  for (auto i = first; i < blocks_.size(); ++i)
    if (scan.needs(block(i)) && !scan.forward(decompress(block(i))))
      return false;
  return scan.forward(tail_);
}

bool change_log::each_newest_first(modify_index index,
                                   const model::change_filter& filter,
                                   const change_visitor& visit) const {
  change_scan scan{index, filter, visit};
  if (!scan.backward(tail_))
    return false;
  for (auto i = blocks_.size();
       i > 0 && block(i - 1).header().last_index > index; --i)
    if (scan.needs(block(i - 1)) && !scan.backward(decompress(block(i - 1))))
      return false;
  return scan.backward(head_);
}

bool change_log::is_far_behind(modify_index index) const {
  if (tail_.size() > uncompressed_min)
    return tail_.at(tail_.size() - uncompressed_min - 1).change.index > index;
  return blocks_.size() > 0 &&
         block(blocks_.size() - 1).header().last_index > index;
}

modify_index change_log::index_before(wall_ns time) const {
  if (auto index = last_index_before(tail_, time))
    return index;
  auto later = first_position_where(blocks_, [&](const auto& placed) {
    return placed.block->header().first_time >= time;
  });
  return later == 0 ? last_index_before(head_, time)
                    : last_index_before(decompress(block(later - 1)), time);
}

void change_log::check_invariants() const {
  auto sum = [](const auto& items, auto field) {
    std::uint64_t total = 0;
    for (std::size_t i = 0; i < items.size(); ++i)
      total += items.at(i).*field;
    return total;
  };
  PRAETOR_ASSERT(head_weight_ == sum(head_, &sized_change::weight));
  PRAETOR_ASSERT(tail_cost_ == sum(tail_, &sized_change::cost));
  PRAETOR_ASSERT(blocks_.size() == 0 || is_head_full());
  auto bytes = sum(head_, &sized_change::cost) + tail_cost_;
  auto memory = bytes;
  auto end = block_changes_removed_;
  modify_index last_index = 0;
  for (std::size_t i = 0; i < blocks_.size(); ++i) {
    const auto& header = block(i).header();
    PRAETOR_ASSERT(header.first_index >= last_index);
    PRAETOR_ASSERT(blocks_.at(i).end == end + header.count);
    last_index = header.last_index;
    end = blocks_.at(i).end;
    bytes += header.cost;
    memory += block(i).initial_memory();
  }
  PRAETOR_ASSERT(tail_.size() == 0 || tail_.at(0).change.index >= last_index);
  PRAETOR_ASSERT(end == block_changes_added_);
  PRAETOR_ASSERT(bytes == bytes_);
  PRAETOR_ASSERT(memory == memory_);
}

} // namespace praetor::storage
