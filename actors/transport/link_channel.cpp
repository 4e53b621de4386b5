#include "actors/transport/link_channel.hpp"

#include "actors/base/log_line.hpp"
#include "actors/messages/remote.hpp"
#include "actors/transport/queue_reserve.hpp"
#include "protocol/base/errors.hpp"
#include "protocol/health/wording.hpp"

#include <caf/actor_system.hpp>
#include <caf/make_actor.hpp>

#include <netdb.h>

namespace praetor::actors::io {
namespace {

class remote_ref final : public caf::monitorable_actor {
public:
  remote_ref(caf::actor_config& config, std::shared_ptr<channel> to,
             caf::atom_value target)
      : monitorable_actor(config), to_(std::move(to)), target_(target) {}
  const char* name() const override { return "remote_ref"; }
  void enqueue(caf::mailbox_element_ptr what,
               caf::execution_unit* unit) override {
    to_->submit(target_, *what, unit);
  }

private:
  std::shared_ptr<channel> to_;
  caf::atom_value target_;
};

asked requester_of(caf::mailbox_element& message) {
  asked requester{message.sender, message.mid};
  if (const auto& values = message.content();
      values.size() == 2 && values.match_element<remote_request>(1))
    requester.client = claimed_client(values.get_as<remote_request>(1));
  return requester;
}

} // namespace

caf::strong_actor_ptr make_remote_ref(caf::actor_system& system,
                                      std::shared_ptr<channel> to,
                                      caf::atom_value target) {
  caf::actor_config config;
  return caf::make_actor<remote_ref, caf::strong_actor_ptr>(
      system.next_actor_id(), system.node(), &system, config, std::move(to),
      target);
}

channel::channel(std::shared_ptr<link_core> core, std::string address,
                 priority by)
    : core_(std::move(core)), address_(std::move(address)),
      behind_gateway_(gossip::parse_gateway_address(address_)), by_(by),
      gauge_(std::make_shared<std::atomic<std::size_t>>(0)) {}

// -- sending ------------------------------------------------------------------

void channel::refuse(const asked& by, caf::sec code, std::string why,
                     caf::execution_unit* unit) {
  if (!by.mid.is_request()) {
    ++core_->counts.dropped;
    return;
  }
  ++core_->counts.refused;
  by.fail(code, std::move(why), unit);
}

void channel::submit(caf::atom_value target, caf::mailbox_element& what,
                     caf::execution_unit* unit) {
  asked by{what.sender, what.mid};
  if (what.mid.is_response() || !what.stages.empty())
    return refuse(by, caf::sec::runtime_error,
                  "this kind of message cannot be sent to another agent", unit);
  const auto limit = core_->queue_max(by_);
  if (auto waiting = gauge_->load();
      waiting >= limit &&
      (waiting >= 2 * limit || !renews_session(what.content()))) {
    auto detail = std::to_string(waiting) + " bytes are pending for " +
                  address_ + "; the limit is " + std::to_string(limit);
    return refuse(by, caf::sec::runtime_error, queue_full(detail).text, unit);
  }
  bool is_request = what.mid.is_request();
  frame_header header{is_request ? frame_kind::request : frame_kind::message,
                      is_request ? ++next_id_ : 0,
                      static_cast<std::uint64_t>(target)};
  if (core_->on.on_thread() && now_ == phase::up && box_.empty()) {
    submit_here(header, what);
    return;
  }
  outgoing one{{}, header.id, requester_of(what)};
  if (auto ok = append_frame(core_->system, one.frame, header, what.content());
      !ok)
    return refuse(one.by, caf::sec::runtime_error, ok.failure().text, unit);
  auto size = one.frame.size();
  *gauge_ += size;
  bool may_try = link_clock().count() >= try_after_;
  auto self = shared_from_this();
  if (box_.put(one, may_try,
               [&] { core_->on.post([self] { self->dial_soon(); }); }))
    return;
  *gauge_ -= size;
  refuse(one.by, caf::sec::cannot_connect_to_node,
         "no connection to " + address_, unit);
}

// On the loop's thread, serializes straight into the connection's output.
bool channel::submit_here(const frame_header& header,
                          caf::mailbox_element& what) {
  auto by = requester_of(what);
  auto& out = socket_->tail();
  auto before = out.size();
  if (auto ok = append_frame(core_->system, out, header, what.content()); !ok) {
    refuse(by, caf::sec::runtime_error, ok.failure().text, &core_->on);
    return false;
  }
  auto size = out.size() - before;
  *gauge_ += size;
  return socket_->appended(size, header.id, std::move(by));
}

// Sends what was put into the box, and connects first if necessary.
void channel::dial_soon() {
  if (now_ == phase::up)
    flush();
  else if (now_ == phase::resting && core_->is_started())
    dial();
  if (auto old = replaced_.lock();
      old && old->is_up() && now_ == phase::dialling)
    for (auto& frame : box_.take())
      old->send(std::move(frame));
}

void channel::flush() {
  PRAETOR_ASSERT(now_ == phase::up);
  for (auto& one : box_.take())
    socket_->send(std::move(one));
}

void channel::fail_all(std::vector<outgoing> those, const std::string& why) {
  for (auto& one : those) {
    *gauge_ -= one.frame.size();
    refuse(one.by, caf::sec::cannot_connect_to_node,
           "no connection to " + address_ + ": " + why, &core_->on);
  }
}

bool channel::is_idle() const {
  return box_.empty() && *gauge_ == 0 && (!socket_ || socket_->pending() == 0);
}

// -- dialling -----------------------------------------------------------------

// Allocated apart from the channel: libuv uses it until the handle is closed.
struct channel::alarm {
  uv_timer_t timer{};
  channel* owner = nullptr;
};

void channel::set_alarm(span after) {
  if (!alarm_) {
    alarm_ = new alarm;
    alarm_->owner = this;
    alarm_->timer.data = alarm_;
    uv_timer_init(core_->on.raw(), &alarm_->timer);
  }
  uv_update_time(core_->on.raw());
  auto wait = std::chrono::ceil<std::chrono::milliseconds>(after).count();
  uv_timer_start(
      &alarm_->timer,
      [](uv_timer_t* timer) {
        auto self = static_cast<alarm*>(timer->data)->owner->shared_from_this();
        self->on_alarm();
        self->core_->on.drain();
      },
      static_cast<std::uint64_t>(wait), 0);
}

void channel::on_alarm() {
  if (now_ == phase::resting)
    return dial();
  if (now_ != phase::dialling)
    return;
  auto socket = socket_;
  waited_ += attempt_max();
  std::string why = "timed out after " +
                    std::to_string(waited_ / std::chrono::milliseconds(1)) +
                    " ms";
  if (waited_ < dial_time_max()) {
    if (waited_ >= message_wait_max())
      fail_all(box_.take(), why);
    set_alarm(attempt_max());
    return;
  }
  if (socket)
    socket->close(why);
  else
    on_lost(why); // the host is still being looked up
}

span channel::attempt_max() const {
  auto& limits = core_->settings.limits;
  return behind_gateway_ ? limits.gateway_attempt_max : limits.attempt_max;
}

span channel::round_trip() const {
  return socket_ ? socket_->round_trip() : span{};
}

span channel::dial_time_max() const {
  const auto& limits = core_->settings.limits;
  const auto stall = stall_round_trips * round_trip();
  // A gateway accepts connections even if it cannot reach the server.
  if (behind_gateway_)
    return limits.gateway_attempt_max + stall;
  // TCP repeats its SYN after a second. Its later pauses are longer, and would
  // delay the recovery from a partition.
  if (socket_ && !socket_->has_connected())
    return lookup_time_ + (2 * limits.attempt_max);
  // Starting over would waste the peer's work.
  return lookup_time_ + limits.connected_attempt_max + stall;
}

// The other servers of a distant datacenter would be no faster.
span channel::message_wait_max() const {
  constexpr int handshake_round_trips = 6; // TCP, TLS, the hello and a loss
  return std::max(attempt_max() + (handshake_round_trips * round_trip()),
                  by_ == priority::control
                      ? core_->settings.limits.control_wait_min
                      : span{});
}

// Tries each gateway once per round, beginning with the one that worked last.
void channel::choose_gateway() {
  gateway_.clear();
  auto route = core_->gateways.find(behind_gateway_->datacenter);
  if (route == core_->gateways.end() || route->second.empty())
    return;
  auto untried = route->second;
  std::erase_if(untried, [&](auto& gateway) {
    return tried_gateways_.contains(gateway);
  });
  if (untried.empty()) {
    tried_gateways_.clear();
    untried = route->second;
  }
  // A round is one attempt, so that all addresses of a host name get a turn.
  if (tried_gateways_.empty())
    ++attempts_;
  auto working =
      std::ranges::find(untried, core_->working_gateways[route->first]);
  gateway_ = working == untried.end() ? untried.front() : *working;
  tried_gateways_.insert(gateway_);
}

void channel::dial() {
  if (now_ != phase::resting)
    return;
  now_ = phase::dialling;
  waited_ = {};
  lookup_time_ = {};
  if (behind_gateway_)
    choose_gateway();
  else
    ++attempts_;
  auto& limits = core_->settings.limits;
  try_after_ = (link_clock() + limits.retry_min).count();
  box_.open();
  set_alarm(attempt_max());
  if (behind_gateway_ && gateway_.empty())
    return on_lost("no route through mesh gateways is known");
  auto target = behind_gateway_ ? gateway_ : address_;
  if (target.starts_with(anonymous_prefix))
    target.erase(0, std::string_view(anonymous_prefix).size());
  auto parts = health::split_host_port(target);
  if (!parts)
    return on_lost(parts.failure().text);
  auto port = std::atoi(parts->port.c_str());
  if (port < 0 || port > 65'535) // another node's words: "n1.example:-1"
    return on_lost("invalid port " + parts->port);
  sockaddr_storage where{};
  socklen_t size = 0;
  if (to_socket_address(parts->host, port, where, size))
    connect(reinterpret_cast<const sockaddr*>(&where));
  else
    look_up(parts->host, port);
}

void channel::look_up(const std::string& host, int port) {
  lookup_ = praetor::io::look_up(
      core_->on.raw(), host, port,
      [weak = weak_from_this()](const praetor::io::lookup_result& found) {
        auto self = weak.lock();
        if (!self || self->now_ != phase::dialling)
          return;
        self->on_addresses(found);
        self->core_->on.drain();
      });
}

// Each attempt takes the next of several addresses, in the resolver's order.
void channel::on_addresses(const praetor::io::lookup_result& found) {
  if (found.addresses.empty())
    return on_lost(found.failure);
  lookup_time_ = waited_;
  auto index = (attempts_ - 1) % found.addresses.size();
  connect(reinterpret_cast<const sockaddr*>(&found.addresses[index]));
}

void channel::connect(const sockaddr* where) {
  socket_ = std::make_shared<connection>(*core_, by_, address_);
  host_ = address_text(where);
  socket_->share_gauge(gauge_);
  core_->connections.insert(socket_);
  // A copy, because an immediate failure resets `socket_`.
  auto socket = socket_;
  socket->dial(where, weak_from_this(), prefers_tls_);
}

void channel::on_up() {
  PRAETOR_ASSERT(now_ == phase::dialling);
  now_ = phase::up;
  replaced_.reset();
  back_off_ = {};
  core_->told.erase(address_);
  core_->failures.erase(address_);
  if (behind_gateway_) {
    core_->working_gateways[behind_gateway_->datacenter] = gateway_;
    tried_gateways_ = {gateway_}; // another one is next if this one is lost
  }
  logged_failures_.clear();
  uv_timer_stop(&alarm_->timer);
  log::write(by_ == priority::control ? log::level::info : log::level::debug,
             "agent.link: Connected: address={} lane={}", address_,
             by_ == priority::control ? "control" : "bulk");
  flush();
}

void channel::on_retired() {
  PRAETOR_ASSERT(now_ == phase::up);
  now_ = phase::resting;
  // A pause for the handshake would look like an unresponsive server.
  if (socket_->is_verified_server())
    replaced_ = socket_;
  socket_ = nullptr;
  prefers_tls_ = true;
  dial();
}

bool channel::is_tls_optional() const {
  const auto& tls = core_->settings.tls;
  return tls && tls->can_dial() && !tls->dials();
}

void channel::on_lost(const std::string& why, error_cause cause) {
  if (now_ == phase::ended)
    return;
  bool was_up = now_ == phase::up;
  const bool has_failed_handshake =
      !was_up && socket_ && socket_->has_connected();
  // While TLS is rolled out, a server may require it or lack a certificate.
  if (has_failed_handshake && is_tls_optional())
    prefers_tls_ = !prefers_tls_;
  // A single rejection looks like a crash during the handshake.
  const bool is_rejected = socket_ && socket_->was_rejected();
  const bool is_refusal =
      std::exchange(was_rejected_, is_rejected) && is_rejected;
  rest(has_failed_handshake);
  now_ = phase::resting;
  lookup_.cancel();
  socket_ = nullptr;
  replaced_.reset();
  core_->failures.set(address_,
                      fail(is_refusal ? errc::denied : errc::io, why, cause));
  fail_all(box_.shut(), why);
  tell_failure(was_up ? "connection lost" : "failed to connect", why);
}

void channel::rest(bool has_failed_handshake) {
  const auto& limits = core_->settings.limits;
  const bool spares_peer =
      has_failed_handshake && limits.busy_retry_max > span{};
  back_off_ =
      spares_peer && waited_ > span{}
          ? std::min(std::max(back_off_ * 2, limits.retry_max),
                     limits.busy_retry_max)
          : std::clamp(back_off_ * 2, limits.retry_min, limits.retry_max);
  // Half of the pause is random, so that a server that comes back does not get
  // all connections at the same moment.
  auto half = std::max<span::rep>(1, back_off_.count() / 2);
  const span pause{half + static_cast<span::rep>(core_->chance.below(
                              static_cast<std::uint64_t>(half)))};
  // Unlike a refused connect, a handshake costs the peer CPU time, so new
  // messages do not shorten this pause.
  if (spares_peer)
    try_after_ = (link_clock() + pause).count();
  set_alarm(pause);
}

// Logs a new failure once as a warning, not for each attempt or lane.
void channel::tell_failure(const char* event, const std::string& why) {
  bool is_new = behind_gateway_ || is_tls_optional()
                    ? logged_failures_.insert(gateway_ + why).second
                    : std::exchange(core_->told[address_], why) != why;
  // Anonymous channels are too short-lived to remember what they have logged.
  is_new = is_new && !address_.starts_with(anonymous_prefix);
  log::write(is_new ? log::level::warn : log::level::debug,
             "agent.link: {}: address={}{} lane={} error=\"{}\"", event,
             address_, gateway_.empty() ? "" : " gateway=" + gateway_,
             by_ == priority::control ? "control" : "bulk", why);
}

void channel::end() {
  now_ = phase::ended;
  fail_all(box_.end(), "the agent is shutting down");
  if (auto socket = std::exchange(socket_, nullptr))
    socket->close("the agent is shutting down");
  lookup_.cancel();
  if (auto* old = std::exchange(alarm_, nullptr))
    uv_close(
        reinterpret_cast<uv_handle_t*>(&old->timer),
        [](uv_handle_t* handle) { delete static_cast<alarm*>(handle->data); });
}

} // namespace praetor::actors::io
