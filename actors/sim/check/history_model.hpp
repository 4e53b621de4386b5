#pragma once

// The model of the key/value store that the search for an order runs, for one
// group of keys. Keys and values are small numbers here.
//
// Answers to writes seldom have the ModifyIndex, so a key's index may be open.
// The first answer that shows it settles it; it must be greater than all
// indexes that were known when the value was written.

#include "actors/sim/check/history.hpp"

#include <cstdint>
#include <utility>
#include <vector>

namespace praetor::actors::sim {

inline constexpr int absent = -1;
/// An unknown value.
inline constexpr int any_value = -2;

/// One row of an answer.
struct model_row {
  int key = 0;
  int value = absent;
  modify_index modified = 0;
};

struct model_part {
  verb what = verb::get;
  int key = 0;
  int value = absent;
  modify_index index = 0;
  /// The key's value at that index, if an answer showed it.
  int expected = any_value;
  std::vector<model_row> rows;
  /// Of a list: every key of the group that has the prefix.
  std::vector<int> keys;
};

struct model_step {
  std::vector<model_part> parts;
  bool is_transaction = false;
  bool is_refused = false;
  /// The answer had rows, which the model must reproduce.
  bool has_rows = false;
  /// The step changes nothing at any place in the order.
  bool is_pure = false;
  modify_index index = 0; // of its changes, if known
};

struct key_state {
  int value = absent;
  modify_index index = 0; // 0: open, but greater than `above`
  modify_index above = 0;
  friend bool operator==(const key_state&, const key_state&) = default;
};

/// A hash of a state. With 128 bits, two states of a search never collide.
struct fingerprint {
  std::uint64_t low = 0;
  std::uint64_t high = 0;
  friend bool operator==(const fingerprint&, const fingerprint&) = default;
  void toggle(std::uint64_t what);
};

class kv_model {
public:
  explicit kv_model(std::size_t keys) : keys_(keys) {}

  /// Applies the step if the store would give its answer now. Otherwise returns
  /// false and changes nothing.
  bool apply(const model_step& step);

  /// A point to which `undo` returns.
  std::size_t mark() const { return changes_.size(); }
  void undo(std::size_t mark);

  const std::vector<key_state>& keys() const { return keys_; }
  const fingerprint& state() const { return state_; }

private:
  bool perform(const model_part& what, const model_step& step);
  bool answers(const model_part& what, const model_step& step);
  bool may_fail(const model_part& what, bool in_transaction) const;
  bool may_refuse(const model_step& step);
  bool has(int key, modify_index index);
  bool write(int key, int value, modify_index index);
  void set(int key, const key_state& to);
  void raise(modify_index newest);
  void toggle(int key);

  std::vector<key_state> keys_;
  /// The greatest index known to be used.
  modify_index newest_ = 0;
  modify_index newest_before_ = 0; // when the step began
  /// Keys and their former states; key -1 has the former newest index.
  std::vector<std::pair<int, key_state>> changes_;
  fingerprint state_;
};

} // namespace praetor::actors::sim
