#pragma once

// The flags that name templated policies, and the files that list them.

#include "http/cli/call.hpp"

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>

namespace praetor::http::cli {

/// A template given by name, or a file of templates.
struct template_source {
  std::string name;
  std::string file;

  bool empty() const { return name.empty() && file.empty(); }
  /// Declares -PREFIXtemplated-policy and -PREFIXtemplated-policy-file.
  void declare(flag_set& flags, const std::string& prefix,
               const std::string& purpose);
};

/// Declares -var or -bind-vars, which can be repeated.
void declare_template_variable(call& c, const std::string& flag_name,
                               char separator, boost::json::object& variables,
                               std::string help);
/// Declares -var.
void declare_template_variable(call& c, boost::json::object& variables);

/// "Name: web" for each variable that has a value.
std::vector<std::string>
describe_variables(const boost::json::value& variables);

/// The value of `TemplatedPolicies` for a source and the values of -var.
result<boost::json::array> template_links(const template_source& source,
                                          const boost::json::object& variables);

/// Parses `TemplatedPolicy "NAME" { Name = "VALUE" }` blocks, in HCL or JSON.
result<boost::json::array> parse_template_file(std::string_view text);

} // namespace praetor::http::cli
