#pragma once

// Where the settings in force come from, for `validate -explain`: a file and
// its line, a flag, the environment, or the default.

#include "actors/config/draft.hpp"
#include "actors/config/flags.hpp"

#include <map>
#include <string>

namespace praetor::actors {

struct explained_setting {
  std::string key;
  std::string value;
  std::string source;
};

class setting_origins {
public:
  /// Notes which settings the text that was just read into the draft names.
  void note(const config_draft& draft, const std::string& place,
            std::string_view text);
  /// The same for flags, and for variables that stand for flags.
  void note(const config_draft& draft, const agent_flags& flags);

  /// Each setting in force, sorted by key. Secrets are hidden.
  std::vector<explained_setting> explain(config_draft& finished) const;

private:
  /// Of one value, which several keys may name.
  struct origin {
    const setting* named = nullptr; // the last that set it
    std::string places;
  };
  void add(const setting& one, const std::string& place);
  /// What the draft's latest source has named.
  std::vector<const setting*> just_named(const config_draft& draft);
  /// By the member that holds the value; by the key where none does.
  std::map<std::string_view, origin> origins_;
  std::size_t noted_ = 0; // of the settings that the draft has named
};

/// The line of each key in HCL or JSON text, by its path in small letters; of
/// one that is there twice, the last.
std::map<std::string, std::size_t> key_lines(std::string_view text);

} // namespace praetor::actors
