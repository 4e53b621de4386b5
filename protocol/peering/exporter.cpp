#include "protocol/peering/exporter.hpp"

#include "protocol/base/blake2b.hpp"
#include "protocol/model/query.hpp"

namespace praetor::peering {
namespace {

// An update becomes one Raft entry, which must not delay others for long.
constexpr std::size_t update_items_max = 256;
constexpr std::size_t update_bytes_goal = std::size_t{256} << 10;
constexpr std::size_t instance_bytes_max = frame_bytes_max / 2;
static_assert(update_bytes_goal + instance_bytes_max < frame_bytes_max);

} // namespace

inventory_item inventory_item_of(const model::imported_instance& instance) {
  return {{model::fold(instance.node.name), instance.service.id},
          blake2b_256(canonical_bytes(instance))};
}

status exporter::put(model::imported_instance instance) {
  instance_key key(model::fold(instance.node.name), instance.service.id);
  auto bytes = canonical_bytes(instance);
  auto digest = blake2b_256(bytes);
  if (auto known = digests_.find(key);
      known != digests_.end() && known->second == digest)
    return {};
  auto valid = bytes.size() > instance_bytes_max
                   ? fail(errc::too_large, "the instance exceeds 2 MiB")
                   : model::check_imported_instance(instance);
  if (!valid) {
    erase(key);
    return valid;
  }
  digests_[key] = std::move(digest);
  removals_.erase(key);
  upserts_[key] = {std::move(instance), bytes.size()};
  return {};
}

void exporter::erase(const instance_key& key) {
  if (digests_.erase(key) == 0)
    return;
  upserts_.erase(key);
  removals_.insert(key);
}

status exporter::on_inventory(const inventory& part) {
  if (has_inventory_)
    return bad_input("the peer sent a second inventory");
  PRAETOR_ASSERT(in_flight_ == 0);
  for (auto& item : part.items) {
    inventory_bytes_ += item.key.node.size() + item.key.service_id.size();
    if (++inventory_items_ > model::imported_instances_max ||
        inventory_bytes_ > model::imported_bytes_max)
      return fail(errc::too_large, "the inventory exceeds the import quota");
    instance_key key(item.key.node, item.key.service_id);
    if (auto known = digests_.find(key); known == digests_.end())
      removals_.insert(std::move(key));
    else if (known->second == item.digest)
      upserts_.erase(key);
  }
  has_inventory_ = part.is_last;
  return {};
}

status exporter::on_acknowledgement() {
  if (in_flight_ == 0)
    return bad_input("the peer acknowledged an update that was not sent");
  --in_flight_;
  if (until_synced_ > 0)
    --until_synced_;
  return {};
}

void exporter::take_summary(update& next) {
  if (!sent_summary_ || sent_summary_->bundle != summary.bundle)
    next.batch.bundle = summary.bundle;
  if (!sent_summary_ || sent_summary_->service_names != summary.service_names)
    next.batch.service_names = summary.service_names;
  if (!sent_summary_ || sent_summary_->addresses != summary.addresses)
    next.addresses = summary.addresses;
  sent_summary_ = summary;
}

void exporter::take_instances(update& next) {
  std::size_t bytes = 0;
  auto& batch = next.batch;
  auto has_room = [&] {
    return bytes < update_bytes_goal &&
           batch.removals.size() + batch.upserts.size() < update_items_max;
  };
  // Removals go first, to make room in the peer's quota.
  while (!removals_.empty() && has_room()) {
    auto key = std::move(removals_.extract(removals_.begin()).value());
    PRAETOR_ASSERT(!digests_.contains(key));
    bytes += key.first.size() + key.second.size();
    batch.removals.push_back({key.first, key.second});
  }
  // An import that exceeds the quota must not block the removals for good.
  if (!batch.removals.empty() && !was_ever_complete_)
    return;
  while (!upserts_.empty() && has_room()) {
    auto turn = upserts_.upper_bound(last_sent_);
    if (turn == upserts_.end())
      turn = upserts_.begin();
    PRAETOR_ASSERT(digests_.contains(turn->first));
    last_sent_ = turn->first;
    bytes += turn->second.bytes;
    batch.upserts.push_back(std::move(turn->second.instance));
    upserts_.erase(turn);
  }
}

std::optional<update> exporter::next_update() {
  PRAETOR_ASSERT(in_flight_ <= updates_in_flight_max);
  if (!has_inventory_ || in_flight_ == updates_in_flight_max)
    return std::nullopt;
  update next;
  if (sent_summary_ != summary)
    take_summary(next);
  else if (!removals_.empty() || !upserts_.empty())
    take_instances(next);
  else
    return std::nullopt;
  next.is_complete = removals_.empty() && upserts_.empty();
  ++in_flight_;
  if (next.is_complete && !std::exchange(was_ever_complete_, true))
    until_synced_ = in_flight_;
  return next;
}

} // namespace praetor::peering
