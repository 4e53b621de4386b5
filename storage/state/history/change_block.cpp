#include "storage/state/history/change_block.hpp"

namespace praetor::storage {
namespace {

// Far more than a block can have, and so little that sums do not overflow.
constexpr std::uint64_t block_weight_max = std::uint64_t{1} << 32;

template <class Archive, model::archive::is_a<block_header> Header>
void block_header_fields(Archive& archive, Header& header) {
  auto& [count, first_index, last_index, first_time, cost, weight, summary] =
      header;
  for (auto* number : {&count, &first_index, &last_index, &cost, &weight})
    archive.number(*number);
  archive.wide(first_time);
  change_summary::fields(archive, summary);
}

bool matches_header(const std::vector<sized_change>& changes,
                    const block_header& header) {
  PRAETOR_ASSERT(header.count > 0);
  std::uint64_t cost = 0;
  for (const auto& item : changes) {
    if (item.cost > item.weight || item.weight > header.weight)
      return false;
    cost += item.cost;
  }
  return changes.size() == header.count && cost == header.cost &&
         changes.front().change.index == header.first_index &&
         changes.back().change.index == header.last_index;
}

} // namespace

change_block::change_block(const append_log<sized_change>& changes,
                           std::size_t count)
    : header_{.count = count,
              .first_index = changes.at(0).change.index,
              .last_index = changes.at(count - 1).change.index,
              .first_time = changes.at(0).change.at},
      contents_(std::make_shared<const block_contents>(changes, count)) {
  PRAETOR_ASSERT(count <= block_changes_max);
  for (std::size_t i = 0; i < count; ++i) {
    header_.cost += changes.at(i).cost;
    header_.weight += changes.at(i).weight;
    header_.summary.add(changes.at(i).change);
  }
  initial_memory_ = memory();
}

result<std::shared_ptr<const change_block>>
change_block::open(stored_ptr stored) {
  auto bytes = stored->read();
  if (!bytes)
    return bytes.failure();
  model::archive::reader in{byte_reader(*bytes)};
  block_header header;
  block_header_fields(in, header);
  if (in.failed() || header.count == 0 || header.count > block_changes_max ||
      header.first_index > header.last_index || header.cost > header.weight ||
      header.weight > block_weight_max)
    return stored->report_invalid();
  return std::make_shared<const change_block>(header, std::move(stored));
}

std::uint64_t change_block::memory() const {
  std::scoped_lock lock(mutex_);
  return sizeof(*this) + (contents_ ? contents_->memory() : 0);
}

stored_ptr change_block::stored() const {
  std::scoped_lock lock(mutex_);
  return stored_;
}

change_block::contents_ptr change_block::load() const {
  if (std::scoped_lock lock(mutex_); contents_)
    return contents_;
  auto source = stored();
  PRAETOR_ASSERT(source);
  auto bytes = source->read();
  if (!bytes)
    return nullptr;
  model::archive::reader in{byte_reader(*bytes)};
  block_header skipped;
  block_header_fields(in, skipped);
  auto contents = std::make_shared<const block_contents>(in);
  return in.failed() || !in.in.at_end() ? nullptr : contents;
}

std::vector<sized_change> change_block::decompress() const {
  auto contents = load();
  if (contents)
    if (auto changes = contents->decompress(); matches_header(changes, header_))
      return changes;
  if (auto source = stored())
    (void)source->report_invalid();
  return {};
}

std::string change_block::encode() const {
  PRAETOR_ASSERT(!stored());
  return model::archive::written([&](model::archive::writer& out) {
    block_header_fields(out, header_);
    load()->write(out);
  });
}

void change_block::move_to(stored_ptr stored) const {
  contents_ptr released; // is freed after the lock
  std::scoped_lock lock(mutex_);
  PRAETOR_ASSERT(stored && !stored_);
  stored_ = std::move(stored);
  released.swap(contents_);
}

void change_block::prefetch() const {
  auto contents = load();
  std::scoped_lock lock(mutex_);
  contents_ = std::move(contents);
  PRAETOR_ASSERT(contents_ || stored_);
}

} // namespace praetor::storage
