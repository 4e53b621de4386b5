#include "protocol/model/mesh/federation_state.hpp"

#include "protocol/base/assert.hpp"
#include "protocol/model/record_fields.hpp"

#include <algorithm>

namespace praetor::model {
namespace {

template <class Record>
void gateway_record(archive::writer& out,
                    const std::shared_ptr<const Record>& record) {
  archive::fields(out, *record);
}

template <class Record>
void gateway_record(archive::reader& in,
                    std::shared_ptr<const Record>& record) {
  auto decoded = std::make_shared<Record>();
  archive::fields(in, *decoded);
  record = std::move(decoded);
}

constexpr auto as_gateway_entry = [](auto& archive, auto& gateway) {
  gateway_record(archive, gateway.node);
  gateway_record(archive, gateway.service);
  archive.list(gateway.checks,
               [](auto& inner, auto& check) { gateway_record(inner, check); });
};

constexpr auto as_federation_state = [](auto& archive, auto& state) {
  auto& [datacenter, gateways, updated_at, created, modified] = state;
  archive.text(datacenter);
  archive.list(gateways, as_gateway_entry);
  in_order(archive, updated_at, created, modified);
};

std::string encode_gateway_entries(const entry_list& gateways) {
  return archive::written(
      [&](archive::writer& out) { out.list(gateways, as_gateway_entry); });
}

} // namespace

std::string encode_federation(const federation_state_list& states) {
  return archive::written(
      [&](archive::writer& out) { out.list(states, as_federation_state); });
}

result<federation_state_list> decode_federation(std::string_view bytes) {
  if (bytes.size() > federation_bytes_max)
    return fail(errc::too_large, "the federation states exceed the limit of " +
                                     std::to_string(federation_bytes_max) +
                                     " bytes");
  archive::reader reader{.in = byte_reader(bytes)};
  federation_state_list states;
  reader.list(states, as_federation_state);
  const bool is_sorted =
      std::ranges::adjacent_find(states, std::greater_equal(),
                                 &federation_state::datacenter) == states.end();
  if (reader.failed() || !reader.in.at_end() || !is_sorted ||
      find_state(states, "") != nullptr)
    return fail(errc::corrupt, "failed to decode the federation states");
  return states;
}

const federation_state* find_state(const federation_state_list& states,
                                   std::string_view datacenter) {
  auto found =
      std::ranges::find(states, datacenter, &federation_state::datacenter);
  return found == states.end() ? nullptr : &*found;
}

bool is_up_to_date(const federation_state_list& states,
                   const federation_state& state) {
  const auto* stored = find_state(states, state.datacenter);
  return stored != nullptr && encode_gateway_entries(stored->gateways) ==
                                  encode_gateway_entries(state.gateways);
}

void put_state(federation_state_list& states, federation_state state) {
  PRAETOR_ASSERT(!state.datacenter.empty());
  auto position = std::ranges::lower_bound(states, state.datacenter, {},
                                           &federation_state::datacenter);
  if (position == states.end() || position->datacenter != state.datacenter)
    position = states.insert(position, {.datacenter = state.datacenter});
  position->gateways = std::move(state.gateways);
  position->updated_at = state.updated_at;
  position->modified = 0;
}

} // namespace praetor::model
