#include "actors/proxies/session.hpp"

#include "actors/base/log_line.hpp"

#include <algorithm>

namespace praetor::actors {
namespace {

using http::grpc_code;
using http::grpc_connection;
namespace xds = http::xds;

constexpr std::string_view service_path =
    "/envoy.service.discovery.v3.AggregatedDiscoveryService/";

void flush(proxy_session_ptr self) {
  auto& state = self->state;
  auto bytes = state.connection->take_output();
  if (bytes.empty() || !state.stream)
    return;
  std::vector<http::connection::piece> one(1);
  one[0].head = std::move(bytes);
  state.stream->write(std::move(one));
}

void wish(proxy_session_ptr self, std::int32_t call,
          std::vector<std::string> begun, std::vector<std::string> ended) {
  if (!begun.empty() || !ended.empty())
    self->send(self->state.parts->feeds, at::watch::value,
               feed_wishes{caf::actor_cast<feed_reader_actor>(self), call,
                           self->state.calls.at(call).token, std::move(begun),
                           std::move(ended)});
}

void forget(proxy_session_ptr self, std::int32_t call,
            const proxy_stream& one) {
  wish(self, call, {}, one.known.questions());
  self->state.parts->board->erase(&one);
}

void close(proxy_session_ptr self) {
  auto& state = self->state;
  state.parts->time->cancel(state.silence);
  for (auto& [call, one] : state.calls)
    forget(self, call, one);
  state.calls.clear();
  if (state.stream)
    state.stream->close();
  state.stream = nullptr;
  self->quit();
}

void end_call(proxy_session_ptr self, std::int32_t call, grpc_code code,
              const std::string& why) {
  auto& state = self->state;
  auto found = state.calls.find(call);
  if (found == state.calls.end())
    return;
  if (code != grpc_code::ok)
    log::warn("agent.envoy: Proxy is not configured: proxy={} error=\"{}\"",
              found->second.client, why);
  forget(self, call, found->second);
  state.calls.erase(found);
  state.connection->finish(call, code, why);
}

// -- what the proxy is told ---------------------------------------------------

void send_news(proxy_session_ptr self, std::int32_t call, proxy_stream& to) {
  auto& state = self->state;
  for (auto& one : to.told.take_output())
    state.connection->send(call, one);
  if (!to.is_proxy || !to.told.has_offer())
    return; // a stranger may name any proxy
  proxy_report now{to.client, state.stream->peer_address(),
                   to.told.is_up_to_date(), to.fault};
  for (auto what : xds::all_kinds)
    if (now.refusal.empty())
      now.refusal = to.told.refusal(what);
  state.parts->board->set(&to, std::move(now));
}

// Only a proxy that is registered here, with a token that may speak for its
// service, gets anything.
void plan(proxy_session_ptr self, std::int32_t call, proxy_stream& one) {
  xds::mesh all(one.known, self->state.parts->agent);
  auto made = one.is_proxy
                  ? configure_proxy(all, one.client)
                  : configure_client(all, one.told.names(xds::kind::listener));
  auto round = one.known.conclude();
  wish(self, call, std::move(round.begun), std::move(round.ended));
  if (auto& no = round.refusal)
    return end_call(self, call,
                    no->status() == 403 ? grpc_code::permission_denied
                                        : grpc_code::not_found,
                    no->body());
  if (!made && made.failure().code == errc::bad_input)
    return end_call(self, call, grpc_code::invalid_argument,
                    made.failure().text);
  if (!made || !round.is_complete)
    return;
  if (std::exchange(one.fault, made->fault) != made->fault &&
      !one.fault.empty())
    log::error("agent.envoy: A setting is left out: proxy={} error=\"{}\"",
               one.client, one.fault);
  one.told.offer(
      std::make_shared<const xds::resource_set>(std::move(made->resources)));
  send_news(self, call, one);
}

void on_feed(proxy_session_ptr self, const feed_news& news) {
  auto found = self->state.calls.find(news.call);
  if (found == self->state.calls.end())
    return;
  found->second.known.learn(news.question, news.answer);
  plan(self, news.call, found->second);
  flush(self);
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
  auto token = given.metadata.find("x-consul-token");
  if (token != given.metadata.end())
    made.token = token->second;
}

void report(const proxy_stream& from, const xds::request& said) {
  if (said.refusal)
    log::error("agent.envoy: Proxy refused its configuration: proxy={} "
               "type={} error=\"{}\"",
               from.client, said.type, *said.refusal);
}

// Proxies ask for everything that concerns them. Who names listeners at once
// wants to call services.
status begin(proxy_session_ptr self, proxy_stream& from,
             const xds::request& said) {
  auto& parts = *self->state.parts;
  from.is_proxy = from.told.names(xds::kind::listener).empty();
  if (from.is_proxy && said.node.empty())
    return bad_input(
        "the first request must have the id of the proxy: node.id");
  from.has_begun = true;
  from.client = said.node;
  parts.time->cancel(self->state.silence);
  log::debug("agent.envoy: Proxy is connected: proxy={}", from.client);
  return {};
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
  report(from, *said);
  bool is_first = !from.has_begun;
  if (is_first)
    if (auto ok = begin(self, from, *said); !ok)
      return refuse(ok.failure());
  if (is_first || !from.is_proxy)
    plan(self, given.call, from);
  else
    send_news(self, given.call, from);
}

void on_bytes(proxy_session_ptr self, const received_bytes& given) {
  auto& state = self->state;
  if (given.bytes->empty())
    return close(self);
  auto said = state.connection->receive(*given.bytes);
  if (!said) {
    log::warn("agent.envoy: Not gRPC: from={} error=\"{}\"",
              state.stream->peer_address(), said.failure().text);
    flush(self);
    return close(self);
  }
  for (auto& one : *said) {
    if (one.what == grpc_connection::event::kind::opened)
      on_opened(self, one);
    else if (one.what == grpc_connection::event::kind::message)
      on_request(self, one);
    else
      end_call(self, one.call, grpc_code::ok, "");
  }
  flush(self);
}

void adopt(proxy_session_ptr self, const stream_handover& given) {
  auto& state = self->state;
  state.stream = std::move(*given.stream);
  state.connection = std::make_unique<grpc_connection>();
  state.silence =
      state.parts->time->remind(self, proxy_silence_max, at::expire::value);
  state.stream->set_reading(true);
  flush(self);
}

void on_silence(proxy_session_ptr self) {
  auto& calls = self->state.calls;
  bool asks = std::any_of(calls.begin(), calls.end(),
                          [](auto& one) { return one.second.has_begun; });
  if (!asks)
    close(self);
}

} // namespace

proxy_session_actor::behavior_type
proxy_session(proxy_session_ptr self,
              std::shared_ptr<const proxy_session_parts> parts) {
  self->state.parts = std::move(parts);
  return {
      [=](at::adopt, const stream_handover& given) { adopt(self, given); },
      [=](at::received, const received_bytes& given) { on_bytes(self, given); },
      [=](at::written) { flush(self); },
      [=](at::closed) { close(self); },
      [=](at::report, const feed_news& news) { on_feed(self, news); },
      [=](at::expire) { on_silence(self); },
      [=](at::stop) { close(self); },
  };
}

} // namespace praetor::actors
