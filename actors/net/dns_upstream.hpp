#pragma once

// Forwards DNS queries to the configured recursors, over the transport that the
// client used.

#include "actors/messages/dns_recursors.hpp"
#include "actors/net/dns_resolver.hpp"
#include "actors/runtime/loop.hpp"

#include <memory>

namespace praetor::actors::io {

/// Of each recursor, where none is configured.
inline constexpr span dns_recursor_timeout = std::chrono::seconds(2);

/// Touched on its loop only.
class dns_upstream final : public dns_recursors {
public:
  explicit dns_upstream(loop& on) : loop_(on) {}

  /// "host" or "host:port" each, in the order in which they are asked. A host
  /// name is looked up in the background, and skipped until it has an address.
  void set(const std::vector<std::string>& recursors, span timeout);
  /// Makes each query start at a random recursor.
  void set_random_order(bool enabled) { has_random_order_ = enabled; }
  void ask(std::string packet, dns::transport via,
           std::function<void(std::string)> done) override;

private:
  struct recursor {
    std::string text; // as configured
    std::string host; // empty: an IP address
    int port = 0;
    praetor::io::socket_addresses addresses;
    instant next_lookup{};
    praetor::io::name_lookup lookup;
    bool is_failing = false; // and the log says so
  };

  void look_up_names();
  void on_lookup(recursor& entry, praetor::io::lookup_result found);
  void publish_addresses();

  loop& loop_;
  std::vector<recursor> configured_;
  std::shared_ptr<const praetor::io::socket_addresses> recursors_;
  span timeout_ = dns_recursor_timeout;
  bool has_random_order_ = false;
};

} // namespace praetor::actors::io
