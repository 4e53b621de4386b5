#pragma once

// Results: a value or an error. The error's code says what kind of failure it
// is, so that callers need not read the text; the text says what was given and
// what is allowed.

#include "protocol/base/assert.hpp"

#include <new>
#include <string>
#include <type_traits>
#include <utility>

namespace praetor {

/// The kind of a failure.
enum class errc : unsigned char {
  ok,
  bad_input,   // the request is wrong; the text names the field and the limit
  not_found,   // the named thing does not exist
  too_large,   // over a named limit
  conflict,    // a precondition did not hold
  no_leader,   // no server can accept the write now
  unavailable, // a queue is full or the node is stopping
  in_doubt,    // outcome unknown: it may have happened, or may yet
  timed_out,   // a deadline passed
  denied,      // disabled by configuration, or not permitted
  unsupported, // known, but not implemented in this build
  corrupt,     // stored bytes fail their checks
  io,          // the operating system refused
  disk_full,   // no room; nothing was written, and a retry may succeed
  internal,    // a bug that praetor survived
};

/// Identifies the errors for which a caller has a remedy of its own. It does
/// not leave the process; protocol/base/errors.hpp has the errors that do.
enum class error_cause : unsigned char {
  other,
  agent_rate_limit,   // `limits.rpc_rate` has rejected a request
  data_dir_in_use,    // a repeated join must stop the agent first
  foreign_ca,         // a server's CA is not that of the join token
  invalid_template,   // an ACL template, or a link to one
  no_private_address, // the host has no private IPv4 address, or several
  two_agents,         // a node runs both Consul and praetor
};

struct error {
  errc code = errc::internal;
  std::string text;
  error_cause cause = error_cause::other;

  friend bool operator==(const error&, const error&) = default;
};

/// Cold: the compiler moves the ways to a failure out of the code that runs,
/// and inlines nothing there.
[[gnu::cold]] inline error fail(errc code, std::string text,
                                error_cause cause = error_cause::other) {
  PRAETOR_ASSERT(code != errc::ok);
  return {code, std::move(text), cause};
}

/// The same failure, with what failed in front of its text.
[[gnu::cold]] inline error named(const std::string& what, const error& why) {
  return fail(why.code, what + ": " + why.text, why.cause);
}

[[gnu::cold]] inline error bad_input(std::string text) {
  return fail(errc::bad_input, std::move(text));
}

/// Either a T or an error. Reading the side that is absent is a bug.
template <class T>
class [[nodiscard]] result {
public:
  result(T value) : value_(std::move(value)), has_value_(true) {}
  result(error why) : failure_(std::move(why)), has_value_(false) {}
  /// With a default value, to be filled where it is.
  explicit result(std::in_place_t) : value_(), has_value_(true) {}

  result(const result& other) requires std::is_copy_constructible_v<T>
      : has_value_(other.has_value_) {
    if (has_value_)
      ::new (&value_) T(other.value_);
    else
      ::new (&failure_) error(other.failure_);
  }
  result(result&& other) noexcept : has_value_(other.has_value_) {
    if (has_value_)
      ::new (&value_) T(std::move(other.value_));
    else
      ::new (&failure_) error(std::move(other.failure_));
  }
  result& operator=(result other) noexcept {
    this->~result();
    ::new (this) result(std::move(other));
    return *this;
  }
  ~result() {
    if (has_value_)
      value_.~T();
    else
      failure_.~error();
  }

  [[nodiscard]] bool has_value() const { return has_value_; }
  explicit operator bool() const { return has_value_; }

  T& value() & {
    PRAETOR_ASSERT(has_value_);
    return value_;
  }
  const T& value() const& {
    PRAETOR_ASSERT(has_value_);
    return value_;
  }
  T&& value() && { return std::move(value()); }
  const error& failure() const {
    PRAETOR_ASSERT(!has_value_);
    return failure_;
  }

  T& operator*() & { return value(); }
  const T& operator*() const& { return value(); }
  T&& operator*() && { return std::move(value()); }
  T* operator->() { return &value(); }
  const T* operator->() const { return &value(); }

private:
  // A std::variant would bring some forty functions along for each T.
  union {
    T value_;
    error failure_;
  };
  bool has_value_;
};

/// Success without a value, or an error.
class [[nodiscard]] status {
public:
  status() = default;
  status(error why) : failed_(true), failure_(std::move(why)) {}

  [[nodiscard]] bool has_value() const { return !failed_; }
  explicit operator bool() const { return !failed_; }
  const error& failure() const {
    PRAETOR_ASSERT(failed_);
    return failure_;
  }

private:
  bool failed_ = false;
  error failure_;
};

} // namespace praetor
