#pragma once

// What a machine's own files say about names: /etc/hosts, /etc/resolv.conf and
// /etc/nsswitch.conf, as text. The caller reads the files.

#include "dns/address.hpp"
#include "protocol/base/time.hpp"

#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace praetor::dns {

/// The addresses of names that need no name server.
class hosts_table {
public:
  hosts_table() = default;
  /// Lines that make no sense are passed over.
  explicit hosts_table(std::string_view text);

  /// In the order of the file; null when it does not have the name. Letter case
  /// and a dot at the end do not matter.
  const std::vector<ip_address>* find(std::string_view host) const;

private:
  std::map<std::string, std::vector<ip_address>, std::less<>> addresses_;
};

/// Which name servers are asked, and for what.
struct resolver_settings {
  std::vector<std::string> servers; // as written, in the order of asking
  std::vector<std::string> search;  // domains that complete a short name
  /// A name with so many dots is tried as it is before it is completed.
  int dots_min = 1;
  span timeout = std::chrono::seconds(5); // of one server
  int rounds = 2;                         // how often all servers are asked
  bool uses_tcp = false;
  friend bool operator==(const resolver_settings&,
                         const resolver_settings&) = default;
};

/// `own_name` is the machine's: its domain completes names when the text names
/// none.
resolver_settings parse_resolver_settings(std::string_view text,
                                          std::string_view own_name);

/// The `hosts` line of nsswitch.conf(5). A source with an action in brackets
/// counts as another source, because the action changes what its result means.
struct host_sources {
  bool starts_with_files = true;
  bool continues_with_dns = true;
  bool has_others = false;
  friend bool operator==(const host_sources&, const host_sources&) = default;
};

host_sources parse_host_sources(std::string_view nsswitch);

/// Whether a name server may know the name: hosts are called by letters, digits
/// and a few marks, and nothing is ever called "invalid" (RFC 6761, section
/// 6.4).
bool may_exist(std::string_view host);

/// The full names to ask for, one after another, until one has an address.
/// None when no name server can know the host.
std::vector<std::string> completed_names(const resolver_settings& by,
                                         std::string_view host);

/// Whether the name means this machine wherever it is asked for (RFC 6761,
/// section 6.3).
bool is_localhost(std::string_view host);

} // namespace praetor::dns
