// Answers about what the mesh is told to do.

#include "http/intention_policy.hpp"
#include "http/records/mesh/decode_mesh.hpp"
#include "http/records/mesh/encode_federation.hpp"
#include "http/records/mesh/encode_mesh.hpp"
#include "http/records/mesh/permissions.hpp"
#include "http/records/mesh/virtual_ips.hpp"
#include "http/records/peering/mesh_peers.hpp"
#include "http/records/render.hpp"
#include "http/replies.hpp"

namespace praetor::http {
namespace {

// What stands in place of a body of JSON; or nothing.
rendered_ptr in_other_form(const read_action& asked,
                           const model::mesh_answer& found) {
  if (auto* chain = std::get_if<result<model::compiled_chain>>(&found.what))
    return *chain ? nullptr : error_reply(500, chain->failure().text);
  if (asked.query.kind == model::query_kind::config_entry &&
      std::get<model::config_entry_list>(found.what).empty()) {
    auto& name = asked.query.name;
    auto slash = name.find('/');
    return error_reply(404, "Config entry not found for \"" +
                                name.substr(0, slash) + "\" / \"" +
                                name.substr(slash + 1) + "\"");
  }
  if (asked.query.kind == model::query_kind::intention &&
      std::get<model::intention_list>(found.what).empty())
    return error_reply(404, "Intention not found");
  if (auto& name = asked.query.intentions->destination;
      asked.query.kind == model::query_kind::intentions && !name.empty() &&
      std::get<model::intention_list>(found.what).empty())
    return error_reply(404, "Config entry not found for \"" +
                                std::string(intentions_kind) + "\" / \"" +
                                name + "\"");
  auto* authority = std::get_if<model::mesh_authority_ptr>(&found.what);
  if (authority && !*authority && asked.form == read_form::settings)
    return error_reply(500, "no cluster ca config setup");
  if (!authority || asked.form != read_form::pem)
    return nullptr;
  std::string chain;
  if (*authority)
    for (auto& root : (*authority)->roots)
      chain += root.certificate;
  auto out = std::make_shared<rendered>(*text_reply(std::move(chain)));
  out->content_type = "application/pem-certificate-chain";
  return out;
}

struct mesh_writer {
  json_writer& json;
  const read_action& asked;
  const model::mesh_answer& answer;
  modify_index index;

  template <class List>
  void list(const List& all) const {
    json.begin_array();
    for (auto& one : all)
      write(json, *one);
    json.end_array();
  }

  void write_entry(const model::config_entry_ptr& entry) const {
    auto status = answer.conditions.find(entry);
    if (status == answer.conditions.end())
      write(json, *entry);
    else
      write(json, *entry, status->second);
  }
  void operator()(const model::config_entry_list& all) const {
    if (asked.query.kind == model::query_kind::config_entry)
      return write_entry(all.front());
    json.begin_array();
    for (auto& entry : all)
      write_entry(entry);
    json.end_array();
  }
  void operator()(const model::gateway_link_list& all) const {
    if (asked.form == read_form::summaries)
      return write_gateway_summaries(json, all, asked.datacenter,
                                     asked.query.responder->domain);
    json.begin_array();
    for (auto& one : all)
      write(json, one);
    json.end_array();
  }
  void operator()(const model::intention_list& all) const {
    if (asked.query.kind == model::query_kind::intention)
      write(json, *all.front());
    else if (asked.query.intentions->as_entries)
      list_entries(all);
    else
      list(all);
  }
  // One entry for each destination; the one that was asked for stands alone.
  void list_entries(const model::intention_list& all) const {
    if (!asked.query.intentions->destination.empty())
      return write_intentions_entry(json, all);
    std::map<std::string, model::intention_list> by_name;
    for (auto& one : all)
      by_name[one->destination.name].push_back(one);
    json.begin_array();
    for (auto& [name, sources] : by_name)
      write_intentions_entry(json, sources);
    json.end_array();
  }
  void operator()(const model::intention_matches& found) const {
    json.begin_object();
    if (asked.form == read_form::decision) {
      json.field(
          "Allowed",
          is_allowed(found, model::parse_end(
                                asked.query.intentions->source.value_or(""))));
    } else {
      for (auto& [name, all] : found) {
        json.key_text(name);
        if (all.empty())
          json.null();
        else
          list(all);
      }
    }
    json.end_object();
  }
  void operator()(const result<model::compiled_chain>& chain) const {
    json.begin_object();
    json.key("Chain");
    write(json, *chain);
    json.end_object();
  }
  void operator()(const model::exported_services& found) const {
    json.begin_array();
    for (auto& one : found.services)
      write_exports(json, one);
    json.end_array();
  }
  void operator()(const model::intention_upstream_list& upstreams) const {
    write_intention_upstreams(json, upstreams);
  }
  void operator()(const model::federation_state_list& states) const {
    write_federation(json, asked, states, index);
  }
  void operator()(const model::floor_status& floor) const {
    json.begin_object();
    json.field("MinHealthyPercent", floor.percent);
    json.field("Holding", floor.is_holding());
    json.key("Instances");
    (*this)(floor.instances);
    json.key("Proxies");
    (*this)(floor.proxies);
    json.end_object();
  }
  void operator()(const model::floor_counts& counts) const {
    json.begin_object();
    json.field("Counted", counts.counted);
    json.field("Passing", counts.passing);
    json.field("Held", counts.held);
    json.end_object();
  }
  void operator()(const model::mesh_peers& found) const {
    write_mesh_peers(json, found);
  }
  void operator()(const model::mesh_authority_ptr& authority) const {
    if (asked.form == read_form::settings)
      write_authority(json, *authority);
    else
      write_roots(json, authority);
  }

  // The first that counts decides; they are in that order.
  bool is_allowed(const model::intention_matches& found,
                  const model::intention_end& source) const {
    for (auto& [name, all] : found)
      for (auto& one : all)
        if (matches(one->source, source))
          return one->action == "allow" && !requires_jwt(one->token_json);
    // A local wildcard cannot allow a peer's service, but it can deny it.
    if (!peer_of(source).empty() &&
        !is_allowed(found, model::parse_end(model::any_service)))
      return false;
    return asked.query.default_intention == model::intention_default::allow;
  }
};

} // namespace

rendered_ptr render(const read_action& asked, const model::mesh_answer& found,
                    modify_index index) {
  if (auto other = in_other_form(asked, found))
    return with_index(other, index);
  if (auto* states = std::get_if<model::federation_state_list>(&found.what);
      states && asked.form == read_form::federation_state &&
      !find_state(*states, asked.query.name))
    return with_index(empty_reply(404), index);
  std::string body;
  json_writer json(body, asked.pretty);
  std::visit(mesh_writer{json, asked, found, index}, found.what);
  auto response = with_index(json_reply(std::move(body), asked.pretty), index);
  auto policy = asked.query.default_intention;
  if (policy == model::intention_default::unused)
    return response;
  auto with_policy = std::make_shared<rendered>(*response);
  with_policy->headers.push_back({intention_policy_header, name_of(policy)});
  return with_policy;
}

} // namespace praetor::http
