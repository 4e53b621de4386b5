#pragma once

// A policy whose rule names contain variables such as {{.Name}}. Values are
// substituted after parsing, so they cannot add a rule or change its kind.

#include "protocol/model/acl/acl_templates.hpp"
#include "protocol/model/acl/authorizer.hpp"

#include <set>

namespace praetor::model {

inline constexpr std::size_t template_bytes_max = std::size_t{32} << 10;
/// Rendering compares all pairs of rules.
inline constexpr std::size_t template_rules_max = 128;
inline constexpr std::size_t template_variables_max = 16;
inline constexpr std::size_t template_value_bytes_max = 256;
inline constexpr std::string_view template_value_marks = "-_.@";

class custom_template {
public:
  /// Fails if one value could match the names of another in a single rule.
  static result<custom_template> parse(std::string_view text);
  /// Fails if two rules can grant one name to different values. A stored
  /// template stays in effect even then.
  status check_isolation() const;

  /// Sorted, and in lower case.
  std::vector<std::string> variables() const;
  /// Requires a valid value for each variable, and ignores further values.
  status check(const variable_map& values) const;
  /// Also rejects further values.
  status check_exactly(const variable_map& values) const;
  /// A rule that falls under another rule only because of these values grants
  /// at most what that rule grants.
  result<acl_rules> render(const variable_map& values) const;
  /// Approximately the size of the rendered rules as text.
  std::size_t rendered_bytes(const variable_map& values) const;

private:
  struct rule {
    resource what;
    bool is_prefix;
    access level;
    access intentions;
    std::vector<std::string> parts; // text, variable, text, ..., text
    std::string pattern = {};       // the parts joined, for comparisons
  };
  struct constraint {
    std::string separators; // characters that end the value in some rule
    bool is_lower_case = false;
    std::set<std::string> reserved; // "archive", "db-*" or "*-db"

    /// The entry of `reserved` that matches the value, or null.
    const std::string* reservation_for(std::string_view value) const;
  };
  class overlap_search;

  status add(const acl_rules& parsed, resource what, rule_kind kind);
  status constrain_variables(const rule& added);
  void reserve_values(const rule& own, const rule& other);
  rule restricted(std::size_t position,
                  const std::vector<std::string>& names) const;

  std::array<access, resources> plain_{};
  std::vector<rule> rules_;
  std::map<std::string, constraint> variables_;
};

/// The rules that a link to this stored template grants, as a policy's text.
result<std::string> render_template(const templated_policy& link,
                                    const acl_policy& record);

} // namespace praetor::model
