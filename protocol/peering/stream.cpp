#include "protocol/peering/stream.hpp"

#include "protocol/peering/token.hpp"

namespace praetor::peering {

static_assert(silence_max > 3 * heartbeat_interval);

stream::stream(std::string peering_id, std::vector<inventory_item> imported)
    : peering_id_(std::move(peering_id)) {
  PRAETOR_ASSERT(!peering_id_.empty());
  constexpr std::size_t part_items_max = 256;
  inventory part;
  for (auto& item : imported) {
    part.items.push_back(std::move(item));
    if (part.items.size() == part_items_max)
      output_ += encode_frame(std::exchange(part, {}));
  }
  part.is_last = true;
  output_ += encode_frame(std::move(part));
}

status stream::receive(frame message) {
  if (auto* change = std::get_if<update>(&message))
    return receive_update(std::move(*change));
  if (auto* part = std::get_if<inventory>(&message))
    return exports.on_inventory(*part);
  if (std::holds_alternative<acknowledgement>(message))
    return exports.on_acknowledgement();
  if (std::holds_alternative<heartbeat>(message))
    return {};
  return bad_input("the peer repeated the handshake");
}

status stream::receive_update(update change) {
  PRAETOR_ASSERT(unstored_.size() <= updates_in_flight_max);
  if (unstored_.size() == updates_in_flight_max)
    return bad_input("the peer sent more than " +
                     std::to_string(updates_in_flight_max) +
                     " unacknowledged updates");
  // This confines the peer to its own catalog.
  change.batch.peering_id = peering_id_;
  if (auto valid = model::check_import(change.batch); !valid)
    return valid;
  if (auto valid = check_addresses("ServerAddresses", change.addresses); !valid)
    return valid;
  if (!change.addresses.empty())
    addresses_ = change.addresses;
  unstored_.push_back(std::move(change));
  return {};
}

std::string stream::take_output(instant now) {
  if (now >= next_heartbeat_) {
    output_ += encode_frame(heartbeat{});
    next_heartbeat_ = now + heartbeat_interval;
  }
  while (auto change = exports.next_update())
    output_ += encode_frame(*std::move(change));
  return std::exchange(output_, {});
}

const model::peering_import* stream::next_import() const {
  return unstored_.empty() ? nullptr : &unstored_.front().batch;
}

void stream::on_imported() {
  PRAETOR_ASSERT(!unstored_.empty());
  is_synced_ |= unstored_.front().is_complete;
  unstored_.pop_front();
  output_ += encode_frame(acknowledgement{});
}

} // namespace praetor::peering
