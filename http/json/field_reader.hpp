#pragma once

// JSON into records, by the lists of their fields in protocol/model/.

#include "http/json/read.hpp"
#include "protocol/model/fields.hpp"

namespace praetor::http {

/// Reads the field that `f` is, if the record has it; a visitor of
/// protocol/model/fields.hpp. What a record has beside plain fields is for
/// `read` of the derived Reader.
template <class Reader>
struct field_reader {
  json_field& f;
  bool found = false;

  /// Reads `f` into the record, if that has such a field.
  template <class Record>
  bool matches(Record& record) {
    describe(static_cast<Reader&>(*this), record);
    return found;
  }

  template <class T>
  void field(std::string_view name, T&& x, model::blank) {
    found = found || static_cast<Reader*>(this)->read(name, x);
  }
  template <class T>
  void detail(std::string_view name, T&& x, model::blank empty) {
    field(name, x, empty);
  }
  template <class T>
  void unseen(std::string_view, T&) {}

  bool read(std::string_view name, std::string& x) { return f.string(name, x); }
  bool read(std::string_view name, bool& x) { return f.boolean(name, x); }
  bool read(std::string_view name, int& x) { return f.integer(name, x); }
  bool read(std::string_view name, std::uint64_t& x) {
    return f.integer(name, x);
  }
  bool read(std::string_view name, std::vector<std::string>& x) {
    return f.strings(name, x);
  }
  bool read(std::string_view name, std::optional<model::string_map>& x) {
    return f.string_map(name, x);
  }
  bool read(std::string_view name, model::binary_text<std::string>& x) {
    return f.string(name, x.text);
  }
  bool read(std::string_view name, model::object_text<std::string>& x) {
    return f.free_object(name, x.text);
  }
  bool read(std::string_view name, model::secret_text<std::string>& x) {
    return f.string(name, x.text);
  }
};

} // namespace praetor::http
