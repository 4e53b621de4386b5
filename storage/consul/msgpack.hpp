#pragma once

// MessagePack (msgpack.org, both the old and the new raw forms) as a tree of
// values, for the records of Consul's snapshots. Survives any bytes: nothing
// is kept that is not there, and depth has a limit.

#include "protocol/base/result.hpp"

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

namespace praetor::storage {

/// Containers within containers. Consul's records have six; the free-form
/// configuration of a proxy may have some more. Deeper values are skipped.
inline constexpr int msgpack_depth_max = 64;

struct msgpack_value {
  using list = std::vector<msgpack_value>;
  /// In the order of the bytes, without the members whose key is no text.
  using map = std::vector<std::pair<std::string, msgpack_value>>;

  std::variant<std::monostate, bool, std::uint64_t, std::int64_t, double,
               std::string, list, map>
      content;
  /// The value was nested too deeply, and reads as null.
  bool is_skipped = false;
  /// Set by the accessors of scalars, so that a decoder can find the fields
  /// that it has lost. A value must therefore stay on one thread.
  mutable bool was_read = false;

  /// The content, if it has this scalar type.
  template <class Scalar>
  const Scalar* read_as() const;
  /// Whether this is Go's zero value, or an empty container.
  bool is_zero() const;
  bool is_null() const { return content.index() == 0; }
  /// The member of that name, or null when there is none.
  const msgpack_value* find(std::string_view name) const;

  // What is of another type reads as empty, as Go leaves a field alone.
  std::string text(std::string_view name) const;
  std::uint64_t number(std::string_view name) const;
  std::int64_t whole(std::string_view name) const;
  double real(std::string_view name) const;
  double real() const;
  bool flag(std::string_view name) const;
  const list& items(std::string_view name) const;
  const list& elements() const;
  const map& members(std::string_view name) const;
  const map& members() const;
};

// Makes Clang define the destructor now. It cannot while it instantiates a pair
// of `map`, which is incomplete at that point.
static_assert(noexcept(msgpack_value{}));

template <class Scalar>
const Scalar* msgpack_value::read_as() const {
  const auto* scalar = std::get_if<Scalar>(&content);
  if (scalar)
    was_read = true;
  return scalar;
}

/// Reads one value and moves `bytes` behind it.
result<msgpack_value> read_msgpack(std::string_view& bytes);

/// A point in time in the form that Go's time.MarshalBinary gives: a version,
/// the seconds since the year 1, the nanoseconds, and -1 for UTC.
std::string go_binary_time(std::uint64_t seconds, std::uint64_t nanoseconds);

} // namespace praetor::storage
