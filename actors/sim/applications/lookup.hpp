#pragma once

// The right answer to a lookup, according to the manual.

#include <cstdint>
#include <map>
#include <set>
#include <string>

namespace praetor::actors::sim::apps {

/// The only service with a floor or a preference for zones.
inline constexpr const char* web = "web";
inline constexpr const char* database = "db";
inline constexpr const char* job = "job";
inline constexpr const char* shop = "shop";
inline constexpr const char* all_services[] = {web, database, job, shop};
inline constexpr const char* config_keys[] = {"config/a", "config/b"};
inline constexpr const char* leader_key = "service/leader";

/// All zones are in one region.
inline std::size_t zone_of_host(std::size_t host) {
  return host % 2;
}

/// The number of its host, and its service ID.
using instance_key = std::pair<std::size_t, std::string>;

struct listed_instance {
  std::string service;
  std::string address;
  std::string tag;
  bool is_passing = true;
  bool fails_own_check = false;
  bool is_in_maintenance = false;
  bool is_held = false;
  /// The leader registers a returning host without it, until its agent syncs.
  bool has_zone = true;
  bool operator==(const listed_instance&) const = default;
};

/// What the servers have stored at one time.
struct stored_data {
  std::map<instance_key, listed_instance> instances;
  std::map<std::string, std::string> keys;
  std::string lock_session;
  int floor_percent = 0;
  bool prefers_zone = false;
  bool operator==(const stored_data&) const = default;
};

/// The services that each existing token may read, by its secret.
using token_rights = std::map<std::string, std::set<std::string>>;

enum class endpoint : std::uint8_t { dns, health, catalog, service_list, key };

struct lookup {
  endpoint kind = endpoint::health;
  std::size_t host = 0;
  std::string name = {};
  std::string tag = {};
  std::string mode = {}; // "", "stale", "cached" or "consistent"
  std::string token = {};
  bool has_edns = true;
  bool is_for_proxy = false;

  /// A DNS name, or a path with the beginning of its query.
  std::string target() const;
  std::string describe() const;
};

/// What a caller believes: addresses, names of services, or a key's value.
struct picture {
  bool is_forbidden = false; // status 403
  std::set<std::string> items = {};

  std::string describe() const;
  bool operator==(const picture&) const = default;
};

bool may_read(const token_rights& rights, const lookup& query);
picture right_answer(const lookup& query, const stored_data& data,
                     const token_rights& rights);
/// Without EDNS, an answer is a sample.
bool agrees(const lookup& query, const picture& answer, const picture& right);

} // namespace praetor::actors::sim::apps
