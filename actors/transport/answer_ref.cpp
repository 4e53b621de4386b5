#include "actors/transport/answer_ref.hpp"

#include "actors/transport/body_parts.hpp"
#include "actors/transport/link_connection.hpp"
#include "actors/transport/reply_parts.hpp"

#include <caf/actor_system.hpp>
#include <caf/make_actor.hpp>

namespace praetor::actors::io {
namespace {

/// With this much unwritten output, the results of small reads are queued by
/// reference too. One change may end thousands of blocking queries.
constexpr std::size_t congested_bytes = 1U << 20;

class answer_ref final : public caf::monitorable_actor {
public:
  answer_ref(caf::actor_config& config, std::shared_ptr<link_core> core,
             const std::shared_ptr<connection>& to, std::shared_ptr<outbox> box)
      : monitorable_actor(config), core_(std::move(core)), loop_(to->home().on),
        to_(to), gauge_(to->gauge()), box_(std::move(box)) {}
  const char* name() const override { return "answer_ref"; }

  bool queues(const remote_reply& head, std::size_t body_bytes) const {
    return body_bytes > small_body_bytes_max ||
           (head.is_read && *gauge_ >= congested_bytes);
  }

  void enqueue(caf::mailbox_element_ptr what, caf::execution_unit*) override {
    if (!what->mid.is_response())
      return; // only answers go back to the peer that connected
    const auto id = what->mid.request_id().integer_value();
    const auto& content = what->content();
    outgoing reply;
    if (content.match_elements<remote_reply>() &&
        content.get_as<remote_reply>(0).queued_body) {
      reply.id = id;
      reply.unencoded =
          std::make_unique<remote_reply>(content.get_as<remote_reply>(0));
    } else if (loop_.on_thread() && box_->empty()) {
      if (auto to = to_.lock(); to && to->is_up())
        to->respond(id, content);
      return;
    } else {
      append_answer(core_->system, reply.frame, id, content);
    }
    const auto size = reply.frame.size();
    *gauge_ += size;
    if (!box_->put(reply, false, [this] {
          loop_.post([to = to_, box = box_] { flush(to, *box); });
        }))
      *gauge_ -= size;
  }

private:
  static void flush(const std::weak_ptr<connection>& to, outbox& box) {
    auto socket = to.lock();
    for (auto& reply : box.take()) {
      if (!socket || !socket->is_up())
        return;
      if (reply.unencoded)
        socket->queue_reply(reply.id, std::move(*reply.unencoded));
      else
        socket->send(std::move(reply));
    }
  }

  std::shared_ptr<link_core> core_;
  loop& loop_;
  std::weak_ptr<connection> to_;
  byte_gauge gauge_;
  std::shared_ptr<outbox> box_;
};

} // namespace

caf::strong_actor_ptr make_answer_ref(std::shared_ptr<link_core> core,
                                      const std::shared_ptr<connection>& to,
                                      std::shared_ptr<outbox> box) {
  auto& system = core->system;
  caf::actor_config config;
  return caf::make_actor<answer_ref, caf::strong_actor_ptr>(
      system.next_actor_id(), system.node(), &system, config, std::move(core),
      to, std::move(box));
}

bool queues_body(const caf::strong_actor_ptr& requester,
                 const remote_reply& head, std::size_t body_bytes) {
  if (body_bytes < queued_body_bytes_min || !requester)
    return false;
  const auto* peer = dynamic_cast<const answer_ref*>(requester->get());
  return peer != nullptr && peer->queues(head, body_bytes);
}

} // namespace praetor::actors::io
