#pragma once

// The result of a query as a sorted set of immutable records. Versions of a set
// share their unchanged records, so comparing two takes as long as the change.

#include "protocol/model/query.hpp"

#include <functional>
#include <mutex>

namespace praetor::model {

struct listed_key {
  std::shared_ptr<const kv_entry> entry;
  std::optional<time_limit> limit;
};

/// The position of an alternative is its tag between nodes.
using listed_value = std::variant<service_entry, std::shared_ptr<const check>,
                                  std::shared_ptr<const node>, listed_key>;

/// What determines the JSON of a record, apart from the record itself.
struct list_form {
  bool is_flat = false; // instances as in /v1/catalog/service/
  bool is_pretty = false;
  bool shows_wan_addresses = false;
  friend bool operator==(const list_form&, const list_form&) = default;
};

/// One version of one element of a result. All threads may share it.
struct listed_record {
  std::string key; // sorts like the response
  listed_value value;
  std::uint64_t hash = 0; // of the key and the encoded value
  std::size_t encoded_size = 0;
  std::size_t weight = 0; // the memory of the value and of its JSON
  /// Only on servers, and only if it is short.
  std::string encoded;

  /// The JSON in the form that was requested first.
  mutable std::once_flag json_once;
  mutable list_form json_form;
  mutable std::string json;
};
using listed_record_ptr = std::shared_ptr<const listed_record>;

/// Sets with the same identity have the same records and form. A writer can
/// steer the digest, so it must not identify a set by itself.
struct list_identity {
  std::uint64_t query = 0;  // a hash
  modify_index index = 0;   // of a state that has this result
  std::uint64_t digest = 0; // the sum of the records' hashes
  friend auto operator<=>(const list_identity&, const list_identity&) = default;
};

class record_set {
public:
  using visitor = std::function<void(const listed_record_ptr&)>;
  /// Either record may be null.
  using change_visitor = std::function<void(const listed_record_ptr& before,
                                            const listed_record_ptr& after)>;

  virtual ~record_set() = default;

  virtual std::size_t size() const = 0;
  virtual void each(const visitor& visit) const = 0;
  /// Null stands for the empty set.
  virtual void each_change_since(const record_set* earlier,
                                 const change_visitor& visit) const = 0;

  list_identity identity;
  list_form form;
  // The sums over all records.
  std::size_t encoded_size = 0;
  std::size_t weight = 0;
};
using record_set_ptr = std::shared_ptr<const record_set>;

/// A result that has only this record, so that the code for whole results can
/// authorize and render it.
read_answer result_with(const listed_value& value);

/// The identity as a part of a cache key.
std::string to_key(const list_identity& identity);

} // namespace praetor::model
