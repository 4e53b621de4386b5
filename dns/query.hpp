#pragma once

// Parses the name of a query. docs/reference/discovery.md lists the names and
// their meaning.

#include "dns/name.hpp"

#include <cstdint>
#include <string>
#include <string_view>

namespace praetor::dns {

/// The zones that we are the authority for, as dotted text in any case.
struct zones {
  std::string_view domain;
  std::string_view alt_domain; // empty: none
};

struct asked {
  enum class kind : std::uint8_t {
    outside,    // in none of our zones
    reverse,    // under arpa
    unknown,    // in a zone, but of none of the forms below
    apex,       // the zone itself
    branch,     // has only names below it, such as "service.dc1" or "dc1.dc"
    service,    // [TAG.]NAME.service
    connect,    // NAME.connect: proxies of the service
    ingress,    // NAME.ingress: gateways of the service
    node,       // NAME.node
    prepared,   // NAME.query
    address,    // HEX.addr
    virtual_ip, // NAME.virtual
  };

  kind what = kind::outside;
  /// All of these in lower case, because names are compared without regard to
  /// it. For `reverse` the whole name.
  std::string name;
  std::string tag; // empty: any
  /// Empty when the name has none; the node's own is meant.
  std::string datacenter;
  std::string port_name; // empty: the default port
  bool is_in_alt_domain = false;
  std::string peer; // empty: the local catalog
  /// The datacenter lacks the label "dc", so it may be the name of a peer.
  bool is_ambiguous = false;
  /// Without the label "service", a name has only SRV records (RFC 2782), and
  /// the query is of another type.
  bool lacks_type = false;
};

/// Parses the name of a query.
asked parse_question(const wire_name& name, std::uint16_t question_type,
                     const zones& ours);

/// Whether the dotted name, with or without its last dot, is in our zones.
bool is_ours(std::string_view text, const zones& ours);

} // namespace praetor::dns
