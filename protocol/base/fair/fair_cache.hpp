#pragma once

// A cache that clients share. One client may use all of it, but eviction takes
// the least recently used entry of the client that holds the most. A client
// that floods the cache therefore evicts its own entries.

#include "protocol/base/assert.hpp"
#include "protocol/base/fair/client_id.hpp"

#include <list>
#include <set>
#include <unordered_map>
#include <variant>

namespace praetor {

template <class Key, class Value = std::monostate>
class fair_cache {
public:
  /// An entry loses its protection once this many times the capacity has been
  /// evicted since its last use. Otherwise the entries of expired tokens would
  /// occupy the cache forever.
  static constexpr std::uint64_t idle_turnovers_max = 64;

  fair_cache() = default;
  fair_cache(const fair_cache&) = delete; // the lists point into the map
  fair_cache& operator=(const fair_cache&) = delete;

  std::size_t size() const { return entries_.size(); }
  std::size_t cost() const { return cost_; }
  /// The cost of the client that holds the most.
  std::size_t largest_share() const {
    return by_cost_.empty() ? 0 : by_cost_.rbegin()->first;
  }
  bool contains(const Key& key) const { return entries_.contains(key); }

  /// Leaves the eviction order as it is. Returns null if there is no entry.
  Value* peek(const Key& key) {
    auto found = entries_.find(key);
    return found == entries_.end() ? nullptr : &found->second.value;
  }

  /// Marks the entry as used. Returns null if there is none.
  Value* find(const Key& key) {
    auto found = entries_.find(key);
    if (found == entries_.end())
      return nullptr;
    auto& used = found->second;
    auto& own = shares_.at(used.client).recent;
    own.splice(own.begin(), own, used.in_share);
    recent_.splice(recent_.begin(), recent_, used.in_cache);
    used.used_at = evicted_cost_;
    return &used.value;
  }

  /// Adds or replaces an entry. A replaced one keeps its client and its place
  /// in the eviction order, so that no other client can take it over.
  Value& put(const Key& key, client_id client, std::size_t cost,
             Value value = {}) {
    PRAETOR_ASSERT(cost > 0);
    auto [position, is_new] = entries_.try_emplace(key);
    auto& stored = position->second;
    if (is_new) {
      auto& own = shares_[client].recent;
      stored.client = client;
      stored.in_share = own.insert(own.begin(), &position->first);
      stored.in_cache = recent_.insert(recent_.begin(), &position->first);
      stored.used_at = evicted_cost_;
    }
    set_cost(stored, cost);
    return stored.value = std::move(value);
  }

  /// Makes the entry the first of its client to be evicted.
  void demote(const Key& key) {
    auto& stored = entries_.at(key);
    auto& own = shares_.at(stored.client).recent;
    own.splice(own.end(), own, stored.in_share);
  }

  void erase(const Key& key) {
    auto found = entries_.find(key);
    if (found == entries_.end())
      return;
    shares_.at(found->second.client).recent.erase(found->second.in_share);
    recent_.erase(found->second.in_cache);
    set_cost(found->second, 0);
    entries_.erase(found);
  }

  /// Erases entries in the order of their last use, until one has not expired.
  void erase_oldest_while(const auto& has_expired) {
    while (!recent_.empty() && has_expired(entries_.at(*recent_.back()).value))
      erase(*recent_.back());
  }

  /// Visits the keys and values, the least recently used first.
  void each(const auto& visit) {
    for (auto key = recent_.rbegin(); key != recent_.rend(); ++key)
      visit(**key, entries_.at(**key).value);
  }

  const Key& oldest() const {
    PRAETOR_ASSERT(!recent_.empty());
    return *recent_.back();
  }

  /// The entry to evict next, for an owner that expires idle entries itself.
  const Key& victim() const {
    PRAETOR_ASSERT(!by_cost_.empty());
    return *shares_.at(by_cost_.rbegin()->second).recent.back();
  }

  /// Evicts entries until their cost is at most `capacity`.
  void trim(std::size_t capacity) {
    while (cost_ > capacity) {
      const auto& oldest = *recent_.back();
      auto idle_for = evicted_cost_ - entries_.at(oldest).used_at;
      const auto& key =
          idle_for > idle_turnovers_max * capacity ? oldest : victim();
      evicted_cost_ += entries_.at(key).cost;
      erase(key);
    }
  }

private:
  using key_list = std::list<const Key*>; // the most recently used first

  struct entry {
    Value value{};
    client_id client{};
    std::size_t cost = 0;
    std::uint64_t used_at = 0; // a value of `evicted_cost_`
    typename key_list::iterator in_share;
    typename key_list::iterator in_cache;
  };
  struct share {
    std::size_t cost = 0;
    key_list recent;
  };

  void set_cost(entry& stored, std::size_t cost) {
    auto& own = shares_.at(stored.client);
    PRAETOR_ASSERT(own.cost >= stored.cost);
    by_cost_.erase({own.cost, stored.client});
    own.cost = own.cost - stored.cost + cost;
    cost_ = cost_ - stored.cost + cost;
    stored.cost = cost;
    PRAETOR_ASSERT((own.cost == 0) == own.recent.empty());
    if (own.cost > 0)
      by_cost_.emplace(own.cost, stored.client);
    else
      shares_.erase(stored.client);
  }

  std::unordered_map<Key, entry> entries_;
  std::unordered_map<client_id, share> shares_;
  std::set<std::pair<std::size_t, client_id>> by_cost_;
  key_list recent_;
  std::size_t cost_ = 0;
  std::uint64_t evicted_cost_ = 0;
};

} // namespace praetor
