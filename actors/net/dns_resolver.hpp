#pragma once

// Resolves host names to IP addresses on a libuv loop, by /etc/hosts and the
// name servers of /etc/resolv.conf. libuv's own resolver has two threads for
// the whole process: two names whose server is silent stop all others. Here
// each look-up has a socket of its own and waits for nobody.
// Further sources of /etc/nsswitch.conf go through system_lookup.hpp.

#include "actors/net/dns_exchange.hpp"

#include <string_view>

namespace praetor::io {

inline constexpr const char* no_such_host = "no such host";

struct lookup_result {
  socket_addresses addresses; // not empty unless there is a failure
  std::string failure;        // "no such host"
};

/// Called once, never before `look_up` has returned.
using lookup_callback = std::function<void(lookup_result)>;

/// A look-up under way. Destroying it cancels: the callback is not called any
/// more. It may outlive the look-up.
class name_lookup {
public:
  class run;

  name_lookup() = default;
  explicit name_lookup(std::weak_ptr<run> run) : run_(std::move(run)) {}
  name_lookup(name_lookup&&) = default;
  name_lookup& operator=(name_lookup&& other);
  ~name_lookup() { cancel(); }

  void cancel();

private:
  std::weak_ptr<run> run_;
};

/// The addresses of a host, IPv4 before IPv6, each with this port. IP addresses
/// and `localhost` need no name server.
[[nodiscard]] name_lookup look_up(uv_loop_t* loop, std::string host, int port,
                                  lookup_callback done);

/// The files that look-ups of this thread go by; they are read again when they
/// change.
struct resolver_files {
  std::string hosts = "/etc/hosts";
  std::string settings = "/etc/resolv.conf";
  std::string sources = "/etc/nsswitch.conf";
};
void use_resolver_files(resolver_files files);

} // namespace praetor::io
