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
    return block.first_index() < filter.before &&
           block.summary().may_match(filter);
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

} // namespace

std::size_t change_log::size() const {
  return head_.size() + blocks_.size() * block_size + tail_.size();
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
  bytes_ += cost;
  memory_ += cost;
  tail_.append({std::move(change), cost});
  if (tail_.size() > uncompressed_min + block_size)
    compress_block();
}

void change_log::compress_block() {
  auto block = std::make_shared<const change_block>(tail_);
  memory_ += block->memory();
  for (std::size_t i = 0; i < block_size; ++i)
    memory_ -= tail_.at(i).cost;
  tail_.drop(block_size);
  PRAETOR_ASSERT(tail_.size() > uncompressed_min);
  blocks_.append(std::move(block));
  refill_head();
}

void change_log::refill_head() {
  while (head_.size() <= block_size && blocks_.size() > 0) {
    for (auto& item : blocks_.at(0)->decompress()) {
      memory_ += item.cost;
      head_.append(std::move(item));
    }
    PRAETOR_ASSERT(memory_ >= blocks_.at(0)->memory());
    memory_ -= blocks_.at(0)->memory();
    blocks_.drop(1);
    blocks_.free_dropped();
  }
}

void change_log::drop(std::size_t count) {
  PRAETOR_ASSERT(count <= block_size && count <= size());
  for (std::size_t i = 0; i < count; ++i) {
    PRAETOR_ASSERT(std::min(bytes_, memory_) >= oldest(i).cost);
    bytes_ -= oldest(i).cost;
    memory_ -= oldest(i).cost;
  }
  auto from_head = std::min(count, head_.size());
  head_.drop(from_head);
  tail_.drop(count - from_head);
  refill_head();
}

void change_log::free_dropped() {
  head_.free_dropped();
  tail_.free_dropped();
}

const sized_change& change_log::oldest(std::size_t position) const {
  if (position < head_.size())
    return head_.at(position);
  PRAETOR_ASSERT(blocks_.size() == 0);
  return tail_.at(position - head_.size());
}

std::vector<sized_change> change_log::read_from(std::size_t position) const {
  PRAETOR_ASSERT(position < size());
  if (position < head_.size())
    return {head_.at(position)};
  position -= head_.size();
  if (position >= blocks_.size() * block_size)
    return {tail_.at(position - blocks_.size() * block_size)};
  auto changes = blocks_.at(position / block_size)->decompress();
  auto skipped = static_cast<std::ptrdiff_t>(position % block_size);
  changes.erase(changes.begin(), changes.begin() + skipped);
  return changes;
}

bool change_log::each_after(modify_index index,
                            const model::change_filter& filter,
                            const change_visitor& visit) const {
  change_scan scan{index, filter, visit};
  if (!scan.forward(head_))
    return false;
  auto first = first_position_where(
      blocks_, [&](const auto& block) { return block->last_index() > index; });
  for (auto i = first; i < blocks_.size(); ++i)
    if (const auto& block = *blocks_.at(i);
        scan.needs(block) && !scan.forward(block.decompress()))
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
       i > 0 && blocks_.at(i - 1)->last_index() > index; --i)
    if (const auto& block = *blocks_.at(i - 1);
        scan.needs(block) && !scan.backward(block.decompress()))
      return false;
  return scan.backward(head_);
}

bool change_log::is_far_behind(modify_index index) const {
  return tail_.size() > uncompressed_min &&
         tail_.at(tail_.size() - uncompressed_min - 1).change.index > index;
}

modify_index change_log::index_before(wall_ns time) const {
  if (auto index = last_index_before(tail_, time))
    return index;
  auto later = first_position_where(
      blocks_, [&](const auto& block) { return block->first_time() >= time; });
  return later == 0
             ? last_index_before(head_, time)
             : last_index_before(blocks_.at(later - 1)->decompress(), time);
}

} // namespace praetor::storage
