#include "protocol/model/sync_fence.hpp"

#include "protocol/base/errors.hpp"
#include "protocol/base/strings.hpp"

#include <algorithm>

namespace praetor::model {
namespace {

constexpr unsigned fence_epoch_bits = 44;
constexpr unsigned fence_mark_shift = 56;
constexpr std::uint64_t fence_mark = 0x7f;
constexpr std::uint64_t fence_term_max = 0xfff;
constexpr std::uint64_t fence_epoch_max = (1ULL << fence_epoch_bits) - 1;

std::uint64_t reduced_term(std::uint64_t raft_term) {
  return (raft_term % fence_term_max) + 1;
}

} // namespace

std::int64_t encode_fence(sync_fence fence) {
  return static_cast<std::int64_t>((fence_mark << fence_mark_shift) |
                                   (fence.term << fence_epoch_bits) |
                                   fence.epoch);
}

std::optional<sync_fence> decode_fence(std::int64_t encoded) {
  const auto bits = static_cast<std::uint64_t>(encoded);
  if (bits >> fence_mark_shift != fence_mark)
    return std::nullopt;
  return sync_fence{(bits >> fence_epoch_bits) & fence_term_max,
                    bits & fence_epoch_max};
}

void fence_issuer::set_term(std::uint64_t raft_term) {
  current_.term = reduced_term(raft_term);
}

void fence_issuer::raise_epoch(std::uint64_t epoch) {
  current_.epoch = std::clamp(epoch, current_.epoch, fence_epoch_max);
}

bool fence_issuer::on_failure(const error& failure) {
  const auto valid = decode_fence(valid_fence_in(failure.text));
  if (!valid)
    return false;
  current_.term = valid->term;
  if (valid->epoch > current_.epoch) // it belongs to a previous run
    raise_epoch(valid->epoch + 1);
  return true;
}

status fence_table::admit(std::string_view node, sync_fence fence,
                          std::uint64_t raft_term) {
  if (epochs_.size() >= nodes_max)
    epochs_.clear();
  // The term of a cluster that this one replaces may have had the same number.
  auto& highest =
      epochs_
          .try_emplace(fnv1a(node), std::min(fence.epoch + 1, fence_epoch_max))
          .first->second;
  highest = std::max(highest, fence.epoch);
  if (fence.term != reduced_term(raft_term) || fence.epoch < highest)
    return outdated_fence(encode_fence({reduced_term(raft_term), highest}));
  return {};
}

} // namespace praetor::model
