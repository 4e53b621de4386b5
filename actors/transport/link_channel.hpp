#pragma once

// One lane to one address: connects for as long as a handle is held, and sends
// the messages to its handles. Part of link.cpp; use carrier.hpp.

#include "actors/net/dns_resolver.hpp"
#include "actors/transport/link_connection.hpp"

namespace praetor::actors::io {

class channel final : public dialler,
                      public std::enable_shared_from_this<channel> {
public:
  channel(std::shared_ptr<link_core> core, std::string address, priority by);

  // -- any thread -------------------------------------------------------------

  /// Sends a message to the actor of this name.
  void submit(caf::atom_value target, caf::mailbox_element& what,
              caf::execution_unit* unit);

  // -- the loop's thread ------------------------------------------------------

  void dial();
  void end();
  bool is_idle() const;
  span round_trip() const;
  /// The IP address of the latest attempt.
  const std::string& host() const { return host_; }

  // dialler
  void on_up() override;
  void on_retired() override;
  void on_lost(const std::string& why,
               error_cause cause = error_cause::other) override;

private:
  struct alarm;

  enum class phase { resting, dialling, up, ended };

  bool submit_here(const frame_header& header, caf::mailbox_element& what);
  void refuse(const asked& by, caf::sec code, std::string why,
              caf::execution_unit* unit);
  void dial_soon();
  span attempt_max() const;
  span dial_time_max() const;
  span message_wait_max() const;
  bool is_tls_optional() const;
  void choose_gateway();
  void look_up(const std::string& host, int port);
  void on_addresses(const praetor::io::lookup_result& found);
  void connect(const sockaddr* where);
  void rest(bool has_failed_handshake);
  void set_alarm(span after);
  void on_alarm();
  void flush();
  void fail_all(std::vector<outgoing> those, const std::string& why);
  void tell_failure(const char* event, const std::string& why);

  const std::shared_ptr<link_core> core_;
  const std::string address_;
  const std::optional<gossip::gateway_address> behind_gateway_;
  const priority by_;
  const byte_gauge gauge_;
  outbox box_;
  std::atomic<std::uint64_t> next_id_{0};
  /// Until then no message triggers another attempt to connect.
  std::atomic<span::rep> try_after_{0};

  phase now_ = phase::resting;
  std::shared_ptr<connection> socket_;
  std::weak_ptr<connection> replaced_; // in use until its successor is up
  std::uint64_t attempts_ = 0;
  std::string gateway_;                   // of the latest attempt
  std::set<std::string> tried_gateways_;  // in this round of attempts
  bool was_rejected_ = false;             // in the previous attempt
  std::set<std::string> logged_failures_; // since the last success
  std::string host_;
  bool prefers_tls_ = false;
  span waited_{};      // in this attempt, as of the last alarm
  span lookup_time_{}; // the part of `waited_` before the connect
  span back_off_{};
  alarm* alarm_ = nullptr;
  praetor::io::name_lookup lookup_;
};

/// The handle that a carrier returns; it passes its messages to the channel.
caf::strong_actor_ptr make_remote_ref(caf::actor_system& system,
                                      std::shared_ptr<channel> to,
                                      caf::atom_value target);

} // namespace praetor::actors::io
