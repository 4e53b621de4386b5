#pragma once

// Turns PrioritizeByLocality into the priorities of a cluster. praetor decides
// when a zone spills over, so that Envoy and gRPC clients behave like DNS. The
// farther priorities serve a proxy that has ejected all nearer endpoints.

#include "http/xds/proxy.hpp"
#include "protocol/model/discovery/zones.hpp"

#include <boost/json/value.hpp>

#include <forward_list>

namespace praetor::http::xds {

/// Reads `HeldByFloor` and `Locality` from an element of a health response.
void read_discovery_rules(const boost::json::value& json,
                          model::service_entry& entry);

/// Splits each failover target of a cluster by locality.
class zone_priorities {
public:
  zone_priorities(const std::vector<const instances*>& targets,
                  const model::locality& caller);

  /// Valid as long as this object and the targets.
  const std::vector<const instances*>& lists() const { return lists_; }

private:
  std::vector<const instances*> lists_;
  std::forward_list<instances> parts_;
};

model::zone_counts counts_of(const instance& endpoint);

/// The endpoints of one target, as concatenated results of `endpoint_field`.
struct encoded_zones {
  std::map<model::locality, std::string> endpoints;
  model::zone_census census;

  /// The same priorities as those of `zone_priorities`.
  std::vector<std::string> priorities(const model::locality& caller) const;
};

} // namespace praetor::http::xds
