#pragma once

// Rewrites service definitions from the keys of configuration files
// (`local_bind_port`) to those of the HTTP API (`LocalBindPort`). It checks
// keys and nesting only; the API decoder checks the values.

#include "http/records/definitions/definition_fields.hpp"

#include <boost/json/value.hpp>

#include <string>
#include <vector>

namespace praetor::http {

/// `path` is the position of the value in its file, for error messages. An
/// invalid block becomes null and adds an error.
class definition_translator {
public:
  boost::json::value service(const boost::json::value& value,
                             const std::string& path);
  boost::json::value services(const boost::json::value& value,
                              const std::string& path);
  /// Translates the value of a single field of the type `target`.
  boost::json::value field_value(const boost::json::value& value,
                                 const schema::target& target,
                                 const std::string& path);

  /// In Consul's wording and in the order of the file.
  const std::vector<std::string>& errors() const { return errors_; }

private:
  struct visitor;

  boost::json::value block(const boost::json::value& value,
                           const schema::field_list& fields,
                           const std::string& path);
  boost::json::value block_list(const boost::json::value& value,
                                const schema::field_list& fields,
                                const std::string& path);

  std::vector<std::string> errors_;
  bool in_sidecar_ = false;
};

} // namespace praetor::http
