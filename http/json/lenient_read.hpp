#pragma once

// JSON into structs as lenient as Consul reads its configuration entries:
// names with underscores or without, one value for a list of one, numbers and
// booleans as text and the other way round. All that does not fit is told at
// once, in the words of the library that Consul has for it.

#include "http/json/read.hpp"
#include "protocol/model/mesh/config_fields.hpp"

#include <algorithm>
#include <vector>

namespace praetor::http {

/// What came of reading: values that cannot be what they should, and names
/// that nobody knows.
struct lenient_faults {
  std::vector<std::string> values;
  std::vector<std::string> unknown; // each with its path
  std::size_t item_bytes = 0;       // of all list items so far
  /// Whether an unknown name is a fault even if its value `is_ignorable`.
  bool rejects_unset = false;

  /// "2 error(s) decoding:\n\n* ..." or "1 error occurred: ..."; or nothing.
  std::string text() const;
};

/// Whether the value has only nulls, zeros and empty strings. Clients send the
/// empty structs of features that they do not use.
bool is_unset(const boost::json::value& value);
/// Whether an unknown field with this value is ignored. A list must be empty,
/// because even an empty item can have a meaning, as a prefix does.
bool is_ignorable(const boost::json::value& value);

/// Whether the name stands for the field: in any letter case, or with
/// underscores between its words.
bool is_weak_name(std::string_view given, std::string_view field);

/// One object while its fields are read; a visitor of config_fields.hpp.
class lenient_reader {
public:
  lenient_reader(const boost::json::object& from, std::string path,
                 lenient_faults& faults)
      : from_(from), path_(std::move(path)), faults_(faults) {}

  template <class T>
  void field(std::string_view name, T& x, model::blank) {
    for (auto& [key, given] : from_)
      if (is_weak_name(key, name)) {
        known_.push_back(key);
        auto at =
            path_.empty() ? std::string(name) : path_ + "." + std::string(name);
        if (!given.is_null())
          read(given, at, x);
      }
  }

  /// Another name of a field, in input only.
  void alias(std::string_view name, std::string& x) {
    field(name, x, model::blank::left_out);
  }
  /// Accepts Namespace and Partition if they are "default", unless they were
  /// read as fields.
  void default_scope();
  /// Rejects the field with that reason, unless it is unset.
  void unsupported(std::string_view name, std::string_view reason);
  /// Accepts a field that only the server sets.
  void ignore(std::string_view name);

  /// Whether a field was read under this name.
  bool knows(std::string_view name) const {
    return std::find(known_.begin(), known_.end(), name) != known_.end();
  }
  /// Tells the names that were not read.
  void finish() const;

private:
  using value = boost::json::value;

  /// The path of every field and error below a map key repeats that key.
  static constexpr std::size_t path_key_bytes_max = 128;

  /// False, with a fault, once the lists exceed `decoded_bytes`.
  bool count_item(const std::string& at, std::size_t bytes);

  void read(const value& given, const std::string& at, std::string& x);
  void read(const value& given, const std::string& at, bool& x);
  void read(const value& given, const std::string& at, int& x);
  void read(const value& given, const std::string& at, std::uint64_t& x);
  void read(const value& given, const std::string& at, span& x);
  void read(const value& given, const std::string& at, model::counted_span& x) {
    read(given, at, x.time);
  }
  void read(const value& given, const std::string& at, model::free_object& x);
  void read(const value& given, const std::string& at, model::traffic_share& x);

  template <class T>
  void read(const value& given, const std::string& at, std::vector<T>& x) {
    auto* list = given.if_array();
    auto* object = given.if_object();
    if (object && object->empty())
      return;
    for (std::size_t i = 0; i < (list ? list->size() : 1); ++i) {
      if (!count_item(at, sizeof(T)))
        return;
      auto& one = list ? (*list)[i] : given;
      auto& made = x.emplace_back();
      if (!one.is_null())
        read(one, at + "[" + std::to_string(i) + "]", made);
    }
  }
  template <class T>
  void read(const value& given, const std::string& at,
            std::map<std::string, T>& x) {
    for (auto* object : objects(given, at))
      for (auto& [key, one] : *object) {
        auto& made = x[std::string(key)];
        if (!one.is_null())
          read(one,
               at + "[" + std::string(key.substr(0, path_key_bytes_max)) + "]",
               made);
      }
  }
  template <class T>
  void read(const value& given, const std::string& at, std::optional<T>& x) {
    read(given, at, x.emplace());
  }
  template <class T>
  void read(const value& given, const std::string& at, T& x) {
    boost::json::object merged;
    auto* object = block(given, merged);
    if (!object)
      return no_map(given, at);
    lenient_reader inner(*object, at, faults_);
    describe(inner, x);
    inner.finish();
  }

  /// The only element of a list of one, else the value itself.
  static const value& single(const value& given);
  /// An object, or the union of repeated HCL blocks in `merged`; else null.
  static const boost::json::object* block(const value& given,
                                          boost::json::object& merged);
  void reject(std::string_view key, std::string_view reason) const;
  /// What stands for a map: an object, or a list of them.
  std::vector<const boost::json::object*> objects(const value& given,
                                                  const std::string& at);
  void no_map(const value& given, const std::string& at);
  void unconvertible(const value& given, const std::string& at,
                     const char* wanted);
  double number(const value& given, const std::string& at, const char* wanted,
                const char* parser);

  const boost::json::object& from_;
  std::string path_;
  lenient_faults& faults_;
  std::vector<std::string_view> known_;
};

} // namespace praetor::http
