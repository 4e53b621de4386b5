#include "protocol/peering/token.hpp"

#include <algorithm>
#include <charconv>

namespace praetor::peering {
namespace {

constexpr std::string_view server_label = "server.";
constexpr std::string_view peering_label = ".peering.";

bool is_token_word(std::string_view text) {
  constexpr std::size_t dns_name_bytes_max = 255;
  return !text.empty() && text.size() <= dns_name_bytes_max &&
         std::ranges::all_of(
             text, [](char c) { return c > ' ' && c <= '~' && c != '/'; });
}

bool is_dial_address(const std::string& address) {
  auto colon = address.rfind(':');
  if (colon == address.npos || colon == 0 || !is_token_word(address))
    return false;
  unsigned short port = 0;
  auto* end = address.data() + address.size();
  return std::from_chars(&address[colon + 1], end, port).ptr == end && port > 0;
}

} // namespace

std::string server_name(const std::string& datacenter,
                        const std::string& trust_domain) {
  PRAETOR_ASSERT(!datacenter.empty());
  PRAETOR_ASSERT(!trust_domain.empty());
  return std::string(server_label) + datacenter + std::string(peering_label) +
         trust_domain;
}

std::string server_uri(std::string_view name) {
  if (!name.starts_with(server_label) || !is_token_word(name))
    return {};
  name.remove_prefix(server_label.size());
  auto label = name.find(peering_label);
  if (label == name.npos)
    return {};
  return "spiffe://" + std::string(name.substr(label + peering_label.size())) +
         "/agent/server/dc/" + std::string(name.substr(0, label));
}

status check_addresses(const std::string& field,
                       const std::vector<std::string>& addresses) {
  if (addresses.size() > addresses_max)
    return bad_input(field + " has more than " + std::to_string(addresses_max) +
                     " addresses");
  auto invalid = std::ranges::find_if_not(addresses, is_dial_address);
  if (invalid != addresses.end())
    return bad_input(field + ": \"" + invalid->substr(0, 80) +
                     "\" does not have the form host:port");
  return {};
}

status check_token(const token& decoded) {
  if (decoded.server_addresses.empty() && decoded.manual_addresses.empty())
    return bad_input("ServerAddresses is empty");
  for (auto [field, is_valid] :
       {std::pair("CA", !decoded.roots.empty()),
        {"ServerName", !server_uri(decoded.server_name).empty()},
        {"PeerID", is_token_word(decoded.peering_id)},
        {"EstablishmentSecret", is_token_word(decoded.secret)},
        {"Remote.Datacenter", is_token_word(decoded.datacenter)}})
    if (!is_valid)
      return bad_input(std::string(field) + " is missing or malformed");
  auto valid = check_addresses("ServerAddresses", decoded.server_addresses);
  return valid ? check_addresses("ManualServerAddresses",
                                 decoded.manual_addresses)
               : valid;
}

} // namespace praetor::peering
