#pragma once

// OpenSSL 3 needs far longer to parse a key than to sign or verify with it, so
// the few keys that every request uses are parsed once. Not thread-safe.

#include "protocol/base/blake2b.hpp"

#include <map>
#include <string>
#include <string_view>

namespace praetor::http {

template <class Parsed>
class parse_cache {
public:
  /// Calls `parse` unless it has the result for this text. The reference is
  /// valid until the next call.
  template <class Parse>
  const Parsed& get(std::string_view text, const Parse& parse) {
    auto digest = blake2b_256(text);
    if (const auto known = entries_.find(digest); known != entries_.end())
      return known->second;
    if (entries_.size() == entries_max)
      entries_.clear();
    return entries_.emplace(std::move(digest), parse()).first->second;
  }

private:
  static constexpr std::size_t entries_max = 64;

  std::map<std::string, Parsed> entries_;
};

} // namespace praetor::http
