#pragma once

// Reads JSON that users wrote, and records the first wrong value with its path.
// After an error the accessors still return harmless values, so one function
// can both validate a setting and build Envoy's message from it. Keys match as
// in `settings`.

#include "protocol/base/result.hpp"

#include <boost/json/value.hpp>

#include <forward_list>
#include <map>
#include <memory>
#include <set>
#include <vector>

namespace praetor::http::xds {

/// Points into JSON that has to outlive it. Members share their root's errors.
class strict_json {
public:
  explicit strict_json(const boost::json::value& root, std::string path = {});

  /// A root for the fields of a struct, which `field` adds.
  strict_json();
  /// Subjects a field of a struct to the same checks. The name appears only in
  /// errors. Without a value, it is the parent of further fields.
  strict_json field(std::string_view name, std::string_view text = {}) const;
  strict_json field(std::string_view name, std::int64_t number) const;
  strict_json json_field(std::string_view name, boost::json::value json) const;
  /// The parent of the fields of an element in a list.
  strict_json item(std::string_view name, std::size_t index) const;

  /// A member, which may be unset.
  strict_json operator[](std::string_view key) const;
  /// The elements of a list. A single value counts as a list of one.
  std::vector<strict_json> list() const;
  /// The keys and values of an object whose keys are arbitrary.
  std::vector<std::pair<std::string, strict_json>> members() const;

  /// Null and "" are unset.
  bool is_set() const;
  /// The value, or the object in a list of one object (an HCL block).
  const boost::json::value& value() const;
  strict_json required() const;

  std::string text(std::string_view fallback = {}) const;
  /// Text that Envoy accepts in an HTTP header.
  std::string header_text() const;
  /// Text in which Envoy replaces commands such as %PROTOCOL%.
  std::string format_string() const;
  /// An RE2 regular expression.
  std::string pattern() const;
  /// The first choice is the default.
  std::string choice(std::initializer_list<std::string_view> choices) const;
  bool flag() const;
  /// From 0 to 2^32 - 1.
  std::uint64_t number() const;
  /// Of a duration; `fallback` if that is unset or below a millisecond.
  std::uint64_t milliseconds(std::uint64_t fallback = 0) const;

  void reject(const std::string& reason) const;
  /// Rejects the members that no call of operator[] has asked for.
  void reject_unknown_keys() const;
  /// The first error, as "PATH: REASON".
  status outcome() const;

private:
  struct findings {
    status first_error;
    std::map<std::string, const boost::json::object*> objects; // by path
    std::set<const boost::json::value*> read_members;
    std::forward_list<boost::json::value> fields;
  };

  strict_json child(const boost::json::value& value, std::string path) const;
  const boost::json::object* object() const;

  const boost::json::value* value_;
  std::string path_;
  std::shared_ptr<findings> findings_ = std::make_shared<findings>();
};

} // namespace praetor::http::xds
