#include "actors/serving/encode_read.hpp"

#include "actors/serving/topology.hpp"
#include "http/pattern.hpp"
#include "http/records/central_config.hpp"
#include "http/replies.hpp"
#include "protocol/model/filter_answer.hpp"
#include "storage/state/mesh_table.hpp"

namespace praetor::actors {
namespace {

http::rendered_ptr refusal(const error& why) {
  return http::error_reply(http::status_of(why.code), why.text);
}

// What the configuration entries say of proxies, in their records.
void add_defaults(model::entry_list& found, const storage::mesh_table& from) {
  for (auto& one : found) {
    if (!http::takes_defaults(*one.service))
      continue;
    auto shown = std::make_shared<model::service>(*one.service);
    shown->proxy = http::with_defaults(*shown, from);
    one.service = std::move(shown);
  }
}

// How many records there are, of lists that lose those that may not be seen.
struct counter {
  template <class List>
  requires requires(const List& all) { all.size(); }
  std::size_t operator()(const List& all) const { return all.size(); }
  std::size_t operator()(const model::node_services& all) const {
    return all.services.size();
  }
  template <class Other>
  std::size_t operator()(const Other&) const {
    return 0;
  }
};

// An empty list may also mean that a token does not do.
http::rendered_ptr render_filtered(const http::rendered_ptr& answer) {
  auto out = std::make_shared<http::rendered>(*answer);
  out->headers.push_back({"X-Consul-Results-Filtered-By-ACLs", "true"});
  return out;
}

} // namespace

http::rendered_ptr refused(const http::read_action& asked,
                           const reader_rights& from) {
  if (!from.who)
    return refusal(from.who.failure());
  auto ok = model::may_ask(**from.who, asked.query, {from.lists_need_rights});
  return ok ? nullptr : refusal(ok.failure());
}

http::rendered_ptr encode_read(const http::read_action& asked,
                               const storage::state& state,
                               const std::optional<reader_rights>& from) {
  auto found = storage::evaluate(state, asked.query);
  bool is_filtered = false;
  if (from) {
    auto all = std::visit(counter{}, found.records);
    if (!from->who)
      return refusal(from->who.failure());
    auto seen = model::permitted(**from->who, std::move(found), asked.query);
    if (!seen)
      return refusal(seen.failure());
    found = *std::move(seen);
    is_filtered = !asked.options.token.empty() &&
                  std::visit(counter{}, found.records) < all;
  }
  if (asked.query.kind == model::query_kind::health_service &&
      !asked.query.options.empty())
    add_defaults(std::get<model::entry_list>(found.records),
                 storage::mesh_of(state));
  auto wanted =
      model::filtered(std::move(found), asked.query, http::compile_pattern);
  if (!wanted)
    return http::error_reply(500, wanted.failure().text);
  auto answer = asked.form == http::read_form::topology
                    ? render_topology(asked, state, *wanted)
                    : http::render(asked, *wanted);
  return is_filtered ? render_filtered(answer) : answer;
}

} // namespace praetor::actors
