#pragma once

#include "actors/serving/rpc/monotonic_reads.hpp"
#include "actors/serving/rpc/read_terms.hpp"
#include "actors/transport/state_index.hpp"

#include <caf/typed_response_promise.hpp>

namespace praetor::actors {

/// Returns the response to a forwarded DNS query, or an empty packet if the
/// query is dropped.
class packet_promise final : public dns_reply_port {
public:
  /// With a `source`, the response has its state index.
  packet_promise(caf::typed_response_promise<remote_packet> promise,
                 const shared_state* source)
      : promise_(std::move(promise)), source_(source) {}
  ~packet_promise() override { deliver({}); }

  /// The response then has the grant of this token.
  void add_grant(const serving_parts& with, std::string token) {
    with_ = &with;
    token_ = std::move(token);
  }

  void send(std::string bytes) override {
    remote_packet reply{std::move(bytes)};
    if (with_ && !reply.bytes.empty())
      if (auto grant = grant_for(*with_, token_, 200))
        set_grant(reply, *grant);
    if (source_ && !reply.bytes.empty())
      set_state_index(reply, served_index(*source_));
    deliver(std::move(reply));
  }
  void deliver(remote_packet reply) {
    if (promise_.pending())
      promise_.deliver(std::move(reply));
  }

private:
  caf::typed_response_promise<remote_packet> promise_;
  const shared_state* source_;
  const serving_parts* with_ = nullptr;
  std::string token_;
};

} // namespace praetor::actors
