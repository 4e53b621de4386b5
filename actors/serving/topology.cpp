#include "actors/serving/topology.hpp"

#include "http/json/write.hpp"
#include "http/records/mesh/permissions.hpp"
#include "http/replies.hpp"
#include "protocol/model/stored_types.hpp"
#include "storage/state/mesh/mesh_reads.hpp"

#include <array>

namespace praetor::actors {
namespace {

struct mesh_call {
  std::string source;
  std::string destination;
  std::string datacenter; // empty: ours
  friend auto operator<=>(const mesh_call&, const mesh_call&) = default;
};

std::set<mesh_call> calls_of(const storage::state& state,
                             const model::service& proxy) {
  std::set<mesh_call> out;
  // Each call repeats the name, and no TLS server name can be this long.
  constexpr std::size_t source_bytes_max = 1024;
  if (proxy.proxy->destination_name.size() > source_bytes_max)
    return out;
  if (proxy.kind == "ingress-gateway") {
    auto links = storage::find_links(
        state, {model::query_kind::gateway_services, proxy.name});
    if (links)
      for (auto& one : *links)
        out.insert({proxy.name, one.service, {}});
  }
  if (proxy.kind == "api-gateway")
    for (auto& service :
         model::routed_services(proxy.name, storage::mesh_of(state)))
      out.insert({proxy.name, service, {}});
  for (const auto& upstream : proxy.proxy->upstreams_json.decode()) {
    if (!upstream.destination_peer.empty())
      continue; // only the peer knows its intentions
    auto name = upstream.destination_name;
    if (upstream.destination_type == "prepared_query")
      for (auto& query : state.queries.all())
        if (query->name == name) {
          name = query->wanted.service;
          break;
        }
    out.insert({proxy.proxy->destination_name, name, upstream.datacenter});
  }
  return out;
}

// The proxies of a service usually have the same upstreams, so these are parsed
// once. The key has every field that `calls_of` reads.
auto group_equal_proxies(const model::entry_list& entries) {
  std::map<std::array<std::string_view, 4>, std::vector<const model::service*>>
      groups;
  for (auto& entry : entries) {
    auto& service = *entry.service;
    groups[{service.name, service.kind, service.proxy->destination_name,
            service.proxy->upstreams_json.text}]
        .push_back(&service);
  }
  return groups;
}

} // namespace

http::rendered_ptr render_topology(const http::read_action& asked,
                                   const storage::state& state,
                                   const model::read_answer& found) {
  std::map<mesh_call, std::uint64_t> proxies;
  for (auto& [settings, group] :
       group_equal_proxies(std::get<model::entry_list>(found.records)))
    for (auto& call : calls_of(state, *group.front()))
      proxies[call] += group.size();
  std::string body;
  http::json_writer json(body, asked.pretty);
  json.begin_array();
  for (auto& [call, count] : proxies) {
    auto rule = storage::decisive_intention(
        state, {model::default_namespace, call.source},
        {model::default_namespace, call.destination});
    json.begin_object();
    json.field("Source", call.source);
    json.field("Destination", call.destination);
    json.field("Datacenter", call.datacenter);
    json.field("Proxies", count);
    json.field("Decision",
               !rule ? name_of(asked.query.default_intention)
               : rule->action == "allow" && http::requires_jwt(rule->token_json)
                   ? "by-request"
               : rule->action.empty() ? "by-request"
                                      : rule->action);
    json.field("Intention",
               rule ? rule->source.name + " => " + rule->destination.name : "");
    json.end_object();
  }
  json.end_array();
  return http::with_index(http::json_reply(std::move(body), asked.pretty),
                          found.index);
}

} // namespace praetor::actors
