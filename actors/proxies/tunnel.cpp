#include "actors/proxies/tunnel.hpp"

#include "actors/base/log_line.hpp"
#include "actors/config/node_settings.hpp"
#include "actors/net/mesh_tls.hpp"
#include "actors/net/sockets.hpp"
#include "actors/proxies/tunnel_end.hpp"

#include <algorithm>
#include <cstring>
#include <unistd.h>

namespace praetor::actors::io {

using http::xds::tunnel_listener;
using http::xds::tunnel_plan;
using http::xds::tunnel_target;

namespace {

bool have_same_tls(const tunnel_plan& a, const tunnel_plan& b) {
  return a.own.certificate == b.own.certificate && a.own.key == b.own.key &&
         a.trust.certificates == b.trust.certificates &&
         a.safeguards.incoming == b.safeguards.incoming &&
         a.safeguards.outgoing == b.safeguards.outgoing;
}

result<tls_context_ptr> make_mesh_context(const tls_identity& own,
                                          const http::xds::tls_rules& rules) {
  auto tls = make_tls_context(TLS_method(), own, {});
  if (!tls)
    return tls;
  if (auto ok = demand_certificates(**tls, own); !ok)
    return ok.failure();
  tunnel_end::prepare(**tls);
  restrict_mesh_tls(**tls, rules);
  return tls;
}

} // namespace

result<tunnel_setup_ptr> tunnel_setup::make(tunnel_plan plan,
                                            const tunnel_setup* before) {
  // Sessions belong to a context, and each change of health makes a new plan.
  if (before && have_same_tls(before->plan, plan))
    return std::make_shared<const tunnel_setup>(
        tunnel_setup{std::move(plan), before->incoming, before->outgoing});
  auto pair = http::parse_key_pair(plan.own.certificate, plan.own.key);
  if (!pair)
    return pair.failure();
  tls_identity own{*std::move(pair),
                   http::parse_certificates(plan.trust.certificates)};
  auto incoming = make_mesh_context(own, plan.safeguards.incoming);
  auto outgoing = make_mesh_context(own, plan.safeguards.outgoing);
  if (!incoming || !outgoing)
    return incoming ? outgoing.failure() : incoming.failure();
  return std::make_shared<const tunnel_setup>(tunnel_setup{
      std::move(plan), *std::move(incoming), *std::move(outgoing)});
}

// Inbound: handshake, intentions, then the connection to the service. Outbound:
// connection, handshake, then the name of the other end.
class tunnels::tunnel {
public:
  tunnel(tunnels& owner, const tunnel_listener& at)
      : owner_(owner), setup_(owner.setup_), at_(&at),
        is_inbound_(at.name.empty()) {
    uv_timer_init(owner.loop_, &timer_);
    timer_.data = this;
    owner.open_.insert(this);
  }

  void begin(int socket) {
    client_.open(owner_.loop_, socket, [this] { go_on(); });
    if (!is_inbound_)
      return dial("the upstream has no healthy instance");
    shake_hands(nullptr);
  }

  void judge_again() {
    if (is_inbound_ && !peer_.empty() && !owner_.setup_->plan.admits(peer_))
      give_up("denied by intentions: " + peer_);
  }

  void close() {
    owner_.open_.erase(this);
    client_.close();
    server_.close();
    uv_close(reinterpret_cast<uv_handle_t*>(&timer_), [](uv_handle_t* closed) {
      delete static_cast<tunnel*>(closed->data);
    });
  }

private:
  enum class phase { dialing, shaking_hands, carrying };

  tunnel_end& secure() { return is_inbound_ ? client_ : server_; }

  void give_up(const std::string& why) {
    log::warn("proxy: Connection closed: listener={} error=\"{}\"",
              is_inbound_ ? "public" : at_->name, why);
    close();
  }

  void fail_step(const std::string& why) {
    if (is_inbound_ && phase_ == phase::shaking_hands) {
      // Checks of the port end here every few seconds.
      log::debug("proxy: TLS handshake failed: error=\"{}\"", why);
      return close();
    }
    dial(host_and_port(tried_.back()->address, tried_.back()->port) + ": " +
         why);
  }

