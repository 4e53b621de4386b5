#include "protocol/model/filter/filter_answer.hpp"

#include "protocol/model/filter/filter.hpp"
#include "protocol/model/mesh/entries/entry_filter.hpp"
#include "protocol/model/mesh/mesh_answer.hpp"
#include "protocol/model/query_descriptor.hpp"

#include <set>

namespace praetor::model {

namespace {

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
  auto kind = descriptor_of(query.kind).filter;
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
