#pragma once

// What the acl commands have in common: five kinds of records that are
// listed, read, written and deleted alike, and shown for people or as JSON.

#include "http/cli/call.hpp"
#include "http/cli/records.hpp"

#include <boost/json/value.hpp>

#include <string>
#include <string_view>
#include <vector>

namespace praetor::http::cli {

/// Lines of a label and its value, all values in one column.
class sheet {
public:
  /// The column is counted from the indent.
  sheet(std::size_t column, std::size_t indent)
      : column_(column), indent_(indent, ' ') {}

  void line(std::string_view label, std::string_view value);
  void line_unless_empty(std::string_view label, std::string_view value);
  /// A line without a value, and what stands below it.
  void heading(std::string_view text);
  void item(std::string_view text);
  void meta(const boost::json::value& record, bool has_hash);

  std::string text;

private:
  std::size_t column_;
  std::string indent_;
};

struct acl_view {
  bool with_meta = false;
  bool is_entry = false; // of a list
};

struct acl_kind {
  std::string noun; // "binding rule"
  std::string path; // "/v1/acl/binding-rule"
  std::string list_path;
  const char* id; // the member that tells one record from the others
  layout looks;
  layout entry_looks; // as lists hold it
  std::string (*describe)(const boost::json::value& record, acl_view view);
  const char* between = ""; // stands between the entries of a list
  // This word may stand for the id of the built-in record.
  const char* builtin = "";
  const char* builtin_id = "";
};

extern const acl_kind acl_tokens;
extern const acl_kind acl_policies;
extern const acl_kind acl_roles;
extern const acl_kind acl_auth_methods;
extern const acl_kind acl_binding_rules;

/// The id that starts with `part`, which must be only one; the whole id is
/// taken as it is.
result<std::string> whole_id(const client::client& api, const acl_kind& kind,
                             const std::string& part);
/// By `id` unless it is empty, else by `name`. Prints the reason if there is
/// none.
std::optional<std::string> chosen_id(call& c, const client::client& api,
                                     const acl_kind& kind,
                                     const std::string& id,
                                     const std::string& name = "");

/// Reads a record. A missing one is an error.
result<boost::json::value> require_record(const client::client& api,
                                          const acl_kind& kind,
                                          const std::string& path);
/// Writes the record; returns it as the agent stored it.
result<boost::json::value> write_record(const client::client& api,
                                        const acl_kind& kind,
                                        const std::string& path,
                                        const boost::json::value& record);

/// The rules of a token of the old kind, which is told by its accessor id or
/// by its secret.
result<std::string> legacy_rules(const client::client& api,
                                 const std::string& id, bool is_secret);

/// The common steps of the commands that show records. Those that return an int
/// print their outcome and return the exit code.
class acl_command {
public:
  /// With `has_meta`, declares the flag -meta.
  acl_command(call& c, const acl_kind& kind, bool has_meta = true);

  int show(const boost::json::value& record) const;
  int show(const boost::json::value& record, const std::string& text) const;
  int create(const client::client& api, const boost::json::value& record) const;
  /// Declares -if-not-exists for `create`. `identifier` is for its help.
  void allow_repetition(const std::string& identifier);
  int read(const client::client& api, const std::string& key,
           bool by_name = false) const;
  /// The record before an update. The error is the whole message.
  result<boost::json::value> current(const client::client& api,
                                     const std::string& id) const;
  int update(const client::client& api, const std::string& id,
             const boost::json::value& record) const;

  acl_view view;

private:
  call& c_;
  const acl_kind& kind_;
  bool is_repeatable_ = false;
};

/// Shows the response to a token read with `?expanded`.
int show_expanded_token(const acl_command& acl,
                        const boost::json::value& response);
/// "Datacenters: dc1, dc2" or "Datacenters: all".
std::string describe_scope(const boost::json::value& link);

/// The whole of the commands that list, and that delete a record. They parse
/// the flags, which set `method`, `id` and `name`.
int list_records(call& c, const acl_kind& kind, const std::string& method = "");
int delete_record(call& c, const acl_kind& kind, const char* if_unspecified,
                  const std::string& id, const std::string& name = "");

} // namespace praetor::http::cli
