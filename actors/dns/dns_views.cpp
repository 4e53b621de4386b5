#include "actors/dns/dns_views.hpp"

#include "actors/dns/dns_clients.hpp"
#include "actors/dns/dns_store.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "actors/serving/views/agent_cache.hpp"
#include "actors/transport/reply_parts.hpp"
#include "http/record_path.hpp"

namespace praetor::actors {
namespace {

// An instance's address may be another name in our domain, with its own view.
constexpr std::size_t fetches_per_dns_query_max = 8;

using dns_entries_ptr = std::shared_ptr<const dns::service_entries>;

// The views that were fetched for one DNS query, by their keys.
using fetched_views = std::map<std::string, view_result>;

// Serves the lookups of services and nodes for one query. All other lookups go
// to the base class, which has no catalog on a client agent.
class cached_catalog final : public partial_catalog {
public:
  cached_catalog(const dns_responder_state& responder, const std::string& token,
                 const fetched_views& fetched)
      : partial_catalog(responder, {}), responder_(responder), token_(token),
        fetched_(fetched) {}

  // The endpoint also finds a node by a prefix of its ID, which DNS does not.
  std::shared_ptr<const model::node>
  node(std::string_view name) const override {
    auto found = entries("/v1/catalog/node/", name);
    auto record = found && !found->empty() ? found->front().node : nullptr;
    return record && model::equal_folded(record->name, name) ? record : nullptr;
  }
  dns_entries_ptr service(std::string_view name) const override {
    return entries("/v1/health/service/", name);
  }
  dns_entries_ptr connect(std::string_view name) const override {
    return entries("/v1/health/connect/", name);
  }
  dns_entries_ptr ingress(std::string_view name) const override {
    return entries("/v1/health/ingress/", name);
  }
  bool is_stale() const { return is_stale_; }
  /// The first view that a lookup has lacked. Its ticket is not set.
  std::optional<view_query> take_missing() { return std::move(missing_); }
  /// Subscribes to a view that rarely changes, so that the agent learns at once
  /// when the token's permissions do, and discards its saved answers.
  void watch_token() const { find("/v1/catalog/service/", "consul"); }

private:
  std::optional<view_result> find(std::string_view path,
                                  std::string_view name) const {
    auto& help = responder_.help;
    view_query query;
    append_all(query.key, path, decimal_digits(name.size()), ":", name, token_);
    if (auto known = fetched_.find(query.key); known != fetched_.end())
      return known->second;
    query.limits.max_age = help.freshness->saved_age_max();
    auto hit = help.views->find(query, help.time->now());
    if (hit || missing_)
      return hit;
    query.is_for_dns = true;
    query.request.node = responder_.rules->node_name;
    query.request.method = "GET";
    append_all(query.request.target, path, http::encode_name(name), "?stale&");
    query.request.headers.push_back({takes_parts_header, "1"});
    if (!token_.empty())
      query.request.headers.push_back({"X-Consul-Token", token_});
    missing_ = std::move(query);
    return std::nullopt;
  }

  dns_entries_ptr entries(std::string_view path, std::string_view name) const {
    auto found = find(path, name);
    is_stale_ |= found && found->source && !found->source->leader_known;
    return entries_of(found ? found->content : nullptr);
  }

  const dns_responder_state& responder_;
  const std::string& token_;
  const fetched_views& fetched_;
  mutable bool is_stale_ = false;
  mutable std::optional<view_query> missing_;
};

bool answer_with_fetched(dns_responder_ptr self, const dns_question& question,
                         const std::string& token,
                         const fetched_views& fetched);

void fetch_dns_view(dns_responder_ptr self, const dns_question& question,
                    const std::string& token, fetched_views fetched,
                    view_query query) {
  auto lease = acquire_forward(self->state, question);
  if (!lease)
    return send_failure(self->state, question);
  query.client = question.client;
  query.request.ticket = self->state.chance.next();
  auto on_result = [=, fetched = std::move(fetched),
                    key = query.key](const view_result& found) mutable {
    fetched[key] = found;
    if (found.content->response()->status >= 500 ||
        !answer_with_fetched(self, question, token, fetched))
      send_failure(self->state, question);
  };
  request(self, self->state.help.views->actor(), at::read::value,
          std::move(query))
      .then(on_result, [self, question, lease](caf::error&) {
        send_failure(self->state, question);
      });
}

bool answer_with_fetched(dns_responder_ptr self, const dns_question& question,
                         const std::string& token,
                         const fetched_views& fetched) {
  using kind = dns::outcome::kind;
  auto& state = self->state;
  cached_catalog catalog(state, token, fetched);
  auto outcome = dns::answer(*question.packet, question.via, *state.rules,
                             catalog, state.chance);
  if (outcome.what == kind::recurse || outcome.what == kind::drop)
    return outcome.what == kind::drop;
  if (outcome.what == kind::reply && catalog.is_complete()) {
    if (catalog.is_stale())
      finish_stale(state, question, outcome.bytes);
    if (outcome.bytes.empty())
      send_failure(state, question);
    else
      question.from->send(std::move(outcome.bytes));
    return true;
  }
  catalog.watch_token();
  auto missing = catalog.take_missing();
  if (missing && fetched.size() < fetches_per_dns_query_max)
    fetch_dns_view(self, question, token, fetched, *std::move(missing));
  else
    ask_server(self, state.help.servers, question);
  return true;
}

} // namespace

bool answer_from_views(dns_responder_ptr self, const dns_question& question,
                       const std::string& token) {
  return answer_with_fetched(self, question, token, {});
}

} // namespace praetor::actors
