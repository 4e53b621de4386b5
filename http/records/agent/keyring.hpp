#pragma once

// The response of /v1/operator/keyring, which merges the results of the local
// gossip pools with the responses of other datacenters.

#include "http/rendered.hpp"

#include <map>

namespace praetor::http {

/// The result of a keyring operation in one gossip pool.
struct keyring_pool_result {
  bool is_wan = false;
  std::string pool_error; // set if the pool could not be queried at all
  std::size_t members = 0;
  std::map<std::string, std::string> member_errors; // by member name
  /// The number of members that have each key installed, by raw key.
  std::map<std::string, std::size_t> keys;
  /// The number of members that encrypt with each key, by raw key.
  std::map<std::string, std::size_t> primary_keys;
};

/// The HTTP response of another datacenter to the same operation.
struct keyring_remote_result {
  int status = 200;
  std::string body;
};

struct keyring_results {
  std::string datacenter;
  std::vector<keyring_pool_result> pools; // at least the LAN pool
  std::vector<keyring_remote_result> remote_datacenters;
};

/// Renders status 500 with all errors if there are any. Otherwise the body has
/// the keys if `lists_keys` is set, and is empty if not.
rendered_ptr render_keyring(const keyring_results& results, bool lists_keys,
                            bool pretty);

/// The request body that installs, uses or removes the raw `key`.
std::string encode_keyring_request(const std::string& key);

} // namespace praetor::http
