#pragma once

// Facts about a history that narrow the search for an order: which operations
// may have written each value, and at which index. If only one operation wrote
// a value that a read returned, that operation took effect, even without an
// answer, at the index that the read shows.

#include "actors/sim/check/history.hpp"

#include <map>
#include <optional>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

namespace praetor::actors::sim {

bool is_write(verb what);

class history_facts {
public:
  /// The operations must outlive it.
  explicit history_facts(const std::vector<operation>& operations);

  /// All keys in requests and answers, sorted. A key's number is its position.
  const std::vector<std::string>& keys() const { return keys_; }
  int key(const std::string& name) const;
  std::vector<int> keys_below(const std::string& prefix) const;
  /// Values have numbers too.
  int value(const std::string& text) const;
  std::string value_text(int number) const;
  /// The number of the key's value at the index, if an answer showed it.
  std::optional<int> value_at(const std::string& key, modify_index index) const;

  bool was_seen(const std::string& key, const std::string& value) const;
  /// The index at which the write was applied; 0 when unknown.
  modify_index index(history::id which) const { return index_[which]; }
  /// The event before which the operation took effect; 0 when unknown.
  std::uint64_t ended(history::id which) const { return ended_[which]; }

  /// The first answer that no order can explain: a value that was not written
  /// before, or a write that was applied twice. Checks either the stale reads
  /// or all others.
  verdict contradiction(bool of_stale_reads = false) const;
  /// Whether ModifyIndexes grow in the order of real time.
  verdict index_order() const;

private:
  using value_of_key = std::pair<std::string_view, std::string_view>;
  struct pair_hash {
    std::size_t operator()(const value_of_key& x) const {
      std::hash<std::string_view> hash;
      return hash(x.first) * 31 + hash(x.second);
    }
  };
  struct sighting {
    modify_index modified = 0;
    history::id by = 0;
  };

  void note_names();
  void note_writers();
  void note_sightings();
  void resolve();
  verdict contradiction(history::id reader, const row& seen) const;
  verdict applied_twice() const;

  const std::vector<operation>& operations_;
  std::vector<std::string> keys_;
  std::vector<std::string_view> values_; // in the order of their appearance
  std::unordered_map<std::string_view, int> value_numbers_;
  std::unordered_map<value_of_key, std::vector<history::id>, pair_hash>
      writers_;
  std::map<value_of_key, std::vector<sighting>> sightings_;
  std::map<std::pair<std::string_view, modify_index>, int> values_at_;
  std::vector<modify_index> index_;
  std::vector<std::uint64_t> ended_;
};

} // namespace praetor::actors::sim
