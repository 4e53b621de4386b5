#pragma once

// An immutable radix tree over byte strings. Copying a tree copies one pointer.
// An update copies only the nodes on its path and shares all others, so readers
// of a copy need no lock. Nodes that belong to no other copy are changed in
// place, so several updates between two copies pay only once for the path that
// they share. (Bagwell's persistent tries; the layout is that of the adaptive
// radix tree, without its node sizes.)

#include "protocol/base/assert.hpp"

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

namespace praetor::storage {

/// Values must be cheap to copy (a shared pointer, a number) and have a
/// default. Keys are sorted by their bytes. `Stamp`, if given, is a function
/// object that tells a number of each value, and nodes know the highest one
/// below them.
template <class Value, class Stamp = void>
class radix_tree {
  struct node;

  static constexpr bool has_stamps = !std::is_void_v<Stamp>;
  struct no_stamp {};

  // A shared owner of a node. If it finds a count of one, nobody else sees the
  // node.
  class ref {
  public:
    ref() = default;
    explicit ref(node* raw) : raw_(raw) {}
    ref(const ref& other) : raw_(other.raw_) {
      if (raw_)
        raw_->owners.fetch_add(1, std::memory_order_relaxed);
    }
    ref(ref&& other) noexcept : raw_(std::exchange(other.raw_, nullptr)) {}
    ref& operator=(ref other) noexcept {
      std::swap(raw_, other.raw_);
      return *this;
    }
    ~ref() {
      if (raw_ && raw_->owners.fetch_sub(1, std::memory_order_acq_rel) == 1)
        delete raw_;
    }
    node* operator->() const { return raw_; }
    node& operator*() const { return *raw_; }
    explicit operator bool() const { return raw_ != nullptr; }
    // Makes this the only owner, with a copy of the node if others see it. The
    // acquire makes sure that former owners have finished reading the node
    // before it is changed in place.
    node& own() {
      PRAETOR_ASSERT(raw_);
      if (raw_->owners.load(std::memory_order_acquire) != 1)
        *this = ref{new node(*raw_)};
      return *raw_;
    }

  private:
    node* raw_ = nullptr;
  };

  struct node {
    node() = default;
    node(const node& other)
        : occupied(other.occupied), highest(other.highest),
          prefix(other.prefix), value(other.value), children(other.children) {}

    std::atomic<std::uint32_t> owners{1};
    bool occupied = false;
    std::conditional_t<has_stamps, std::uint64_t, no_stamp> highest{};
    std::string prefix; // the bytes between the parent and here
    Value value{};
    std::vector<ref> children; // ordered by the first byte of their prefix
  };

public:
  std::size_t size() const { return size_; }
  bool empty() const { return size_ == 0; }

  /// The value at the key, or null. Valid until this tree changes.
  const Value* find(std::string_view key) const {
    auto* at = &root_;
    for (;;) {
      if (!*at || !key.starts_with((*at)->prefix))
        return nullptr;
      key.remove_prefix((*at)->prefix.size());
      if (key.empty())
        return (*at)->occupied ? &(*at)->value : nullptr;
      at = child(**at, key[0]);
      if (!at)
        return nullptr;
    }
  }

  /// Sets the value at the key; true if the key is new. The stamp of a key
  /// never falls.
  bool put(std::string_view key, Value value) {
    bool added = insert(root_, key, std::move(value));
    size_ += added ? 1 : 0;
    return added;
  }

  /// Removes the key; false if there was none.
  bool erase(std::string_view key) {
    if (!find(key))
      return false;
    remove(root_, key);
    PRAETOR_ASSERT(size_ > 0);
    --size_;
    return true;
  }

  /// Visits (key, value) of all keys with that prefix, in order, until the
  /// visitor returns false.
  template <class Visitor>
  void each(std::string_view prefix, Visitor&& visit) const {
    if (auto [top, above] = subtree(prefix); top) {
      std::string key(prefix.substr(0, above));
      walk(*top, key, visit);
    }
  }

  /// Visits the keys with that prefix, in order, until the visitor returns
  /// false. Those with the separator after the prefix end with it, and are
  /// visited once, however many they are.
  template <class Visitor>
  void each_folded(std::string_view prefix, std::string_view separator,
                   Visitor&& visit) const {
    PRAETOR_ASSERT(!separator.empty());
    if (auto [top, above] = subtree(prefix); top) {
      auto key = std::string(prefix.substr(0, above)) + top->prefix;
      walk_folded(*top, key, prefix.size(), separator, visit);
    }
  }

  bool has_prefix(std::string_view prefix) const {
    return subtree(prefix).first != nullptr;
  }

  /// The highest stamp of the keys with that prefix, or 0.
  std::uint64_t highest_stamp(std::string_view prefix) const {
    auto* top = subtree(prefix).first;
    return top ? top->highest : 0;
  }

