#include "http/records/operator/external_checks.hpp"

#include "http/json/write.hpp"
#include "http/replies.hpp"
#include "protocol/model/query.hpp"

namespace praetor::http {
namespace {

using external_entry = health::external::coordinator::entry;

constexpr std::size_t listed_external_checks_max = 1000;

// Returns one more than the limit if there are more.
std::vector<const external_entry*>
select_external_checks(const health::external::coordinator& source,
                       const std::string& folded_node) {
  std::vector<const external_entry*> selected;
  auto has_room = [&] { return selected.size() <= listed_external_checks_max; };
  const auto& checks = source.checks();
  for (auto next = checks.lower_bound({folded_node, ""});
       next != checks.end() && next->first.first == folded_node && has_room();
       ++next)
    selected.push_back(&next->second);
  if (folded_node.empty())
    for (const auto& [problem, keys] : source.problems())
      for (auto key = keys.begin(); key != keys.end() && has_room(); ++key)
        selected.push_back(&checks.at(*key));
  return selected;
}

} // namespace

rendered_ptr render_external_checks(const health::external::coordinator& source,
                                    const std::string& node,
                                    const model::rights& reader, bool pretty) {
  bool is_filtered = false;
  auto may_read = [&](model::resource kind, const std::string& name) {
    const bool is_allowed = !reader || name.empty() ||
                            reader->allows(kind, name, model::access::read);
    is_filtered = is_filtered || !is_allowed;
    return is_allowed;
  };
  auto selected = select_external_checks(source, model::fold(node));
  const bool is_truncated = selected.size() > listed_external_checks_max;
  if (is_truncated)
    selected.pop_back();
  std::string body;
  json_writer json(body, pretty);
  json.begin_object();
  json.field("Total", source.checks().size());
  json.key("Checkers");
  json.begin_array();
  for (const auto& [name, checker] : source.checkers()) {
    json.begin_object();
    json.field("Node", name);
    json.field("Checks", checker.runs.size());
    json.end_object();
  }
  json.end_array();
  json.key("Checks");
  json.begin_array();
  for (const auto* item : selected) {
    const auto& record = *item->record;
    if (!may_read(model::resource::node, record.node) ||
        !may_read(model::resource::service, record.service_name))
      continue;
    json.begin_object();
    json.field("Node", record.node);
    json.field("CheckID", record.id);
    json.field("Status", record.status);
    json.key("Checkers");
    json.begin_array();
    for (const auto& run : item->runs)
      json.string(run.checker);
    json.end_array();
    json.field("Problem", item->trouble.cause);
    json.end_object();
  }
  json.end_array();
  json.field("Truncated", is_truncated);
  json.field("FilteredByACLs", is_filtered);
  json.end_object();
  return json_reply(std::move(body), pretty);
}

} // namespace praetor::http
