#pragma once

#include "protocol/model/stored_types.hpp"

#include <set>

namespace praetor::http::entries {

/// Compiles the regular expressions of one entry with RE2, as Envoy does, and
/// limits their total cost. An error begins with the name of the field.
class pattern_checker {
public:
  bool checks_only_cost = false;

  std::string check(const std::string& field, const std::string& pattern);
  std::string check(const model::http_match& http);
  std::string check(const model::http_permission& http);

private:
  template <class Matches>
  std::string check_each(const Matches& matches, const char* field);

  std::set<std::string> seen_;
  std::size_t bytes_ = 0;
  int instructions_ = 0;
};

} // namespace praetor::http::entries