  /// Visits (key, value) in order, starting with the first key that is not
  /// before `from`, until the visitor returns false. To continue later, pass
  /// `next_after` of the last key.
  template <class Visitor>
  void each_from(std::string_view from, Visitor&& visit) const {
    std::string key;
    if (root_)
      walk_from(*root_, key, from, visit);
  }

  /// Visits (key, value before, value now) of every key that a later version of
  /// this tree sets, replaces or lacks, in order; null where there is no value.
  /// What both share is skipped, so this takes as long as the changes did.
  template <class Visitor>
  void each_change(const radix_tree& later, Visitor&& visit) const {
    std::string key;
    compare(here(root_), here(later.root_), key, visit);
  }

  /// True if both trees share every node, so they are the same version.
  bool same(const radix_tree& other) const {
    return root_.operator->() == other.root_.operator->();
  }

private:
  static const ref* child(const node& parent, char first) {
    auto at = position(parent, first);
    return at != parent.children.end() && (*at)->prefix[0] == first ? &*at
                                                                    : nullptr;
  }

  // The node that has exactly the keys with that prefix, and the number of
  // their bytes that are above it.
  std::pair<const node*, std::size_t> subtree(std::string_view prefix) const {
    auto rest = prefix;
    for (auto* at = &root_; at && *at; at = child(**at, rest[0])) {
      auto& part = (*at)->prefix;
      if (part.starts_with(rest))
        return {&**at, prefix.size() - rest.size()};
      if (!rest.starts_with(part))
        break;
      rest.remove_prefix(part.size());
    }
    return {};
  }

  static auto position(const node& parent, char first) {
    return std::lower_bound(parent.children.begin(), parent.children.end(),
                            first, [](const ref& one, char c) {
                              return static_cast<unsigned char>(
                                         one->prefix[0]) <
                                     static_cast<unsigned char>(c);
                            });
  }

  static ref make_leaf(std::string_view prefix, Value value) {
    ref leaf{new node};
    leaf->prefix = prefix;
    leaf->occupied = true;
    if constexpr (has_stamps)
      leaf->highest = Stamp()(value);
    leaf->value = std::move(value);
    return leaf;
  }

  // Splits `at` so that its prefix becomes the first `length` bytes.
  static void split(ref& at, std::size_t length) {
    PRAETOR_ASSERT(length < at->prefix.size());
    auto& lower = at.own();
    ref upper{new node};
    upper->prefix = lower.prefix.substr(0, length);
    upper->highest = lower.highest;
    lower.prefix.erase(0, length);
    upper->children.reserve(2);
    upper->children.push_back(std::move(at));
    at = std::move(upper);
  }

  static bool insert(ref& at, std::string_view key, Value value) {
    if (!at) {
      at = make_leaf(key, std::move(value));
      return true;
    }
    auto common = static_cast<std::size_t>(std::mismatch(key.begin(), key.end(),
                                                         at->prefix.begin(),
                                                         at->prefix.end())
                                               .first -
                                           key.begin());
    if (common < at->prefix.size())
      split(at, common);
    auto& here = at.own();
    if constexpr (has_stamps)
      here.highest = std::max(here.highest, Stamp()(value));
    key.remove_prefix(common);
    if (key.empty()) {
      if constexpr (has_stamps)
        PRAETOR_ASSERT(!here.occupied || Stamp()(here.value) <= Stamp()(value));
      bool added = !here.occupied;
      here.occupied = true;
      here.value = std::move(value);
      return added;
    }
    auto place = position(here, key[0]);
    auto offset = place - here.children.begin();
    if (place != here.children.end() && (*place)->prefix[0] == key[0])
      return insert(here.children[static_cast<std::size_t>(offset)], key,
                    std::move(value));
    here.children.insert(here.children.begin() + offset,
                         make_leaf(key, std::move(value)));
    return true;
  }

  // Removes a key that is known to be below `at`. Every node that remains has a
  // value or is a fork.
  static void remove(ref& at, std::string_view key) {
    auto& here = at.own();
    PRAETOR_ASSERT(key.starts_with(here.prefix));
    key.remove_prefix(here.prefix.size());
    if (key.empty()) {
      here.occupied = false;
      here.value = Value{};
    } else {
      auto offset = static_cast<std::size_t>(position(here, key[0]) -
                                             here.children.begin());
      PRAETOR_ASSERT(offset < here.children.size());
      remove(here.children[offset], key);
      if (!here.children[offset])
        here.children.erase(here.children.begin() +
                            static_cast<std::ptrdiff_t>(offset));
    }
    if constexpr (has_stamps) {
      here.highest = here.occupied ? Stamp()(here.value) : 0;
      for (auto& one : here.children)
        here.highest = std::max(here.highest, one->highest);
    }
    if (here.occupied)
      return;
    if (here.children.empty()) {
      at = ref{};
    } else if (here.children.size() == 1) {
      auto only = here.children[0];
      here.children.clear();
      auto& merged = only.own();
      PRAETOR_ASSERT(!merged.prefix.empty());
      merged.prefix.insert(0, here.prefix);
      at = std::move(only);
    }
  }

