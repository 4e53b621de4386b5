#include "actors/gossip/member_tags.hpp"

#include "actors/config/node_settings.hpp"
#include "protocol/base/releases.hpp"

#include <charconv>
#include <cstdlib>

namespace praetor::actors {

std::string tag(const gossip::member& one, std::string_view key) {
  return gossip::tag_of(one.tags, key);
}

bool is_server(const gossip::member& one) {
  return tag(one, "role") == "consul";
}

bool is_unconfirmed_server(const gossip::member& member) {
  return !tag(member, unconfirmed_server_tag).empty();
}

bool is_server_of(const gossip::member& one, const std::string& datacenter) {
  return is_server(one) && tag(one, "dc") == datacenter;
}

int server_port(const gossip::member& one) {
  return std::atoi(tag(one, "port").c_str());
}

server_record record_of(const gossip::member& one) {
  constexpr int hexadecimal = 16;
  server_record made;
  made.id = tag(one, "id");
  made.name = one.name;
  made.datacenter = tag(one, "dc");
  made.address = host_and_port(one.at.host, server_port(one));
  made.lan_address = host_and_port(one.at.host, one.at.port);
  made.expect = std::strtoull(tag(one, "expect").c_str(), nullptr, 10);
  made.claims_unsupported_release = is_unsupported_release(tag(one, "praetor"));
  const auto key = tag(one, generation_tag);
  std::from_chars(key.data(), key.data() + key.size(), made.generation_key,
                  hexadecimal);
  return made;
}

} // namespace praetor::actors
