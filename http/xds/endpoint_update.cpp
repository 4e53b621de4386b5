#include "http/xds/endpoint_update.hpp"

#include "http/xds/endpoint_table.hpp"
#include "http/xds/parts.hpp"

namespace praetor::http::xds {
namespace {

// The position in `endpoint_tables::by_form`.
unsigned endpoint_form(const endpoint_source& source) {
  return (source.only_passing ? 1U : 0U) + (source.is_proxyless ? 2U : 0U);
}

struct shared_endpoints {
  encoded_zones zones;
  /// By the locality of the proxy, and by cluster.
  mutable std::map<model::locality, resources> encoded = {};
};

result<shared_endpoints> encode_endpoints(const answer& response,
                                          const endpoint_source& source) {
  if (const auto& records = response.records()) {
    auto& table = response.tables().by_form.at(endpoint_form(source));
    table.update(records);
    if (table.is_plain())
      return shared_endpoints{table.encoded()};
  } else if (auto all =
                 read_instances(response.body(), source.only_passing, false);
             all && are_plain_endpoints(*all)) {
    shared_endpoints shared;
    for (const auto& endpoint : *all) {
      shared.zones.endpoints[endpoint.location] +=
          endpoint_field(endpoint).bytes();
      shared.zones.census.add(endpoint.location, counts_of(endpoint));
    }
    return shared;
  }
  return fail(errc::unsupported, "the instances need a complete plan");
}

const shared_endpoints* shared_endpoints_of(const answer& response,
                                            const endpoint_source& source) {
  if (source.is_proxyless && !response.records())
    return nullptr;
  // The keys of mesh.cpp are not negative.
  return response.derive<shared_endpoints>(
      -1 - static_cast<int>(endpoint_form(source)),
      [&] { return encode_endpoints(response, source); });
}

} // namespace

std::shared_ptr<const resource_set>
with_updated_endpoints(const resource_set& current,
                       const endpoint_sources& sources,
                       const std::string& query, const answer& response) {
  std::shared_ptr<resource_set> updated;
  for (const auto& [cluster, source] : sources) {
    if (source.query != query)
      continue;
    const auto* shared = shared_endpoints_of(response, source);
    if (!shared)
      return nullptr;
    auto& encoded = shared->encoded[source.caller][cluster];
    if (!encoded.bytes)
      encoded = make_resource(
          encoded_assignment(cluster, shared->zones.priorities(source.caller)));
    if (!updated)
      updated = std::make_shared<resource_set>(current);
    (*updated)[static_cast<std::size_t>(kind::endpoints)][cluster] = encoded;
  }
  return updated;
}

} // namespace praetor::http::xds
