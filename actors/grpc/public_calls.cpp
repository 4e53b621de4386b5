#include "actors/grpc/public_calls.hpp"

#include <caf/scheduled_actor.hpp>
#include <caf/send.hpp>

#include <algorithm>
#include <utility>

namespace praetor::actors {

public_calls::public_calls(caf::scheduled_actor* session, grpc_api_actor api,
                           http::grpc_connection& connection,
                           std::string address)
    : session_(session), api_(std::move(api)), connection_(&connection),
      address_(std::move(address)) {}

grpc_call public_calls::make_call(std::int32_t id) const {
  return {caf::actor_cast<grpc_client_actor>(session_), id};
}

bool public_calls::take(const http::grpc_connection::event& event) {
  using kind = http::grpc_connection::event::kind;
  if (event.what == kind::opened) {
    if (!api_ || !event.bytes.starts_with("/hashicorp.consul."))
      return false;
    auto& opened = calls_[event.call];
    // The handle is added later: a session must not hold one of itself.
    opened.request = std::make_unique<grpc_call>(
        grpc_call{{}, event.call, event.bytes, event.metadata, address_});
    for (const auto& [name, value] : event.metadata)
      opened.bytes += name.size() + value.size();
    opened.bytes += event.bytes.size();
    // A login ignores its token.
    if (auto token = event.metadata.find("x-consul-token");
        token != event.metadata.end() && !event.bytes.ends_with("/Login"))
      opened.token = token->second;
    return true;
  }
  auto found = calls_.find(event.call);
  if (found == calls_.end())
    return false;
  auto request = std::move(found->second.request);
  if (request && event.what == kind::message) {
    found->second.bytes += event.bytes.size();
    request->session = make_call(event.call).session;
    request->message = event.bytes;
    caf::anon_send(api_, at::call::value, std::move(*request));
  } else if (request || !event.is_half_close) {
    // This sends nothing if the client has canceled the call.
    connection_->finish(event.call, http::grpc_code::invalid_argument,
                        "the call must have exactly one request message");
    cancel(event.call);
  }
  return true;
}

void public_calls::deliver(const grpc_output& output) {
  auto found = calls_.find(output.call);
  if (found == calls_.end())
    return;
  if (output.is_authenticated && !found->second.token.empty())
    verified_token_ = found->second.token;
  is_authenticated_ = is_authenticated_ || output.is_authenticated;
  // The empty response is that of a logout, which succeeds for any secret.
  was_used_ = was_used_ || (output.message && !output.message->empty());
  if (connection_->waiting(output.call) > grpc_watch_unread_bytes_max) {
    connection_->finish(output.call, http::grpc_code::resource_exhausted,
                        "the client does not read the stream");
    cancel(output.call);
    return;
  }
  if (output.message)
    connection_->send(output.call, *output.message);
  if (output.code) {
    connection_->finish(output.call, *output.code, output.cause);
    calls_.erase(found);
  }
}

void public_calls::cancel(std::int32_t id) {
  calls_.erase(id);
  caf::anon_send(api_, at::unwatch::value, make_call(id));
}

void public_calls::cancel_all() {
  while (!calls_.empty())
    cancel(calls_.begin()->first);
}

bool public_calls::keeps_open() {
  return std::exchange(was_used_, false) || is_authenticated_ ||
         std::ranges::any_of(calls_,
                             [](auto& call) { return !call.second.request; });
}

std::size_t public_calls::held_bytes() const {
  std::size_t sum = 0;
  for (const auto& [id, call] : calls_)
    sum += call.bytes + call.token.size();
  return sum;
}

} // namespace praetor::actors
