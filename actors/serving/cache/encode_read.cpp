#include "actors/serving/cache/encode_read.hpp"

#include "actors/serving/summaries.hpp"
#include "actors/serving/topology.hpp"
#include "http/pattern.hpp"
#include "http/records/mesh/central_config.hpp"
#include "http/records/render.hpp"
#include "http/replies.hpp"
#include "protocol/model/expansion_limits.hpp"
#include "protocol/model/filter/filter_answer.hpp"
#include "storage/state/history/changes.hpp"
#include "storage/state/history/deltas.hpp"
#include "storage/state/mesh/mesh_table.hpp"
#include "storage/state/peering/table.hpp"
#include "storage/state/read_cost.hpp"
#include "storage/state/virtual_ips/reads.hpp"

namespace praetor::actors {
namespace {

http::rendered_ptr refusal(const error& why) {
  return http::error_reply(http::status_of(why.code), why.text);
}

// What the configuration entries say of proxies, in their records.
status add_defaults(model::answer_records& found,
                    const storage::mesh_table& from) {
  model::expansion_budget budget(model::limit_on::repeated_bytes);
  auto merge = [&](std::shared_ptr<const model::service>& service) {
    if (!http::takes_defaults(*service) || budget.is_exceeded())
      return;
    auto merged = std::make_shared<model::service>(*service);
    merged->proxy = http::with_defaults(*merged, from);
    budget.spend(merged->proxy->config_json.size() +
                 merged->proxy->upstreams_json.text.size() +
                 merged->proxy->expose_json.text.size());
    service = std::move(merged);
  };
  if (auto* node = std::get_if<model::node_services>(&found))
    std::ranges::for_each(node->services, merge);
  else
    for (auto& entry : std::get<model::entry_list>(found))
      merge(entry.service);
  return budget.check("merge-central-config");
}

// How many records there are, of lists that lose those that may not be seen.
struct counter {
  template <class List>
  requires requires(const List& all) { all.size(); }
  std::size_t operator()(const List& all) const { return all.size(); }
  std::size_t operator()(const model::node_services& all) const {
    return all.services.size();
  }
  std::size_t operator()(const model::mesh_answer_ptr& mesh) const {
    return std::visit(*this, mesh->what);
  }
  template <class Other>
  std::size_t operator()(const Other&) const {
    return 0;
  }
};

http::rendered_ptr with_header(const http::rendered_ptr& answer,
                               const char* header, std::string value = "true") {
  auto out = std::make_shared<http::rendered>(*answer);
  out->headers.push_back({header, std::move(value)});
  return out;
}

// Imported services stay readable while the link is down, so the response shows
// their age. It has a time instead of a duration, because it is cached.
http::rendered_ptr with_peer_status(const http::rendered_ptr& answer,
                                    const storage::peer_data_ptr& peer,
                                    const std::optional<reader_rights>& from) {
  if (!peer ||
      (from && !may_read_imports(**from->who, model::resource::service)))
    return answer;
  auto& peering = *peer->peering;
  auto out = std::make_shared<http::rendered>(*answer);
  out->headers.push_back(
      {"X-Praetor-Peer-State", peering_state_name(peering.state)});
  if (peering.state != model::peering_state::active && peering.last_contact > 0)
    out->headers.push_back(
        {"X-Praetor-Peer-Last-Contact", format_rfc3339(peering.last_contact)});
  return out;
}

// The journal needs the ACLs while it is read, because it cuts its results.
model::read_answer evaluate_for(const http::read_action& asked,
                                const storage::state& state,
                                const std::optional<reader_rights>& from) {
  if (from && storage::has_hidden_delta(state, asked.query, **from->who)) {
    auto unchanged = asked.query;
    unchanged.delta_after = storage::newest_index(state);
    return storage::evaluate(state, unchanged);
  }
  if (asked.query.kind != model::query_kind::changes &&
      asked.query.kind != model::query_kind::key_history &&
      asked.query.kind != model::query_kind::keys_at)
    return storage::evaluate(state, asked.query);
  storage::journal_reader reader;
  reader.is_stream = asked.form == http::read_form::events;
  if (from) {
    reader.who = from->who->get();
    reader.rules = {from->lists_need_rights};
  }
  return storage::evaluate_journal(state, asked.query, reader);
}

http::rendered_ptr encode_summary(const http::read_action& asked,
                                  const storage::state& state,
                                  const std::optional<reader_rights>& from) {
  auto [answer, is_filtered] =
      render_summary(asked, state, from ? from->who->get() : nullptr);
  return with_result_headers(answer, asked, state, from, is_filtered);
}

bool is_truncated(const model::read_answer& answer) {
  auto* changes = std::get_if<model::change_answer_ptr>(&answer.records);
  return changes && (*changes)->is_truncated;
}

} // namespace

http::rendered_ptr refused(const http::read_action& asked,
                           const reader_rights& from) {
  if (!from.who)
    return refusal(from.who.failure());
  auto ok = model::may_ask(**from.who, asked.query, {from.lists_need_rights});
  return ok ? nullptr : refusal(ok.failure());
}

bool reports_filtering(const http::read_action& read) {
  return !read.options.token.empty() &&
         read.options.token != model::anonymous_secret;
}

http::rendered_ptr with_result_headers(http::rendered_ptr response,
                                       const http::read_action& read,
                                       const storage::state& state,
                                       const std::optional<reader_rights>& from,
                                       bool hides_records) {
  if (auto& peer = read.query.peer; !peer.empty())
    response =
        with_peer_status(response, storage::find_peer(state, peer), from);
  if (read.query.kind == model::query_kind::changes)
    response = with_header(response, "X-Praetor-History-Bytes",
                           std::to_string(state.journal.capacity()));
  // An empty list may also mean that the token lacks a permission.
  if (hides_records && reports_filtering(read))
    return with_header(response, "X-Consul-Results-Filtered-By-ACLs");
  return response;
}

job_size size_by(const std::function<bool(std::size_t factor)>& exceeds) {
  constexpr std::size_t small_factor = 8;
  constexpr std::size_t large_factor = 128;
  if (!exceeds(small_factor))
    return job_size::small;
  return exceeds(large_factor) ? job_size::huge : job_size::large;
}

job_size size_of_read(const storage::state& state,
                      const model::read_query& query) {
  return size_by([&](std::size_t factor) {
    return storage::takes_long(state, query, factor);
  });
}

http::rendered_ptr encode_read(const http::read_action& asked,
                               const storage::state& state,
                               const std::optional<reader_rights>& from,
                               const cancel_check& is_canceled) {
  if (from && !from->who)
    return refusal(from->who.failure());
  if (is_summary(asked, from ? from->who->get() : nullptr))
    return encode_summary(asked, state, from);
  auto found = evaluate_for(asked, state, from);
  if (is_canceled && is_canceled())
    return nullptr;
  bool is_filtered = false;
  if (from) {
    auto all = std::visit(counter{}, found.records);
    auto seen = model::permitted(**from->who, std::move(found), asked.query);
    if (!seen)
      return refusal(seen.failure());
    found = *std::move(seen);
    is_filtered = std::visit(counter{}, found.records) < all;
  }
  storage::add_virtual_addresses(found.records, storage::mesh_of(state));
  if (merges_central_config(asked.query))
    if (auto ok = add_defaults(found.records, storage::mesh_of(state)); !ok)
      return http::error_reply(500, ok.failure().text);
  auto wanted =
      model::filtered(std::move(found), asked.query, http::compile_pattern);
  if (!wanted)
    return http::error_reply(500, wanted.failure().text);
  if (is_canceled && is_canceled())
    return nullptr;
  auto answer = asked.form == http::read_form::topology
                    ? render_topology(asked, state, *wanted)
                    : http::render(asked, *wanted);
  if (is_truncated(*wanted))
    return with_header(with_result_headers(answer, asked, state, from, false),
                       model::truncated_header);
  return with_result_headers(std::move(answer), asked, state, from,
                             is_filtered);
}

} // namespace praetor::actors
