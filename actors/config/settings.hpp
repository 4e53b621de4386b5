#pragma once

// The table of every key that a configuration file may have: its name, type,
// default, whether a reload applies it, and a sentence for a reference. The
// reader of files goes through this table, so a key that is not here is
// refused, and one that nothing acts on is told to whoever sets it.

#include "actors/config/draft.hpp"

#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace praetor::actors {

struct setting {
  std::string_view key;   // with its sections: "dns_config.max_stale"
  std::string_view about; // of a key without effect: why it has none
  /// The member of config_draft that holds the value; empty: none does.
  std::string_view field;
  std::string_view type; // "string", "integer", ...
  bool has_effect = true;
  bool is_reloadable = false;
  /// Whether its value is shown to nobody.
  bool is_secret = false;
  /// The fields of a free-form value that may be shown, as dotted paths with
  /// spaces between them. All other fields are secrets.
  std::string_view public_fields = {};
  /// The default as a file would spell it; empty: none.
  std::string (*usual)() = nullptr;
  /// The value that a draft has for it, spelled likewise; null: no member
  /// alone holds it.
  std::string (*value)(config_draft& draft) = nullptr;
  /// Takes the value out of the section that has it, if it is there.
  void (*read)(const setting& self, section_reader& in,
               config_draft& into) = nullptr;

  /// The key within its section: "max_stale".
  std::string_view name() const;
  /// The sections around it: "dns_config", or empty.
  std::string_view section() const;
};

/// All of them, by group.
std::vector<const setting*> all_settings();

/// The setting with this key, which must exist.
const setting& setting_named(std::string_view key);

/// All of them, by key.
std::vector<const setting*> sorted_settings();

/// The groups: who a node is and where it is reached; how it serves; who may
/// do what; TLS; and keys that nothing acts on.
std::span<const setting> node_settings();
std::span<const setting> service_settings();
std::span<const setting> security_settings();
std::span<const setting> certificate_settings();
std::span<const setting> idle_settings();

/// Adds a warning for each key that was set and has no effect.
void warn_of_idle_settings(config_draft& draft);

} // namespace praetor::actors
