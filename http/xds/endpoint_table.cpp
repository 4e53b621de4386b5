#include "http/xds/endpoint_table.hpp"

#include "http/xds/grpc_clusters.hpp"
#include "http/xds/mesh.hpp"
#include "http/xds/parts.hpp"
#include "protocol/base/ip_address.hpp"

#include <algorithm>

namespace praetor::http::xds {

void endpoint_table::update(const model::record_set_ptr& records) {
  // Each change moves the rest of the table.
  constexpr std::size_t changes_max = 256;
  std::size_t changes = 0;
  auto endpoint_for = [&](const model::listed_record_ptr& record) {
    return record ? endpoint_of(*record, records->form, only_passing_, false)
                  : std::nullopt;
  };
  const bool is_reusable = version_ && version_->form == records->form;
  if (is_reusable)
    records->each_change_since(version_.get(), [&](auto& before, auto& after) {
      if (++changes > changes_max)
        return;
      if (auto removed = endpoint_for(before))
        erase(*removed);
      if (auto added = endpoint_for(after))
        insert(find(*added), *added);
    });
  if (!is_reusable || changes > changes_max) {
    *this = endpoint_table(only_passing_, is_proxyless_);
    for (const auto& endpoint : list_endpoints(*records, only_passing_, false))
      insert({rows_[endpoint.location].end(),
              encoded_.endpoints[endpoint.location].size()},
             endpoint);
  }
  version_ = records;
}

endpoint_table::position endpoint_table::find(const instance& endpoint) {
  auto& rows = rows_[endpoint.location];
  position found{std::ranges::partition_point(
      rows, [&](const row& entry) { return *entry.endpoint < endpoint; })};
  for (auto earlier = rows.begin(); earlier != found.at; ++earlier)
    found.offset += earlier->size;
  return found;
}

void endpoint_table::insert(position where, const instance& endpoint) {
  auto field = !is_proxyless_ || serves_grpc(endpoint)
                   ? endpoint_field(endpoint)
                   : protobuf::message();
  encoded_.endpoints[endpoint.location].insert(where.offset, field.bytes());
  encoded_.census.add(endpoint.location, counts_of(endpoint));
  rows_[endpoint.location].insert(
      where.at, {std::make_unique<instance>(endpoint), field.bytes().size()});
  count_special(endpoint, 1);
}

void endpoint_table::erase(const instance& endpoint) {
  auto [at, offset] = find(endpoint);
  const auto& zone = endpoint.location;
  auto& rows = rows_[zone];
  if (at == rows.end() || *at->endpoint != endpoint)
    return; // a server has sent different records with one hash
  encoded_.endpoints[zone].erase(offset, at->size);
  encoded_.census.remove(zone, counts_of(endpoint));
  rows.erase(at);
  if (rows.empty()) {
    rows_.erase(zone);
    encoded_.endpoints.erase(zone);
  }
  count_special(endpoint, -1);
}

void endpoint_table::count_special(const instance& endpoint, int change) {
  if (!is_proxyless_) {
    special_ += is_plain_endpoint(endpoint) ? 0 : change;
  } else if (serves_grpc(endpoint)) {
    auto ip = parse_ip_address(endpoint.address);
    auto socket =
        socket_uses_.try_emplace({endpoint.address, endpoint.port}).first;
    auto& uses = socket->second;
    const bool is_duplicate = std::min(uses, uses + change) > 0;
    if (is_duplicate || !ip ||
        format_address(ip->unmapped()) != endpoint.address)
      special_ += change;
    uses += change;
    if (uses == 0)
      socket_uses_.erase(socket);
  }
}

} // namespace praetor::http::xds
