#include "actors/proxies/session.hpp"

#include "actors/base/log_line.hpp"
#include "actors/runtime/client_turns.hpp"

#include <algorithm>

namespace praetor::actors {
namespace {

using http::grpc_code;
using http::grpc_connection;
namespace xds = http::xds;

constexpr std::string_view service_path =
    "/envoy.service.discovery.v3.AggregatedDiscoveryService/";

constexpr int events_per_message = 4; // a unary call has three

void flush(proxy_session_ptr self) {
  auto& state = self->state;
  auto bytes = state.connection->take_output();
  if (!state.stream)
    return;
  if (!bytes.empty()) {
    std::vector<http::connection::piece> one(1);
    one[0].head = std::move(bytes);
    state.stream->write(std::move(one));
  }
  state.stream->set_reading(state.input.empty() &&
                            state.stream->queued_bytes() <
                                proxy_unread_bytes_max);
}

bool may_warn(proxy_session_ptr self) {
  auto& parts = *self->state.parts;
  return parts.strangers->warnings.take(parts.time->now());
}

// The connection is closed unless it has a stream when the time is over.
void await_silence(proxy_session_ptr self) {
  auto& state = self->state;
  if (!std::exchange(state.awaits_silence, true))
    state.silence =
        state.parts->time->remind(self, proxy_silence_max, at::expire::value);
}

void wish(proxy_session_ptr self, std::int32_t call,
          std::vector<std::string> begun, std::vector<std::string> ended) {
  const auto& stream = self->state.calls.at(call);
  if (!begun.empty() || !ended.empty())
    self->send(self->state.parts->feeds, at::watch::value,
               feed_wishes{caf::actor_cast<feed_reader_actor>(self),
                           call,
                           stream.token,
                           std::move(begun),
                           std::move(ended),
                           {},
                           client_of_stream(self->state, stream)});
}

void forget(proxy_session_ptr self, std::int32_t call,
            const proxy_stream& one) {
  wish(self, call, {}, one.known.questions());
  if (one.is_in_catalog)
    self->send(self->state.parts->catalog, at::unwatch::value,
               catalog_subscription{caf::actor_cast<catalog_reader_actor>(self),
                                    call});
  self->state.parts->board->erase(&one);
}

void close(proxy_session_ptr self) {
  auto& state = self->state;
  state.parts->time->cancel(state.silence);
  state.parts->time->cancel(state.next_check);
  state.stranger_lease = nullptr;
  state.input.clear();
  for (auto& [call, one] : state.calls)
    forget(self, call, one);
  state.calls.clear();
  state.api.cancel_all();
  if (state.stream)
    state.stream->close();
  state.stream = nullptr;
  self->quit();
}

// Ends the handling of each message.
void settle(proxy_session_ptr self) {
  flush(self);
  if (!self->state.stream || charge_connection(self->state))
    return;
  if (may_warn(self))
    log::warn("agent.envoy: closed a connection: from={} error=\"unauthorized "
              "requests exceed the buffer limit of {} bytes\"",
              self->state.stream->peer_address(), stranger_bytes_shared);
  close(self);
}

void end_call(proxy_session_ptr self, std::int32_t call, grpc_code code,
              const std::string& why) {
  auto& state = self->state;
  auto found = state.calls.find(call);
  if (found == state.calls.end())
    return;
  // Pods come and go, and thousands may move at once.
  bool is_routine =
      found->second.is_in_catalog &&
      (code == grpc_code::resource_exhausted || code == grpc_code::not_found);
  if (is_routine)
    log::debug("agent.envoy: closed a stream: proxy={} reason=\"{}\"",
               found->second.client, why);
  else if (code != grpc_code::ok &&
           (!found->second.proof.empty() || may_warn(self)))
    log::warn("agent.envoy: failed to configure proxy: proxy={} error=\"{}\"",
              found->second.client, why);
  if (!is_routine && state.stream)
    count_ended_stream(code, why, state.stream->peer_address());
  forget(self, call, found->second);
  report_ended_stream(state.parts->jobs, *state.parts->board, found->second,
                      code, why);
  state.calls.erase(found);
  state.connection->finish(call, code, why);
  await_silence(self);
}

// Ends a call with the status that corresponds to a response of the HTTP API.
void end_call(proxy_session_ptr self, std::int32_t call,
              const xds::answer& refusal) {
  end_call(self, call, refusal_code(refusal), refusal.body());
}

// -- authorization ------------------------------------------------------------

bool needs_checks(proxy_session_ptr self, const proxy_stream& stream) {
  return self->state.parts->checks_tokens && !stream.proof.empty() &&
         !stream.is_in_catalog;
}

void check_token(proxy_session_ptr self, std::int32_t call,
                 proxy_stream& stream) {
  if (std::exchange(stream.is_being_checked, true))
    return;
  feed_wishes wishes{caf::actor_cast<feed_reader_actor>(self),
                     call,
                     stream.token,
                     {},
                     {},
                     stream.proof};
  self->send(self->state.parts->feeds, at::watch::value, std::move(wishes));
}

void check_later(proxy_session_ptr self) {
  auto& state = self->state;
  if (!std::exchange(state.awaits_check, true))
    state.next_check =
        state.parts->time->remind(self, proxy_check_interval, at::tick::value);
}

void on_check_due(proxy_session_ptr self) {
  self->state.awaits_check = false;
  for (auto& [call, stream] : self->state.calls)
    if (needs_checks(self, stream)) {
      check_token(self, call, stream);
      check_later(self);
    }
}

// -- what the proxy is told ---------------------------------------------------

void update_board(proxy_session_ptr self, proxy_stream& stream) {
  auto& state = self->state;
  if (!stream.is_proxy || !stream.told.has_offer())
    return; // a stranger may name any proxy
  proxy_report now{stream.client, state.stream->peer_address(),
                   stream.told.is_up_to_date(), stream.fault};
  auto add = [&](const std::string& text) {
    now.refusal += (now.refusal.empty() ? "" : "; ") + text;
  };
  for (auto what : xds::all_kinds)
    if (auto& reason = stream.told.refusal(what); !reason.empty()) {
      now.has_rejected = true;
      add(reason);
    }
  auto before = std::exchange(stream.closed, stream.told.closed());
  for (auto& name : stream.closed) {
    add(name + " is closed");
    if (!before.contains(name))
      log::error(
          "agent.envoy: blocked all traffic on a listener or route, because "
          "the proxy rejected its new access rules: proxy={} resource={}",
          stream.client, name);
  }
  now.is_anonymous = !state.parts->checks_tokens || stream.token.empty();
  if (auto opened_at = std::exchange(stream.opened_at, std::nullopt))
    state.parts->metrics.time_since("xds.server.streamStart", *opened_at);
  state.parts->board->set(&stream, std::move(now));
}

// `is_authorized`: the token has just been checked.
void send_news(proxy_session_ptr self, std::int32_t call, proxy_stream& to,
               bool is_authorized = false) {
  std::vector<std::string> responses;
  if (is_authorized || !needs_checks(self, to))
    responses = to.told.take_output();
  else if (to.told.has_output())
    check_token(self, call, to);
  if (update_charge(to, client_of_stream(self->state, to)))
    for (auto& response : responses)
      self->state.connection->send(call, response);
  update_board(self, to);
}

// While the token cannot be checked, responses wait for the next check.
void on_checked(proxy_session_ptr self, std::int32_t call, proxy_stream& stream,
                const xds::answer& verdict) {
  stream.is_being_checked = false;
  if (verdict.status() == 403)
    end_call(self, call, verdict);
  else if (verdict.status() == 200)
    send_news(self, call, stream, true);
}

// Only a proxy that is registered here, with a token that may speak for its
// service, gets anything.
void plan(proxy_session_ptr self, std::int32_t call, proxy_stream& one) {
  one.sources.clear();
  xds::mesh all(one.known, self->state.parts->agent);
  all.site.envoy_version = one.envoy_version;
  all.site.has_acls = self->state.parts->checks_tokens;
  auto made = one.is_proxy
                  ? configure_proxy(all, one.client)
                  : configure_client(all, one.told.names(xds::kind::listener));
  auto round = one.known.conclude();
  // An evicted stream is about to end, so its new queries need not start.
  if (!update_charge(one, client_of_stream(self->state, one))) {
    std::ranges::sort(round.begun);
    auto queries = std::exchange(one.known, {}).questions();
    std::ranges::set_difference(queries, round.begun,
                                std::back_inserter(round.ended));
    return wish(self, call, {}, std::move(round.ended));
  }
  wish(self, call, std::move(round.begun), std::move(round.ended));
  if (round.refusal)
    return end_call(self, call, *round.refusal);
  if (!made && made.failure().code == errc::bad_input)
    return end_call(self, call, grpc_code::invalid_argument,
                    made.failure().text);
  if (!made || !round.is_complete)
    return;
  if (made->proof.empty() && round.denial)
    return end_call(self, call, *round.denial);
  report_configured_stream(self->state.parts->jobs, one);
  one.checked_rights.clear(); // the proof may have changed
  one.proof = std::move(made->proof);
  if (needs_checks(self, one))
    check_later(self);
  set_fault(one, made->fault);
  one.sources = std::move(made->sources);
  one.offered =
      std::make_shared<const xds::resource_set>(std::move(made->resources));
  one.offered_bytes = planned_bytes(*one.offered, one.sources);
  one.told.offer(one.offered);
  send_news(self, call, one);
}

// One change can outdate thousands of large configurations. Further changes
// before the client's turn are merged.
void plan_in_turn(proxy_session_ptr self, std::int32_t call,
                  proxy_stream& stream) {
  stream.sources.clear();
  if (std::exchange(stream.awaits_turn, true))
    return;
  io::await_turn(self, client_of_stream(self->state, stream), [=] {
    auto found = self->state.calls.find(call);
    if (found == self->state.calls.end() || found->second.charge.is_evicted())
      return;
    found->second.awaits_turn = false;
    if (found->second.is_in_catalog) {
      take_catalog_plan(found->second);
      send_news(self, call, found->second);
    } else {
      plan(self, call, found->second);
    }
    settle(self);
  });
}

void apply_news(proxy_session_ptr self, proxy_stream& stream,
                const feed_news& news) {
  if (!update_endpoints(stream, news))
    return plan_in_turn(self, news.call, stream);
  // The server has sent these records under the permissions of the last check.
  send_news(self, news.call, stream,
            !stream.is_being_checked && !news.rights.empty() &&
                news.rights == stream.checked_rights);
}

void on_feed(proxy_session_ptr self, const feed_news& news) {
  auto found = self->state.calls.find(news.call);
  if (found == self->state.calls.end())
    return;
  if (news.answer && news.answer->status() == 200)
    found->second.has_valid_token = true;
  if (news.is_evicted) {
    end_call(self, news.call, grpc_code::resource_exhausted,
             client_memory_text);
  } else if (news.is_check) {
    found->second.checked_rights =
        news.answer->status() == 200 ? news.rights : "";
    on_checked(self, news.call, found->second, *news.answer);
  } else if (found->second.known.learn(news.question, news.answer)) {
    apply_news(self, found->second, news);
  }
  settle(self);
}

void on_catalog_update(proxy_session_ptr self, const catalog_update& update) {
  auto found = self->state.calls.find(update.call);
  if (found == self->state.calls.end())
    return;
  auto& stream = found->second;
  if (!update.plan && update.code == grpc_code::ok) {
    stream.is_admitted = stream.has_valid_token = true;
  } else if (!update.plan) {
    end_call(self, update.call, update.code, update.cause);
  } else if (!update.plan->is_replaced) {
    stream.update = update;
    plan_in_turn(self, update.call, stream);
  }
  settle(self);
}

// -- what the proxy says ------------------------------------------------------

void on_opened(proxy_session_ptr self, const grpc_connection::event& given) {
  auto& state = self->state;
  auto method = std::string_view(given.bytes);
  bool is_known = method.starts_with(service_path);
  method.remove_prefix(is_known ? service_path.size() : 0);
  bool is_delta = method == "DeltaAggregatedResources";
  if (!is_known || (!is_delta && method != "StreamAggregatedResources"))
    return state.connection->finish(given.call, grpc_code::unimplemented,
                                    "unknown method " + given.bytes);
  auto spoken = is_delta ? xds::dialect::delta : xds::dialect::world;
  auto& made = state.calls.try_emplace(given.call, spoken).first->second;
  made.charge = {client_memory(), memory_use::stream,
                 evictor_for(self, given.call)};
  made.opened_at = state.parts->metrics.now();
  auto token = given.metadata.find("x-consul-token");
  if (token != given.metadata.end())
    made.token = token->second;
}

// On a server, the name of another node selects a proxy in the catalog.
void subscribe_to_catalog(proxy_session_ptr self, std::int32_t call,
                          proxy_stream& stream, const std::string& node) {
  auto& parts = *self->state.parts;
  if (!parts.catalog || !stream.is_proxy || node.empty() ||
      equals_ignoring_case(node, parts.node_name))
    return;
  self->send(parts.catalog, at::watch::value,
             catalog_subscription{
                 caf::actor_cast<catalog_reader_actor>(self), call,
                 stream.token, node, stream.client, stream.envoy_version,
                 self->state.stream->peer_address(),
                 client_with_token(self->state, stream.token)});
  stream.is_in_catalog = true;
  stream.client = node + "/" + stream.client;
}

void on_request(proxy_session_ptr self, const grpc_connection::event& given) {
  auto& state = self->state;
  auto found = state.calls.find(given.call);
  if (found == state.calls.end())
    return;
  auto& from = found->second;
  auto refuse = [&](const error& why) {
    end_call(self, given.call, grpc_code::invalid_argument, why.text);
  };
  auto said = xds::read_request(from.spoken, given.bytes);
  if (!said)
    return refuse(said.failure());
  from.told.take(*said);
  if (from.proof.empty())
    from.named_bytes += named_bytes_of(*said);
  log_rejection(from, *said);
  bool is_first = !from.has_begun;
  if (is_first)
    if (auto ok = begin_stream(from, *said); !ok)
      return refuse(ok.failure());
  if (auto excess = excess_of(from); !excess.empty())
    return end_call(self, given.call, grpc_code::resource_exhausted, excess);
  if (is_first)
    subscribe_to_catalog(self, given.call, from, said->node_name);
  if ((is_first && !from.is_in_catalog) || !from.is_proxy)
    plan(self, given.call, from);
  else
    send_news(self, given.call, from);
}

// A few bytes can request a whole plan, and one read has thousands of requests.
void take_input(proxy_session_ptr self, int count) {
  auto& state = self->state;
  for (; count > 0 && !state.input.empty(); --count, state.input.pop_front()) {
    auto& event = state.input.front();
    if (state.api.take(event))
      continue;
    if (event.what == grpc_connection::event::kind::opened)
      on_opened(self, event);
    else if (event.what == grpc_connection::event::kind::message)
      on_request(self, event);
    else
      end_call(self, event.call, grpc_code::ok, "");
  }
  if (!state.input.empty())
    io::await_turn(self, state.client, [=] { take_input(self, 1); });
  settle(self);
}

void on_bytes(proxy_session_ptr self, const received_bytes& given) {
  auto& state = self->state;
  if (given.bytes->empty())
    return close(self);
  auto said = state.connection->receive(*given.bytes);
  if (!said) {
    if (may_warn(self))
      log::warn("agent.envoy: closed a connection that is not valid gRPC: "
                "from={} error=\"{}\"",
                state.stream->peer_address(), said.failure().text);
    flush(self);
    return close(self);
  }
  const bool awaits_turn = !state.input.empty();
  std::ranges::move(*said, std::back_inserter(state.input));
  if (!awaits_turn)
    take_input(self, io::is_contended() ? 0 : events_per_message);
}

void adopt(proxy_session_ptr self, const stream_handover& given) {
  auto& state = self->state;
  state.stream = std::move(*given.stream);
  state.connection = std::make_unique<grpc_connection>();
  state.api = public_calls(self, state.parts->api, *state.connection,
                           state.stream->peer_address());
  state.client = client_with_token(state, {});
  await_silence(self);
  settle(self);
}

void on_shutdown(proxy_session_ptr self) {
  if (auto& connection = self->state.connection) {
    connection->shut_down("the agent is shutting down");
    flush(self);
  }
  close(self);
}

void on_silence(proxy_session_ptr self) {
  self->state.awaits_silence = false;
  // In a burst of TLS handshakes, it is the client that waits for this agent.
  if (self->state.stream->handshake_silence() < proxy_silence_max / 2)
    return await_silence(self);
  auto& calls = self->state.calls;
  bool asks = std::any_of(calls.begin(), calls.end(),
                          [](auto& one) { return one.second.has_begun; });
  if (!asks)
    self->state.api.keeps_open() ? await_silence(self) : close(self);
}

void on_api_output(proxy_session_ptr self, const grpc_output& output) {
  self->state.api.deliver(output);
  settle(self);
}

} // namespace

proxy_session_actor::behavior_type
proxy_session(proxy_session_ptr self,
              std::shared_ptr<const proxy_session_parts> parts) {
  self->state.parts = std::move(parts);
  return {
      [=](at::adopt, const stream_handover& given) { adopt(self, given); },
      [=](at::received, const received_bytes& given) { on_bytes(self, given); },
      [=](at::written) { settle(self); },
      [=](at::closed) { close(self); },
      [=](at::report, const feed_news& news) { on_feed(self, news); },
      [=](at::report, const grpc_output& out) { on_api_output(self, out); },
      [=](at::report, const catalog_update& update) {
        on_catalog_update(self, update);
      },
      [=](at::tick) { on_check_due(self); },
      [=](at::expire) { on_silence(self); },
      [=](at::stop) { on_shutdown(self); },
  };
}

} // namespace praetor::actors
