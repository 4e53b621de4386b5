#pragma once

// The history of client operations on the key/value store, and its checks:
//
//   check_linearizable  one order of all default and consistent operations
//                       agrees with real time and explains every answer
//   history_facts       ModifyIndexes grow in the order of real time, and stale
//                       reads return something that was once true
//
// An operation without an answer may take effect at any time after its request,
// or never.

#include "protocol/base/ids.hpp"
#include "protocol/base/time.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace praetor::actors::sim {

/// An operation on one key, or on all keys with a prefix.
enum class verb : std::uint8_t {
  get,
  list, // the key is a prefix
  put,
  cas,    // index 0: the key must not exist
  remove, // Consul's delete
  remove_cas,
  check_index,  // only in transactions
  check_absent, // only in transactions
};

/// One key in an answer.
struct row {
  std::string key;
  std::string value;
  modify_index modified = 0; // 0: unknown
  friend bool operator==(const row&, const row&) = default;
};

/// A single operation, or one of a transaction.
struct part {
  verb what = verb::get;
  std::string key;
  std::string value;      // put and cas
  modify_index index = 0; // cas, remove_cas and check_index
  /// The answer: at most one row for a get, any number for a list.
  std::vector<row> rows;
};

enum class outcome : std::uint8_t {
  unknown,  // no answer: a timeout or a lost connection
  accepted, // a write took effect, or a read was answered
  refused,  // the condition of a cas, remove_cas or transaction did not hold
  nothing,  // it certainly had no effect, as if it had not been requested
};

struct operation {
  std::uint32_t client = 0;
  /// Several parts always are a transaction; this makes one out of a single
  /// part. All parts take effect at one moment, or none does.
  bool is_transaction = false;
  bool is_stale = false; // a read that any node may answer from its state
  std::vector<part> parts;
  outcome how = outcome::unknown;
  /// A write's ModifyIndex, if the answer had it.
  modify_index index = 0;
  instant invoked{};
  instant returned{}; // meaningful unless unknown
  /// The positions of request and answer among all events; `ended` is 0 while
  /// the outcome is unknown. They order events that have the same time, which
  /// is common in a simulation.
  std::uint64_t began = 0;
  std::uint64_t ended = 0;
};

operation get(std::string key);
operation list(std::string prefix);
operation put(std::string key, std::string value);
operation cas(std::string key, modify_index index, std::string value);
operation remove(std::string key);
operation transaction(std::vector<part> parts);
operation stale(operation read);

/// Records operations and numbers their events.
class history {
public:
  using id = std::size_t;

  id invoke(std::uint32_t client, instant at, operation what);
  /// The answer, with a list of rows for each part that reads.
  void accept(id which, instant at, std::vector<std::vector<row>> rows = {},
              modify_index index = 0);
  void refuse(id which, instant at);
  /// The operation certainly had no effect and never will.
  void withdraw(id which, instant at);

  const std::vector<operation>& operations() const { return operations_; }

private:
  void end(id which, instant at, outcome how);

  std::vector<operation> operations_;
  std::uint64_t events_ = 0;
};

/// One line with the times, the client, the operation and its answer.
std::string describe(const operation& what);

struct verdict {
  enum kind : std::uint8_t { ok, violated, undecided };
  kind is = ok;
  /// An explanation in several lines, without a newline at the end.
  std::string why;
  /// The operations in `why`, in its order.
  std::vector<history::id> operations;
  std::uint64_t states = 0; // explored by the search
};

struct check_limits {
  /// The search gives up after so many states, which take a few seconds and
  /// some hundred megabytes. A correct history takes about one for each
  /// operation.
  std::uint64_t states_max = 4'000'000;
};

verdict check_linearizable(const std::vector<operation>& operations,
                           const check_limits& limits = {});

} // namespace praetor::actors::sim
