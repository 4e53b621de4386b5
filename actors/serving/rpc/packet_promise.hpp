#pragma once

#include "actors/serving/rpc/monotonic_reads.hpp"
#include "actors/transport/envelope_codec.hpp"

#include <caf/typed_response_promise.hpp>

namespace praetor::actors {

/// Returns the response to a forwarded DNS query, or an empty packet if the
/// query is dropped.
class packet_promise final : public dns_reply_port {
public:
  packet_promise(caf::typed_response_promise<remote_packet> promise,
                 const serving_parts& with, request_terms terms,
                 std::string token)
      : promise_(std::move(promise)), with_(with), terms_(std::move(terms)),
        token_(std::move(token)),
        read_from_(with.readers->newest().shared()->applied) {}
  ~packet_promise() override { deliver({}); }

  void send(std::string bytes) override {
    remote_packet reply{std::move(bytes)};
    if (terms_.min_index && !reply.bytes.empty()) {
      reply.facts = facts();
      seal(reply);
    }
    deliver(std::move(reply));
  }

  void deliver(remote_packet reply) {
    if (promise_.pending())
      promise_.deliver(std::move(reply));
  }

private:
  reply_facts facts() const {
    const auto& source = with_.readers->source();
    const auto state = with_.readers->newest();
    reply_facts known{served_index(source)};
    if (!terms_.server)
      return known;
    known.grant = grant_for(with_, token_, 200);
    known.read_from = read_from_;
    known.ahead = state->ahead;
    if (terms_.service.empty())
      return known;
    known.changed_at =
        source.raft.relayed_index() > 0 // the leader has responded
            ? known.state_index.value_or(0)
            : log_index_of(*state, std::max(state->catalog.service_changed(
                                                terms_.service, true),
                                            state->restored));
    return known;
  }

  caf::typed_response_promise<remote_packet> promise_;
  const serving_parts& with_;
  request_terms terms_;
  std::string token_;
  modify_index read_from_;
};

} // namespace praetor::actors
