#pragma once

// Resolves the links of tokens and roles to custom templates.

#include "protocol/model/acl/acl_custom_template.hpp"
#include "storage/state/acl/acl_table.hpp"

namespace praetor::storage {

/// Bounds the templates of one token and their rendered rules, which must fit
/// into the policy that client agents receive.
inline constexpr std::size_t token_template_bytes_max = std::size_t{256} << 10;

/// Renders the links of one token, and parses each template once.
class template_renderer {
public:
  explicit template_renderer(const acl_table& table) : table_(table) {}

  /// With `is_strict`, a value that the template does not use is an error.
  result<model::acl_rules> render(const model::templated_policy& link,
                                  bool is_strict = false);

private:
  const acl_table& table_;
  std::map<std::string, model::custom_template> parsed_; // by ID
  std::size_t bytes_ = 0;
};

error unknown_template(const std::string& name);

/// How the values of links are checked against their templates.
enum class link_values : std::uint8_t {
  reject_unused, // a client has written them
  drop_unused,   // a login has produced them
  unchecked,     // for the log: servers may have different rules for values
};

/// Sets the IDs of the links from their names. A link that `stored` has already
/// keeps its template, so that editing a token cannot revive a broken link.
status resolve_template_links(model::acl_grants& grants,
                              const model::acl_grants* stored,
                              const acl_table& table, link_values values);

/// Whether the table has every template of the token and of its roles.
bool has_all_templates(const acl_table& table, const model::acl_token& token);

} // namespace praetor::storage