  void enter(phase next, std::uint64_t time_ms) {
    phase_ = next;
    uv_timer_start(
        &timer_,
        [](uv_timer_t* due) {
          static_cast<tunnel*>(due->data)->fail_step("i/o timeout");
        },
        time_ms, 0);
  }

  // By weight, among those that were not tried.
  const tunnel_target* draw_target() {
    constexpr std::uint64_t steps = 1 << 30;
    const tunnel_target* drawn = nullptr;
    double sum = 0;
    for (auto& one : at_->targets) {
      if (std::ranges::count(tried_, &one) > 0)
        continue;
      sum += one.weight;
      if (sum * static_cast<double>(owner_.chance_.below(steps)) <
          one.weight * steps)
        drawn = &one;
    }
    return drawn;
  }

  void dial(const std::string& why_not) {
    server_.close();
    auto* to = tried_.size() < tunnel_attempts_max ? draw_target() : nullptr;
    sockaddr_storage where{};
    socklen_t size = 0;
    if (!to || !to_socket_address(to->address, to->port, where, size))
      return give_up(why_not);
    tried_.push_back(to);
    int socket = ::socket(where.ss_family,
                          SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    if (socket < 0)
      return give_up(std::strerror(errno));
    server_.open(owner_.loop_, socket, [this] { go_on(); });
    enter(phase::dialing, at_->connect_ms);
    if (::connect(socket, reinterpret_cast<sockaddr*>(&where), size) != 0 &&
        errno != EINPROGRESS)
      return fail_step(std::strerror(errno));
    client_.wait_for(0);
    server_.wait_for(UV_WRITABLE);
  }

  void shake_hands(const tunnel_target* with) {
    auto& tls = with ? *setup_->outgoing : *setup_->incoming;
    if (!secure().secure(tls, with ? with->sni.c_str() : nullptr))
      return give_up("failed to set up TLS: out of memory");
    enter(phase::shaking_hands, setup_->plan.handshake_ms);
    go_on();
  }

  void on_proven(std::string uri) {
    peer_ = std::move(uri);
    if (is_inbound_ && !owner_.setup_->plan.admits(peer_))
      return give_up("denied by intentions: " + peer_);
    if (is_inbound_)
      return dial("the service has no address");
    if (!model::equal_folded(peer_, tried_.back()->uri))
      return fail_step("the upstream's certificate is for " + peer_ + ", not " +
                       tried_.back()->uri);
    begin_carrying();
  }

  // A long connection keeps no old plan alive.
  void begin_carrying() {
    uv_timer_stop(&timer_);
    phase_ = phase::carrying;
    tried_ = {};
    at_ = nullptr;
    setup_ = nullptr;
    go_on();
  }

  void go_on() {
    if (phase_ == phase::carrying) {
      if (!tunnel_end::carry(client_, server_))
        close();
    } else if (phase_ == phase::shaking_hands) {
      auto is_done = secure().shake_hands();
      if (!is_done)
        fail_step(is_done.failure().text);
      else if (*is_done)
        on_proven(secure().peer_uri());
    } else if (int why = server_.socket_error()) {
      fail_step(std::strerror(why));
    } else if (is_inbound_) {
      begin_carrying();
    } else {
      shake_hands(tried_.back());
    }
  }

  tunnels& owner_;
  tunnel_setup_ptr setup_;
  const tunnel_listener* at_; // in `setup_`
  bool is_inbound_;
  phase phase_ = phase::dialing;
  std::vector<const tunnel_target*> tried_;
  std::string peer_; // the name that the other proxy has proven
  tunnel_end client_;
  tunnel_end server_;
  uv_timer_t timer_{};
};

void tunnels::use(tunnel_setup_ptr next) {
  setup_ = std::move(next);
  for (auto at = open_.begin(); at != open_.end();)
    (*at++)->judge_again();
}

void tunnels::open(int socket, const std::string& address, int port) {
  if (setup_ && open_.size() < tunnels_max)
    for (auto& one : setup_->plan.listeners)
      if (one.port == port && one.address == address)
        return (new tunnel(*this, one))->begin(socket);
  ::close(socket);
}

void tunnels::close_all() {
  setup_ = nullptr;
  while (!open_.empty())
    (*open_.begin())->close();
}

} // namespace praetor::actors::io
