#include "protocol/model/filter/filter_answer.hpp"

#include "protocol/base/assert.hpp"
#include "protocol/model/filter/filter.hpp"
#include "protocol/model/mesh/entries/entry_filter.hpp"
#include "protocol/model/mesh/mesh_answer.hpp"

#include <optional>
#include <set>

namespace praetor::model {

namespace {

std::optional<record_kind> kind_of_records(query_kind kind) {
  switch (kind) {
  case query_kind::catalog_nodes:
    return record_kind::node;
  case query_kind::catalog_services:
  case query_kind::catalog_service:
  case query_kind::catalog_connect:
    return record_kind::catalog_service;
  case query_kind::catalog_node:
    return record_kind::node_service;
  case query_kind::health_service:
  case query_kind::health_connect:
  case query_kind::ingress_service:
  case query_kind::service_dump:
    return record_kind::service_entry;
  case query_kind::node_dump:
    return record_kind::node;
  case query_kind::health_node:
  case query_kind::health_checks:
  case query_kind::health_state:
    return record_kind::check;
  case query_kind::intentions:
    return record_kind::intention;
  case query_kind::kv_get:
  case query_kind::kv_list:
  case query_kind::kv_keys:
  case query_kind::session_info:
  case query_kind::session_list:
  case query_kind::session_node:
  case query_kind::prepared_get:
  case query_kind::prepared_list:
  case query_kind::node_info:
  case query_kind::usage:
  case query_kind::autopilot:
  case query_kind::gateway_services:
  case query_kind::coordinate_list:
  case query_kind::coordinate_node:
  case query_kind::acl_record:
  case query_kind::acl_list:
  case query_kind::config_entry:
  case query_kind::config_entries:
  case query_kind::gateway_dump:
  case query_kind::intention:
  case query_kind::intention_match:
  case query_kind::discovery_chain:
  case query_kind::mesh_authority:
  case query_kind::exported_services:
  case query_kind::intention_upstreams:
  case query_kind::peerings:
  case query_kind::mesh_peers:
  case query_kind::imported_upstreams:
  case query_kind::federation_states:
  case query_kind::changes:
  case query_kind::key_history:
  case query_kind::keys_at:
    return std::nullopt;
  }
  PRAETOR_ASSERT(false);
  return std::nullopt;
}

struct by_filter {
  const filter& by;

  void operator()(kv_list&) const {}
  void operator()(key_list&) const {}
  void operator()(session_list&) const {}
  void operator()(prepared_list&) const {}
  void operator()(usage_counts&) const {}
  void operator()(autopilot_ptr&) const {}
  void operator()(coordinate_list&) const {}
  void operator()(acl_records&) const {}
  void operator()(change_answer_ptr&) const {}
  void operator()(mesh_answer_ptr& known) const {
    auto kept = *known;
    keep(std::get<intention_list>(kept.what));
    known = std::make_shared<const mesh_answer>(std::move(kept));
  }
  void operator()(node_info_list& list) const {
    std::erase_if(list, [&](auto& one) { return !matches(by, *one.node); });
  }
  void operator()(node_list& list) const { keep(list); }
  void operator()(check_list& list) const { keep(list); }
  void operator()(node_services& found) const { keep(found.services); }
  void operator()(entry_list& list) const {
    std::erase_if(list, [&](auto& one) { return !matches(by, one); });
  }
  void operator()(tags_by_service&) const {}

private:
  template <class List>
  void keep(List& list) const {
    std::erase_if(list, [&](auto& one) { return !matches(by, *one); });
  }
};

tags_by_service group_by_service(const entry_list& instances) {
  tags_by_service services;
  std::set<std::pair<std::string_view, std::string_view>> seen;
  for (auto& entry : instances) {
    auto& tags = services[entry.service->name];
    for (auto& tag : entry.service->tags)
      if (seen.emplace(entry.service->name, tag).second)
        tags.push_back(tag);
  }
  return services;
}

} // namespace

result<read_answer> filtered(read_answer answer, const read_query& query,
                             pattern_compiler compile) {
  if (query.kind == query_kind::config_entries && !query.filter.empty() &&
      query.name == name_of(entry_kind::service_defaults)) {
    auto& records = std::get<mesh_answer_ptr>(answer.records);
    auto entries = std::get<config_entry_list>(records->what);
    if (auto ok = filter_service_defaults(entries, query.filter, compile); !ok)
      return ok.failure();
    records =
        std::make_shared<const mesh_answer>(mesh_answer{std::move(entries)});
    return answer;
  }
  auto kind = kind_of_records(query.kind);
  if (query.filter.empty() || !kind)
    return answer;
  auto by = parse_filter(query.filter, *kind, compile);
  if (!by)
    return by.failure();
  std::visit(by_filter{*by}, answer.records);
  if (query.kind == query_kind::catalog_services)
    answer.records = group_by_service(std::get<entry_list>(answer.records));
  return answer;
}

} // namespace praetor::model
