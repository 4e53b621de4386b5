#include "storage/disk/history/history_store.hpp"

namespace praetor::storage {
namespace {

// Files are removed whole and each takes a descriptor, so their size grows with
// that of the history.
std::uint64_t history_file_bytes(const journal& history) {
  constexpr std::uint64_t files_per_history = 16;
  constexpr std::uint64_t blocks_per_file_min = 16;
  return std::max(history.bytes() / files_per_history,
                  history.bounds().block_weight * blocks_per_file_min);
}

// Applying a command may drop the oldest block, and should not have to wait for
// the disk to read the next one.
void prefetch_oldest_blocks(const journal& history) {
  const auto& log = history.recent();
  auto weight_max = 2 * history_batch_blocks * history.bounds().block_weight;
  std::uint64_t weight = 0;
  for (std::size_t i = 0; i < log.block_count() && weight < weight_max; ++i) {
    log.block(i).prefetch();
    weight += log.block(i).header().weight;
  }
}

} // namespace

status
history_store::append_blocks(const journal& history,
                             const std::vector<const change_block*>& blocks) {
  blocks_.rotate(history_file_bytes(history));
  std::vector<stored_ptr> extents;
  for (const auto* block : blocks) {
    auto extent = blocks_.append(block->encode());
    if (!extent)
      return extent.failure();
    extents.push_back(*std::move(extent));
  }
  // A write can fail as late as the sync, so memory is released only after it.
  if (auto ok = blocks_.sync(); !ok)
    return ok;
  for (std::size_t i = 0; i < blocks.size(); ++i)
    blocks[i]->move_to(std::move(extents[i]));
  return {};
}

result<bool> history_store::store_blocks(const journal& history) {
  const auto& log = history.recent();
  std::vector<const change_block*> batch;
  std::uint64_t weight = 0;
  std::size_t next = 0;
  for (; next < log.block_count() && weight < snapshot_sync_bytes; ++next)
    if (const auto& block = log.block(next); !block.stored()) {
      batch.push_back(&block);
      weight += block.header().weight;
    }
  if (batch.empty())
    return true;
  if (auto ok = append_blocks(history, batch); !ok)
    return ok.failure();
  prefetch_oldest_blocks(history);
  return next == log.block_count();
}

result<version_references>
history_store::prepare_snapshot(log_index index, const journal& history) {
  const auto& log = history.recent();
  if (log.block_count() == 0 &&
      history.older().memory() <= history.bounds().block_weight)
    return version_references();
  auto is_stored = store_blocks(history);
  while (is_stored && !*is_stored)
    is_stored = store_blocks(history);
  if (!is_stored)
    return is_stored.failure();
  auto selections = versions_.save(history.older());
  if (!selections)
    return selections.failure();
  auto& pinned = pinned_[index];
  for (std::size_t i = 0; i < log.block_count(); ++i) {
    pinned.push_back(log.block(i).stored());
    PRAETOR_ASSERT(pinned.back());
  }
  std::vector<std::string> references;
  for (const auto& selection : *selections) {
    pinned.push_back(selection.pack);
    references.push_back(selection.reference());
  }
  PRAETOR_ASSERT(!pinned.empty());
  return version_references(std::move(references));
}

result<block_ptr> history_store::load_block(std::string_view reference) {
  auto extent = files_.find(reference);
  loaded_.push_back(extent ? *extent : nullptr);
  if (!extent)
    return extent.failure();
  return change_block::open(*std::move(extent));
}

result<std::vector<model::change>>
history_store::load_versions(std::string_view reference) {
  auto selection = pack_selection::find(files_, reference);
  loaded_.push_back(selection ? selection->pack : nullptr);
  if (!selection)
    return selection.failure();
  return selection->read();
}

void history_store::finish_loading(log_index index) {
  if (!loaded_.empty())
    pinned_[index] = std::exchange(loaded_, {});
}

void history_store::release(log_index index) {
  pinned_.erase(index);
}

status
history_store::remove_unused(const std::vector<snapshot_name>& snapshots) {
  PRAETOR_ASSERT(loaded_.empty());
  std::erase_if(pinned_, [&](const auto& item) {
    return std::ranges::count(snapshots, item.first, &snapshot_name::index) ==
           0;
  });
  if (pinned_.empty())
    versions_.clear();
  return files_.remove_unused();
}

} // namespace praetor::storage