  // `key` ends with the node's prefix, and has no separator before `from`.
  template <class Visitor>
  static bool walk_folded(const node& at, std::string& key, std::size_t from,
                          std::string_view separator, Visitor& visit) {
    if (auto found = key.find(separator, from); found != std::string::npos)
      return visit(std::string_view(key).substr(0, found + separator.size()));
    bool go_on = !at.occupied || visit(std::string_view(key));
    auto length = key.size();
    from = std::max(from, length - std::min(length, separator.size()));
    for (auto one = at.children.begin(); go_on && one != at.children.end();
         ++one) {
      key += (*one)->prefix;
      go_on = walk_folded(**one, key, from, separator, visit);
      key.resize(length);
    }
    return go_on;
  }

  template <class Visitor>
  static bool walk(const node& at, std::string& key, Visitor& visit) {
    auto length = key.size();
    key += at.prefix;
    bool go_on = !at.occupied || visit(std::as_const(key), at.value);
    for (auto one = at.children.begin(); go_on && one != at.children.end();
         ++one)
      go_on = walk(**one, key, visit);
    key.resize(length);
    return go_on;
  }

  // `from` is the part of the start key that is left below `key`.
  template <class Visitor>
  static bool walk_from(const node& at, std::string& key, std::string_view from,
                        Visitor& visit) {
    auto& part = at.prefix;
    auto common = static_cast<std::size_t>(
        std::mismatch(from.begin(), from.end(), part.begin(), part.end())
            .first -
        from.begin());
    if (common == from.size())
      return walk(at, key, visit);
    // string_view compares bytes as unsigned, as the tree orders them.
    if (common < part.size())
      return std::string_view(part) < from || walk(at, key, visit);
    from.remove_prefix(common);
    PRAETOR_ASSERT(!from.empty());
    auto length = key.size();
    key += part;
    bool go_on = true;
    auto one = position(at, from[0]);
    if (one != at.children.end() && (*one)->prefix[0] == from[0]) {
      go_on = walk_from(**one, key, from, visit);
      ++one;
    }
    for (; go_on && one != at.children.end(); ++one)
      go_on = walk(**one, key, visit);
    key.resize(length);
    return go_on;
  }

  // A node of which the first bytes of the prefix are above the place that is
  // looked at, or none.
  struct place {
    const node* at = nullptr;
    std::string_view part;
  };
  static place here(const ref& one) {
    return one ? place{&*one, one->prefix} : place{};
  }

  static const Value* value_of(const place& one) {
    return one.at && one.part.empty() && one.at->occupied ? &one.at->value
                                                          : nullptr;
  }

  // What is below a place and begins with that byte.
  static place below(const place& one, char first) {
    if (!one.at)
      return {};
    if (!one.part.empty())
      return one.part[0] == first ? one : place{};
    auto* found = child(*one.at, first);
    return found ? here(*found) : place{};
  }

  static void add_firsts(const place& one, std::string& to) {
    if (one.at && !one.part.empty())
      to += one.part[0];
    else if (one.at)
      for (auto& each : one.at->children)
        to += each->prefix[0];
  }

  template <class Visitor>
  static void compare(place old, place now, std::string& key, Visitor& visit) {
    if (old.at == now.at && old.part.size() == now.part.size())
      return;
    auto length = key.size();
    auto& longer = old.part.size() > now.part.size() ? old : now;
    auto common = static_cast<std::size_t>(
        !old.at || !now.at ? longer.part.size()
                           : std::mismatch(old.part.begin(), old.part.end(),
                                           now.part.begin(), now.part.end())
                                     .first -
                                 old.part.begin());
    key += longer.part.substr(0, common);
    old.part.remove_prefix(std::min(common, old.part.size()));
    now.part.remove_prefix(std::min(common, now.part.size()));
    auto* before = value_of(old);
    auto* after = value_of(now);
    if (before && after ? !(*before == *after) : before || after)
      visit(std::as_const(key), before, after);
    std::string firsts;
    add_firsts(old, firsts);
    add_firsts(now, firsts);
    std::sort(firsts.begin(), firsts.end(), [](char a, char b) {
      return static_cast<unsigned char>(a) < static_cast<unsigned char>(b);
    });
    firsts.erase(std::unique(firsts.begin(), firsts.end()), firsts.end());
    for (char first : firsts)
      compare(below(old, first), below(now, first), key, visit);
    key.resize(length);
  }

  ref root_;
  std::size_t size_ = 0;
};

/// The smallest key that is greater than the given one, in byte order.
inline std::string next_after(std::string key) {
  key += '\0';
  return key;
}

} // namespace praetor::storage
