#include "protocol/model/peering/peering.hpp"

#include "protocol/base/assert.hpp"
#include "protocol/model/later_json.hpp"

#include <array>

namespace praetor::model {
namespace {

// `PeerName` is the first member of `later_json`, so that reads need no parser.
constexpr std::string_view peer_member_prefix = R"({"PeerName":")";
constexpr char imported_name_mark = '\1';

std::string_view peer_in_json(std::string_view json) {
  if (!json.starts_with(peer_member_prefix))
    return {};
  json.remove_prefix(peer_member_prefix.size());
  return json.substr(0, json.find('"'));
}

} // namespace

const char* peering_state_name(peering_state state) {
  constexpr std::array names = {"PENDING", "ESTABLISHING", "ACTIVE", "FAILING",
                                "TERMINATED"};
  PRAETOR_ASSERT(state <= peering_state_last);
  return names.at(static_cast<std::size_t>(state));
}

status check_peer_name(std::string_view name) {
  constexpr std::size_t length_max = 64; // Consul's limit
  if (name.empty() || name.size() > length_max || name.starts_with('-') ||
      name.ends_with('-') ||
      name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-") !=
          std::string_view::npos)
    return bad_input("a peer name must have 1 to 64 lower-case letters, digits "
                     "or hyphens, and cannot begin or end with a hyphen");
  return {};
}

void set_peer_name(std::string& later_json, const std::string& peer) {
  set_later_member(later_json, "PeerName", "");
  later_json = std::string(peer_member_prefix) + peer + '"' +
               (later_json.empty() ? "}" : ',' + later_json.substr(1));
}

std::string_view peer_of(const node& record) {
  return peer_in_json(record.later_json.text);
}

std::string_view peer_of(const service& record) {
  return peer_in_json(record.later_json.text);
}

std::string_view peer_of(const check& record) {
  return peer_in_json(record.definition->later_json.text);
}

std::string imported_name(std::string_view peer, std::string_view service) {
  return imported_name_mark + std::string(peer) + '/' + std::string(service);
}

bool is_imported_name(std::string_view name) {
  return name.starts_with(imported_name_mark);
}

} // namespace praetor::model
