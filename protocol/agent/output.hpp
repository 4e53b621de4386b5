#pragma once

// What the core asks of its shell, in the order in which the shell carries it
// out.

#include "protocol/base/time.hpp"
#include "protocol/model/command.hpp"
#include "protocol/model/local_codec.hpp"
#include "protocol/model/stamp.hpp"

#include <optional>
#include <variant>

namespace praetor::agent {

/// Names a client, or another caller, that waits until the disk and the
/// catalogue have its change. 0: nobody waits.
using waiter = std::uint64_t;

/// The files of services and checks that are not kept any more.
struct no_service {
  std::string id;
  friend bool operator==(const no_service&, const no_service&) = default;
};
struct no_check {
  std::string id;
  friend bool operator==(const no_check&, const no_check&) = default;
};

/// Whether a server has yet to acknowledge the tags of a service.
struct tag_mark {
  std::string id;
  bool is_unsynced = false;
  friend bool operator==(const tag_mark&, const tag_mark&) = default;
};

/// One file to write or to remove. The shell calls `core::on_saved` with the
/// waiter when that is durable or has failed.
struct file_change {
  std::variant<model::service_definition, model::kept_check,
               model::kept_expiries, no_service, no_check, tag_mark>
      what;
  waiter whose = 0;
  friend bool operator==(const file_change&, const file_change&) = default;
};

/// The `text` of the proposal that registers the node itself.
inline constexpr const char* node_sync_text = "node info";

/// A command for the servers, on behalf of that token. The shell calls
/// `core::on_outcome` with the number when it was applied, refused or lost.
struct proposal {
  std::uint64_t number = 0;
  std::variant<model::catalog_register, model::catalog_deregister> command;
  std::string token;
  std::string text;      // for the log
  model::author by = {}; // without a node: the agent itself
  /// Follows a denied command, whose failure has been reported already.
  bool is_fallback = false;
  /// Repeats a command whose failure has been reported already.
  bool is_retry = false;
  friend bool operator==(const proposal&, const proposal&) = default;
};

enum class sync_outcome : std::uint8_t {
  applied,
  rejected, // a retry is futile until a token or the catalog changes
  failed,   // it will never be applied
  unknown,  // it may have been applied, or may be at any later time
};

/// A question about another node, whose checks an alias repeats. The shell
/// answers it by `core::on_seen`. It may wait until the node has changed since
/// that index.
struct look {
  std::uint64_t ticket = 0;
  std::string node; // in lower case
  modify_index index = 0;
  std::string token;
  friend bool operator==(const look&, const look&) = default;
};

/// The shell calls `core::on_pause_end` with the ticket after that time.
struct pause {
  std::uint64_t ticket = 0;
  span time{};
  friend bool operator==(const pause&, const pause&) = default;
};

/// All that the waiter waited for has happened.
struct settled {
  waiter whose = 0;
  std::string fault; // of the disk; empty: none
  friend bool operator==(const settled&, const settled&) = default;
};

struct output {
  std::vector<std::string> warnings; // for the log
  std::vector<std::string> stop;     // checks that are not probed any more
  std::vector<std::string> start;    // new or changed checks
  std::vector<std::uint64_t> unlook; // tickets of questions that are void
  std::vector<look> looks;
  std::vector<pause> pauses;
  std::vector<file_change> files;
  /// Save these, then call `core::on_results_saved`, even after a failure.
  std::optional<model::saved_results> results;
  std::vector<proposal> proposals;
  std::vector<settled> answers;
  /// Compare the catalogue with the agent, then call `core::on_catalog`.
  bool compares = false;
  /// Call `core::on_comparison_due` after that time, and not before.
  std::optional<span> next_comparison;
  /// Call `core::save_expiries` after `expiry_interval`.
  bool expiries_due = false;
  /// A check has changed the tags of a service.
  bool tags_changed = false;

  bool empty() const { return *this == output{}; }

  friend bool operator==(const output&, const output&) = default;
};

} // namespace praetor::agent
