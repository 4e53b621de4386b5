#include "actors/lab/front.hpp"

#include "actors/backup/snapshot_archiver.hpp"
#include "actors/base/random.hpp"
#include "actors/config/node_settings.hpp"
#include "actors/dns/dns_responder.hpp"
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

front::front(pacer& pace, sim::network& net, std::size_t number,
             agent_config config, std::function<wall_ns()> wall)
    : pace_(pace), net_(net), number_(number), config_(std::move(config)),
      wall_(std::move(wall)),
      counts_(std::make_shared<io::connection_counts>(0)) {
  dns_gate_ = sim::make_door<dns_responder_actor, dns_door>(
      net_.system(), [this](caf::mailbox_element_ptr one) {
        post([this, what = one->move_content_to_message()] {
          hand_over(caf::actor_cast<caf::strong_actor_ptr>(dns_), what);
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

void front::complete(serving_parts& with,
                     std::shared_ptr<shared_state> readers) {
  auto context = make_node_context(config_);
  context.wall_time = wall_;
  with.node_context = std::make_shared<const http::node_context>(context);
  with.cached = std::make_shared<asked_before>();
  with.chance = prng(random_seed());
  if (config_.server) {
    with.wall = wall_;
    with.snapshot_archiver = net_.system().spawn(
        snapshot_archiver,
        make_archiver_parts(with.cluster, context, config_.node_id));
    actors_.push_back(
        caf::actor_cast<caf::weak_actor_ptr>(with.snapshot_archiver));
  } else {
    cache_ = std::make_unique<response_cache>(readers);
    with.readers = cache_.get();
  }
}

void front::open(serving_parts& with, std::shared_ptr<shared_state> readers) {
  complete(with, readers);
  static_cast<serving_parts&>(services_) = with;
  services_.bounds = make_bounds(config_);
  services_.has_no_state = !config_.server;
  services_.next_ticket = [this] { return services_.chance.next() | 1; };
  dns_helpers help;
  help.cluster = with.cluster;
  help.time = with.time;
  if (!config_.server)
    help.servers = with.cluster;
  dns_ = io::spawn_on(net_.system(), nullptr, dns_responder,
                      std::make_shared<const dns::settings>(
                          make_dns_settings(config_, config_.node_name)),
                      std::move(readers), random_seed(), std::move(help));
  actors_.push_back(caf::actor_cast<caf::weak_actor_ptr>(dns_));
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
      io::spawn_on(system, nullptr, http_session,
                   static_cast<const http_services*>(&services_)));
  if (actors_.size() == actors_.capacity())
    std::erase_if(actors_, [](auto& one) { return !one.lock(); });
  actors_.emplace_back(session.get());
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

void front::close() {
  listeners_.clear();
  for (auto& one : std::exchange(actors_, {}))
    if (auto alive = one.lock())
      caf::anon_send_exit(alive, caf::exit_reason::kill);
}

} // namespace praetor::actors::lab
