#pragma once

#include "actors/messages/remote_interfaces.hpp"

#include <caf/typed_response_promise.hpp>

namespace praetor::actors {

/// Returns the response to a forwarded DNS query, or an empty packet if the
/// query is dropped.
class packet_promise final : public dns_reply_port {
public:
  explicit packet_promise(caf::typed_response_promise<remote_packet> promise)
      : promise_(std::move(promise)) {}
  ~packet_promise() override {
    if (promise_.pending())
      promise_.deliver(remote_packet{});
  }
  void send(std::string bytes) override {
    if (promise_.pending())
      promise_.deliver(remote_packet{std::move(bytes)});
  }

private:
  caf::typed_response_promise<remote_packet> promise_;
};

} // namespace praetor::actors
