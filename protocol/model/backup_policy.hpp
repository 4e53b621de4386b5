#pragma once

// Where, when and with which key a cluster saves its backups, whoever leads.
//
// Each server records its own settings, and the cluster's follow from them:
// - The leader provides a value that the cluster lacks.
// - A value changes when the operator edits it on the last server that has it,
//   or when every server has another one.
// So neither an election nor a joining server replaces a value.

#include "protocol/base/result.hpp"
#include "protocol/base/time.hpp"

#include <map>
#include <optional>
#include <set>
#include <string>

namespace praetor::model {

struct backup_choices {
  std::optional<std::string> path = {}; // an absolute directory or an S3 URL
  std::optional<span> interval = {};
  std::optional<int> retain = {};
  /// The fingerprint of the key. A server turns encryption off with "".
  std::optional<std::string> key = {};
  std::string key_file = {}; // that has this key
  bool operator==(const backup_choices&) const = default;
};

struct backup_policy {
  std::uint64_t version = 0; // of concurrent updates, only the first applies
  backup_choices cluster;
  std::map<std::string, backup_choices> servers; // by node ID; none is empty
  bool operator==(const backup_policy&) const = default;
};

/// Records the settings of one server.
void record_backup_choices(backup_policy& policy, const std::string& server,
                           const backup_choices& choices);

/// The leader's step. `servers` is the Raft configuration.
void decide_backup_policy(backup_policy& policy, const backup_choices& leader,
                          const std::set<std::string>& servers);

std::string encode_backup_policy(const backup_policy& policy);
result<backup_policy> decode_backup_policy(std::string_view bytes);

} // namespace praetor::model
