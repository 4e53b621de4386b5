#include "actors/lookups/views/view.hpp"

#include "actors/serving/views/view_protocol.hpp"
#include "http/replies.hpp"
#include "http/uri.hpp"
#include "protocol/base/append.hpp"
#include "protocol/base/errors.hpp"

#include <algorithm>

namespace praetor::actors {
namespace {

constexpr span subscription_wait = std::chrono::minutes(5);
constexpr span view_retry_min = std::chrono::milliseconds(250);
constexpr span view_retry_max = std::chrono::seconds(8);

// Longer than the default of `rpc_hold_timeout`.
constexpr span renewed_fetch_time_min = std::chrono::seconds(15);

std::string wait_parameter(span wait) {
  auto rounded = std::chrono::ceil<std::chrono::milliseconds>(wait);
  return std::to_string(rounded.count()) + "ms";
}

bool is_view_data(const view_snapshot& reply) {
  auto status = reply.content->response()->status;
  return status == 200 || status == 404;
}

// With `?cached`, a deleted prepared query has status 500, as in Consul.
bool is_temporary_failure(const view_snapshot& reply) {
  auto& response = *reply.content->response();
  return (response.status >= 500 || response.status == 429) &&
         !(response.body && is_query_not_found(*response.body));
}

bool has_other_rights(const view_snapshot& held, const view_snapshot& reply) {
  return view_protocol::rights_in(held.stamp) !=
         view_protocol::rights_in(reply.stamp);
}

// Rounds up, so that many clients time out in few groups.
instant grouped_deadline(instant now, span wait) {
  auto step = std::max(wait / 32, span{1});
  return now + wait + step - (now + wait).time_since_epoch() % step;
}

} // namespace

// -- reading the snapshot -----------------------------------------------------

view_result agent_view::miss(const view_snapshot& snapshot) const {
  return {.content = snapshot.content,
          .source = snapshot.source,
          .cache = is_cached() && is_view_data(snapshot)
                       ? http::cache_use::miss
                       : http::cache_use::none,
          .rights = std::hash<std::string_view>()(
              view_protocol::rights_in(snapshot.stamp))};
}

view_result agent_view::hit(instant now) const {
  auto cached = miss(snapshot_);
  cached.cache = http::cache_use::hit;
  cached.age = age(now);
  if (cached.source &&
      (is_failing_ || (query_.mode == view_mode::subscribed &&
                       cached.age >= 2 * stale_fallback_delay)))
    cached.source->mark_outdated(cached.age);
  return cached;
}

std::optional<view_result> agent_view::find(const view_query& query,
                                            instant now) {
  last_used_ = now;
  if (!is_cached() || (snapshot_.index > 0 && snapshot_.index <= query.index))
    return std::nullopt;
  if (is_fresh_for(query.limits, now) ||
      (is_failing_ && fetch_ && is_fallback_for(query.limits, now)))
    return hit(now);
  return std::nullopt;
}

instant agent_view::idle_deadline() const {
  return last_used_ +
         (is_cached() ? cached_view_idle_max : shared_view_idle_max);
}

bool agent_view::is_obsolete(instant now) const {
  return clients_.empty() && (!snapshot_.content || now >= idle_deadline());
}

std::size_t agent_view::bytes() const {
  constexpr std::size_t overhead = 2048;
  // The table and a fetch in progress have copies of the key and the request.
  auto total = overhead + 6 * query_.key.size() +
               3 * (query_.request.target.size() + query_.request.body.size());
  if (snapshot_.content)
    if (auto& body = snapshot_.content->response()->body)
      total += body->capacity();
  constexpr std::size_t leaf_bytes = 128;
  if (auto list = records())
    total += list->size() * leaf_bytes;
  return total;
}

// -- clients ------------------------------------------------------------------

// Thousands of clients return after a change, so this does not look at the
// others unless the fetch has to be replaced.
void agent_view::add_client(const view_query& query, instant now) {
  auto ticket = query.request.ticket;
  if (auto cached = find(query, now)) {
    context_.output.results.emplace_back(ticket, *std::move(cached));
    return;
  }
  bool is_first = clients_.empty();
  auto& added = clients_[ticket];
  added = {query.index, query.limits, now,
           is_first ? now + query.wait : grouped_deadline(now, query.wait)};
  if (is_cached()) {
    added.on_update = query.on_update;
    added.needs_refresh = !is_fresh_for(query.limits, now);
    wake_at(added.needs_refresh ? now + stale_fallback_delay : added.deadline);
    // A subscription does not report a new index of an unchanged result.
    const bool is_ahead = is_subscribed() && query.index > snapshot_.index;
    if (is_ahead || (added.needs_refresh && (!fetch_ || fetch_->index > 0)))
      start_fetch(0, {}, {}, now);
    return;
  }
  query_.request = query.request; // has the client's address and trace
  if (is_first)
    start_fetch(query.index, query.wait, query.wait_text, now);
  else if (!fetch_ || added.index < fetch_->index ||
           added.deadline < fetch_->ends_at)
    advance(now);
  else
    wake_at(now + shared_fetch_renewal);
}

void agent_view::remove_client(std::uint64_t ticket, instant now) {
  clients_.erase(ticket);
  last_used_ = now;
  if (clients_.empty())
    advance(now);
}

void agent_view::respond(
    const std::function<std::optional<view_result>(client&)>& result_for) {
  for (auto next = clients_.begin(); next != clients_.end();) {
    auto current = next++;
    if (auto response = result_for(current->second)) {
      context_.output.results.emplace_back(current->first,
                                           *std::move(response));
      clients_.erase(current);
    }
  }
}

// -- fetches ------------------------------------------------------------------

void agent_view::start_fetch(modify_index index, span wait,
                             const std::string& wait_text, instant now) {
  cancel_fetch(now);
  if (snapshot_.misfits > 0) { // a server does not hold an inventory for long
    index = 0;
    wait = {};
  }
  constexpr std::size_t added_headers = 7; // here and in `server_client`
  remote_request request;
  request.headers.reserve(query_.request.headers.size() + added_headers);
  request = query_.request;
  request.ticket = context_.chance.next() | 1;
  // Some responses have an index only if the request has.
  request.target += "index=" + std::to_string(index);
  if (!wait_text.empty())
    request.target += "&wait=" + http::encode_query(wait_text);
  add_base_headers(snapshot_, request);
  request.plan = plan_fetch(request.ticket, index, wait, now);
  if (is_cached() && index > 0)
    request.headers.push_back({view_protocol::stamp_header, snapshot_.stamp});
  auto has_index = [&](auto& entry) { return entry.second.index == index; };
  if (!is_cached() && std::ranges::all_of(clients_, has_index))
    request.headers.push_back({http::sole_index_header, "1"});
  fetch_ = {request.ticket, index, now, now + wait};
  for (auto& [ticket, waiting] : clients_)
    waiting.is_covered = true;
  // The store needs the grants of this datacenter for each token, and
  // servers list their watchers by address.
  std::string merge_key;
  if (is_cached() && index > 0 && records() && !snapshot_.scope.empty() &&
      query_.datacenter.empty())
    append_all(merge_key, request.target, " ", snapshot_.scope, " ",
               forwarded_header(request, view_protocol::records_header), " ",
               forwarded_header(request, client_header));
  context_.output.fetches.push_back({query_.key, query_.datacenter,
                                     std::move(request), std::move(merge_key)});
}

void agent_view::end_fetch(instant now) {
  if (is_subscribed())
    confirmed_at_ = now - age(now);
  if (stored_ && fetch_ && fetch_->index > 0)
    store().end_fetch(*stored_, fetch_->ticket, now);
  fetch_.reset();
  is_renewed_ = false;
  can_subscribe_ = false;
}

void agent_view::cancel_fetch(instant now) {
  if (!fetch_)
    return;
  context_.output.canceled.push_back(fetch_->ticket);
  end_fetch(now);
}

void agent_view::advance(instant now) {
  if (has_clients())
    last_used_ = now;
  next_deadline_ = idle_deadline();
  if (is_cached())
    advance_cached(now);
  else
    advance_shared(now);
}

void agent_view::on_reply(std::uint64_t ticket, const remote_reply& reply,
                          instant now) {
  if (!fetch_ || fetch_->ticket != ticket)
    return;
  auto fetch = *fetch_;
  end_fetch(now);
  if (has_clients())
    last_used_ = now;
  auto snapshot = store().complete_fetch(stored(), reply, snapshot_,
                                         context_.settings.budget, now);
  auto copy = stored_ && reply.facts.is_outage
                  ? store().fall_back(*stored_, now)
                  : std::nullopt;
  if (copy && copy->source && is_cached() && is_view_data(*copy)) {
    confirmed_at_ = now - copy->source->age;
    snapshot_ = *std::move(copy); // and the fetch has failed
  } else if (copy) {
    snapshot = std::move(copy);
  }
  snapshot_.misfits += snapshot ? 0 : 1;
  if (!snapshot)
    snapshot_.version.clear(); // the next fetch gets the whole body
  else if (is_cached())
    on_cached_reply(fetch, *std::move(snapshot), now);
  else
    on_shared_reply(fetch, *std::move(snapshot), now);
  advance(now);
}

// -- shared views -------------------------------------------------------------

// The fetch waits for the lowest index, until the earliest deadline.
void agent_view::advance_shared(instant now) {
  if (clients_.empty())
    return cancel_fetch(now);
  auto index = clients_.begin()->second.index;
  auto deadline = instant::max();
  auto renewal = instant::max();
  for (auto& [ticket, waiting] : clients_) {
    index = std::min(index, waiting.index);
    deadline = std::min(deadline, waiting.deadline);
    if (!waiting.is_covered)
      renewal = std::min(renewal, waiting.arrived_at + shared_fetch_renewal);
  }
  if (fetch_ && fetch_->index == 0)
    return;
  if (fetch_ && index >= fetch_->index && deadline >= fetch_->ends_at) {
    // A slow response or error must get through while clients keep arriving.
    if (is_renewed_)
      renewal = std::max(renewal, fetch_->sent_at + renewed_fetch_time_min);
    if (now < renewal)
      return wake_at(renewal);
  }
  bool is_renewal = fetch_.has_value();
  if (deadline <= now)
    start_fetch(0, {}, {}, now);
  else
    start_fetch(index, deadline - now, wait_parameter(deadline - now), now);
  is_renewed_ = is_renewal;
}

void agent_view::on_shared_reply(const pending_fetch& fetch,
                                 view_snapshot reply, instant now) {
  bool is_timeout = reply.index <= fetch.index;
  // The server has a lower limit for waits, or the endpoint does not block.
  bool is_cut_short = is_timeout && now - fetch.sent_at <
                                        (fetch.ends_at - fetch.sent_at) / 8 * 7;
  bool is_for_all = !is_view_data(reply) || reply.index == 0 || is_cut_short;
  auto waited_until = is_timeout ? std::max(now, fetch.ends_at) : now;
  auto response = miss(reply);
  if (reply.source && reply.source->age > span{}) { // the copy, in an outage
    response.cache = http::cache_use::hit;
    response.age = reply.source->age;
  }
  respond([&](client& waiting) {
    // The leader has never issued an index beyond that of its latest change.
    const bool is_unissued =
        !is_timeout && !query_.allows_stale && reply.index < waiting.index;
    bool is_due = is_for_all || reply.index > waiting.index || is_unissued ||
                  waiting.deadline <= waited_until;
    return waiting.is_covered && is_due ? std::optional(response)
                                        : std::nullopt;
  });
  // Only a base for differences is worth storing. Records outlast a failover.
  if (is_view_data(reply) && (reply.records() || !reply.version.empty()))
    snapshot_ = std::move(reply);
  else if (!is_temporary_failure(reply) || !records())
    snapshot_ = {};
}

// -- cached views -------------------------------------------------------------

void agent_view::advance_cached(instant now) {
  bool needs_refresh = false;
  respond([&](client& waiting) -> std::optional<view_result> {
    if (!waiting.needs_refresh && now < waiting.deadline) {
      wake_at(waiting.deadline);
      return std::nullopt;
    }
    if (!waiting.needs_refresh && is_fresh_for(waiting.limits, now))
      return hit(now);
    auto fallback_at = waiting.arrived_at + stale_fallback_delay;
    if (now < fallback_at)
      wake_at(fallback_at);
    else if (is_fallback_for(waiting.limits, now))
      return fall_back(waiting, now);
    needs_refresh = waiting.needs_refresh = true;
    return std::nullopt;
  });
  if (is_obsolete(now) || (fetch_ && (fetch_->index == 0 || !needs_refresh)))
    return;
  if (!needs_refresh && now < next_fetch_at_)
    return wake_at(next_fetch_at_);
  auto is_ahead = [&](const auto& entry) {
    return !entry.second.is_covered && entry.second.index > snapshot_.index;
  };
  if (needs_refresh || !can_subscribe_ ||
      std::ranges::any_of(clients_, is_ahead))
    return start_fetch(0, {}, {}, now);
  start_fetch(snapshot_.index, subscription_wait,
              wait_parameter(subscription_wait), now);
}

// A blocking query keeps waiting, or its client would repeat it at once.
std::optional<view_result> agent_view::fall_back(client& waiting, instant now) {
  if (waiting.index == 0 || waiting.index < snapshot_.index ||
      now >= waiting.deadline)
    return hit(now);
  waiting.needs_refresh = false;
  wake_at(waiting.deadline);
  return std::nullopt;
}

void agent_view::on_cached_reply(const pending_fetch& fetch,
                                 view_snapshot reply, instant now) {
  next_fetch_at_ = now;
  if (is_view_data(reply))
    return store_cached(fetch, std::move(reply), now);
  if (is_temporary_failure(reply))
    return on_cached_failure(fetch, reply, now);
  if (reply.content->response()->status != view_protocol::reset_status) {
    snapshot_ = {};
    respond([&](client& waiting) {
      // A later request may have been sent after its token was created.
      return waiting.needs_refresh && !waiting.is_covered
                 ? std::nullopt
                 : std::optional(miss(reply));
    });
  } else if (has_other_rights(snapshot_, reply)) {
    snapshot_.rights.valid_until = instant::min();
  }
}

// A subscription fails with its server. The refresh that follows tries all
// servers, so only its failure is reported to clients.
void agent_view::on_cached_failure(const pending_fetch& fetch,
                                   const view_snapshot& reply, instant now) {
  if (reply.content->response()->status == 429 && !reply.stamp.empty() &&
      !snapshot_.stamp.empty() && has_other_rights(snapshot_, reply))
    snapshot_.rights.valid_until = instant::min();
  if (fetch.index > 0 && now - fetch.sent_at > view_retry_max)
    failures_ = 0;
  if (failures_ > 0) {
    auto half = std::min(view_retry_min * (1 << failures_), view_retry_max) / 2;
    next_fetch_at_ += half + span(context_.chance.below(half.count()));
  }
  failures_ = std::min(failures_ + 1, 8);
  if (fetch.index > 0)
    return;
  is_failing_ = true;
  respond([&](client& waiting) -> std::optional<view_result> {
    if (!waiting.needs_refresh)
      return std::nullopt;
    return is_fresh_for(waiting.limits, now) ||
                   is_fallback_for(waiting.limits, now)
               ? fall_back(waiting, now)
               : miss(reply);
  });
}

void agent_view::store_cached(const pending_fetch& fetch, view_snapshot reply,
                              instant now) {
  // Another server's certificate raises no index.
  // An evicted view has only its stamp to compare.
  bool is_changed = snapshot_.content ? snapshot_.content != reply.content
                                      : !snapshot_.stamp.empty() &&
                                            has_other_rights(snapshot_, reply);
  if (is_changed && reply.index == snapshot_.index)
    ambiguous_index_ = reply.index;
  // A filter hides most changes of a service, but not their indexes.
  if (!is_changed && records() && snapshot_.index != ambiguous_index_)
    for (auto& [ticket, waiting] : clients_)
      if (waiting.index > 0 && waiting.index == snapshot_.index &&
          reply.index > waiting.index) {
        waiting.index = reply.index;
        if (!waiting.on_update)
          waiting.deadline = std::min(
              waiting.deadline, waiting.arrived_at + http::trigger_interval);
      }
  const bool has_new_rights = has_other_rights(snapshot_, reply);
  snapshot_ = std::move(reply);
  can_subscribe_ = query_.mode == view_mode::subscribed && snapshot_.index > 0;
  if (!can_subscribe_ || !context_.settings.last_contact)
    confirmed_at_ = now;
  else if (fetch.index == 0) // `end_fetch` has dated a subscription
    confirmed_at_ = fetch.sent_at;
  if (const auto& source = snapshot_.source;
      source && (!source->leader_known || source->last_contact_ms >= 1000))
    confirmed_at_ = now - std::chrono::milliseconds(std::min<std::uint64_t>(
                              source->last_contact_ms, UINT32_MAX));
  if (std::exchange(is_failing_, false) || fetch.index > 0)
    failures_ = 0;
  if (!can_subscribe_)
    next_fetch_at_ = now + poll_interval();
  else if (snapshot_.index == fetch.index) // in case the server does not block
    next_fetch_at_ = fetch.sent_at + std::chrono::seconds(1);
  auto response = miss(snapshot_);
  // A client may have arrived after its host had seen something newer.
  const bool is_overtaken = has_clients() && !is_readable(now);
  respond([&](client& waiting) -> std::optional<view_result> {
    if (waiting.limits.must_revalidate && !waiting.is_covered)
      return std::nullopt;
    if (is_overtaken && waiting.needs_refresh && !waiting.is_covered)
      return std::nullopt;
    waiting.needs_refresh = false;
    if (waiting.on_update && !has_new_rights && records() && can_subscribe_ &&
        waiting.index > 0 && snapshot_.index > waiting.index &&
        now < waiting.deadline) {
      waiting.index = snapshot_.index;
      context_.output.updates.emplace_back(waiting.on_update, response);
      return std::nullopt;
    }
    bool is_due = is_changed || !can_subscribe_ ||
                  snapshot_.index > waiting.index || now >= waiting.deadline;
    return is_due ? std::optional(response) : std::nullopt;
  });
}

} // namespace praetor::actors
