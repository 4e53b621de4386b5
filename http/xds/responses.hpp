#pragma once

// Decodes the responses of the HTTP API from which proxies are planned. They
// may come from a server of another release, so unknown fields are ignored and
// values are not validated.

#include "http/xds/proxy.hpp"
#include "http/xds/proxy_settings.hpp"
#include "protocol/model/mesh/mesh_answer.hpp"
#include "protocol/model/record_set.hpp"

namespace praetor::http::xds {

struct entry_response {
  std::string name;
  model::entry_body body;
  model::condition_list conditions;
};

/// Reads a list of entries, or a single one.
result<std::vector<entry_response>> read_entries(model::entry_kind kind,
                                                 std::string_view body);
/// Reads a single entry. It is empty if the body has none.
template <class Body>
Body read_entry(std::string_view body) {
  auto entries = read_entries(model::kind_of_body<Body>(), body);
  return entries && !entries->empty()
             ? std::get<Body>(std::move(entries->front().body))
             : Body();
}
result<proxy_registration> read_registration(std::string_view body);
result<authority> read_authority(std::string_view body);
result<identity> read_identity(std::string_view body);
result<std::vector<permission>> read_permissions(std::string_view body,
                                                 bool with_peers = false);
result<chain> read_chain(std::string_view body);
/// The result of a prepared query: a chain to its one target.
result<chain> read_query(const std::string& name, std::string_view body);
result<model::gateway_link_list> read_links(std::string_view body);
result<model::intention_upstream_list> read_upstreams(std::string_view body);
/// All roots of a peer are in one element.
result<model::mesh_peers> read_peers(std::string_view body);
/// The strings in a list, or the keys of an object.
result<std::vector<std::string>> read_names(std::string_view body);

// -- read_instances.cpp -------------------------------------------------------

/// The instances in a list, in the result of a query, or of mesh gateways.
/// `from_afar`: by the addresses for other datacenters, if there are such.
result<instances> read_instances(std::string_view body, bool only_passing,
                                 bool from_afar);
/// The same for the records of a view, and for one of them.
instances list_endpoints(const model::record_set& records, bool only_passing,
                         bool from_afar);
std::optional<instance> endpoint_of(const model::listed_record& record,
                                    const model::list_form& form,
                                    bool only_passing, bool from_afar);
/// The `Config` of the first proxy in the result of a health query.
result<settings> read_first_config(std::string_view body);
settings first_config(const model::record_set& records);

struct server_instance {
  instance endpoint;
  std::string node;
  std::string node_address;
  std::string grpc_tls_port;
};
result<std::vector<server_instance>> read_servers(std::string_view body);
std::vector<server_instance> list_servers(const model::record_set& records);

struct datacenter_gateways {
  std::string datacenter;
  instances all;
  instances exposing_servers;
};
result<std::vector<datacenter_gateways>> read_federation(std::string_view body);

} // namespace praetor::http::xds
