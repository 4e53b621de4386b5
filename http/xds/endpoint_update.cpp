#include "http/xds/endpoint_update.hpp"

#include "http/xds/parts.hpp"

namespace praetor::http::xds {
namespace {

// The keys for `answer::as`. Those of mesh.cpp are not negative.
constexpr int as_all_endpoints = -1;
constexpr int as_passing_endpoints = -2;

struct shared_endpoints {
  instances endpoints;
  mutable resources encoded = {}; // by cluster
};

const shared_endpoints* shared_endpoints_of(const answer& response,
                                            bool only_passing) {
  return response.as<shared_endpoints>(
      only_passing ? as_passing_endpoints : as_all_endpoints,
      [&](auto& body) -> result<shared_endpoints> {
        auto endpoints = read_instances(body, only_passing, false);
        if (!endpoints || !are_plain_endpoints(*endpoints))
          return fail(errc::unsupported, "the instances need a complete plan");
        return shared_endpoints{*std::move(endpoints)};
      });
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
    const auto* shared = shared_endpoints_of(response, source.only_passing);
    if (!shared)
      return nullptr;
    auto& encoded = shared->encoded[cluster];
    if (!encoded.bytes)
      encoded = make_resource(load_assignment(cluster, {&shared->endpoints}));
    if (!updated)
      updated = std::make_shared<resource_set>(current);
    (*updated)[static_cast<std::size_t>(kind::endpoints)][cluster] = encoded;
  }
  return updated;
}

} // namespace praetor::http::xds
