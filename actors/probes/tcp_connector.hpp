#pragma once

// The half of a probe that makes a TCP connection: the addresses of a name
// are tried in turn until one accepts it.

#include "actors/net/probe_rules.hpp"
#include "actors/probes/lookup.hpp"

namespace praetor::io {

class connecting : public lookup_run {
protected:
  /// Without rules every address may be called.
  connecting(uv_loop_t* loop, std::string address, span timeout,
             probe_callback done, probe_rules_ptr rules)
      : lookup_run(loop, std::move(address), timeout, std::move(done)),
        rules_(std::move(rules)) {}

  void begin() override;
  void on_addresses(socket_addresses found) override;
  void release() override;

  /// There is a connection. From here on only its address counts.
  virtual void on_connection() = 0;
  /// Bytes of the peer, once `listen` was called; then why there are no more:
  /// 0 when the peer has closed, else an error of libuv's.
  virtual void on_bytes(std::string_view) {}
  virtual void on_end(int) {}
  /// That there is a connection is all that is asked for.
  virtual bool only_connects() const { return false; }

  uv_stream_t* stream() const;
  void listen();
  void send(std::string bytes);

  /// The address that is being called; without a host, as it was given.
  std::string current_name() const;
  /// "read tcp 127.0.0.1:80: read: connection reset by peer", of what
  /// `on_end` was told.
  std::string read_failure(int error) const;
  /// Fails for what was wrong with the first address, or with this now.
  void fail_to_dial(std::string why);

private:
  struct attempt;
  struct letter;

  void note_failure(std::string text);
  void connect_next();
  bool is_connected() const;
  int connect(const sockaddr_storage& address);
  void start_attempt_timer();
  void on_connected(int error);
  void give_up_attempt();

  probe_rules_ptr rules_;
  std::uint64_t deadline_ = 0;
  socket_addresses addresses_;
  std::size_t next_ = 0;
  std::string first_failure_;
  attempt* attempt_ = nullptr;
};

} // namespace praetor::io
