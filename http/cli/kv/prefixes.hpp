#pragma once

// A prefix without a final slash also matches the neighbours of the folder with
// that name, as "shop" matches "shop2/". A command that would destroy both asks
// which is meant.

#include "http/cli/call.hpp"

namespace praetor::http::cli {

class prefix_guard {
public:
  /// Declares -all-matches, which requires the flag `needed`.
  prefix_guard(call& c, const std::string& needed);

  /// Whether `check` has anything to decide about the prefix.
  bool applies_to(std::string_view prefix) const;
  /// Fails if the prefix is ambiguous among the existing keys and `other_keys`.
  /// `lead` precedes the prefix on the command line, such as "-only=kv/".
  status check(const client::client& api, const std::string& prefix,
               const std::string& lead = {},
               std::vector<std::string> other_keys = {}) const;

private:
  bool takes_all_ = false;
};

/// The keys and folders that begin with the prefix, up to the next slash. There
/// are none if the token may not list them.
result<std::vector<std::string>> names_with_prefix(const client::client& api,
                                                   const std::string& prefix);

/// The error for an argument of -recurse that is only a slash, or nothing. An
/// unset variable before the slash must not select the whole store.
std::string root_mistake(const std::vector<std::string>& arguments);

} // namespace praetor::http::cli
