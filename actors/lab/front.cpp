#include "actors/lab/front.hpp"

#include "actors/net/dns_sockets.hpp"
#include "actors/sim/faults/interceptor.hpp"

#include <caf/send.hpp>

namespace praetor::actors::lab {
namespace {

// The sockets of DNS read on while their responder has no backlog.
class dns_door final : public sim::door, public io::metered {
public:
  using door::door;
  std::size_t waiting() override { return 0; }
};

void hand_over(const caf::strong_actor_ptr& to, const caf::message& what) {
  to->enqueue(nullptr, caf::make_message_id(), what, nullptr);
}

} // namespace

front::front(pacer& pace, sim::world& cluster, std::size_t number,
             agent_config config)
    : pace_(pace), cluster_(cluster), net_(cluster.net()), number_(number),
      config_(std::move(config)),
      counts_(std::make_shared<io::connection_counts>(0)) {
  dns_gate_ = sim::make_door<dns_responder_actor, dns_door>(
      net_.system(), [this](caf::mailbox_element_ptr one) {
        post([this, what = one->move_content_to_message()] {
          hand_over(caf::actor_cast<caf::strong_actor_ptr>(
                        cluster_.member_at(number_)->dns()),
                    what);
        });
      });
}

status front::bind() {
  auto socket = io::bind_udp(config_.addresses.advertise, config_.ports.dns);
  if (!socket)
    return socket.failure();
  io::serve_dns_udp(pace_.loop(), *socket, dns_gate_);
  return {};
}

void front::post(sim::timeline::work what) {
  net_.at_server(number_, pace_.arrival(), std::move(what));
}

void front::open() {
  failure_.clear();
  listen(config_.ports.http, [this](int socket, std::string peer) {
    begin_session(socket, std::move(peer));
  });
  listen(config_.ports.dns, [this](int socket, std::string) {
    io::serve_dns_tcp(pace_.loop(), socket, dns_gate_);
  });
}

void front::listen(int port, io::listener::accepted on_socket) {
  auto made = io::listener::tcp(config_.addresses.advertise, port,
                                std::move(on_socket));
  if (!made) {
    failure_ = made.failure().text;
    return;
  }
  listeners_.emplace_back(*std::move(made))->start_here(pace_.loop());
}

void front::begin_session(int socket, std::string peer) {
  auto& system = net_.system();
  auto session = caf::actor_cast<caf::strong_actor_ptr>(
      cluster_.member_at(number_)->open_session());
  auto own = std::make_shared<io::byte_stream*>();
  auto gate = sim::make_door<http_session_actor>(
      system, [this, session, own](caf::mailbox_element_ptr one) {
        // The rest waits in the kernel; the session reads on when it runs.
        if (net_.at(number_).is_paused)
          (*own)->set_reading(false);
        post([session, what = one->move_content_to_message()] {
          hand_over(session, what);
        });
      });
  counts_->add(peer);
  auto stream = std::make_shared<std::unique_ptr<io::byte_stream>>(
      io::make_stream(pace_.loop(), socket, std::move(peer), counts_, gate));
  *own = stream->get();
  hand_over(session,
            caf::make_message(at::adopt::value, stream_handover{stream}));
}

} // namespace praetor::actors::lab
