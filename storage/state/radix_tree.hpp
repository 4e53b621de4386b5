#pragma once

// An immutable radix tree over byte strings. Copying a tree copies one pointer.
// An update copies only the nodes on its path and shares all others, so readers
// of a copy need no lock. Nodes that belong to no other copy are changed in
// place, so several updates between two copies pay only once for the path that
// they share. (Bagwell's persistent tries; the layout is that of the adaptive
// radix tree, without its node sizes.)

#include "storage/state/radix_node.hpp"
#include "storage/state/radix_stamps.hpp"

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace praetor::storage {

/// Values must be cheap to copy (a shared pointer, a number) and have a
/// default. Keys are sorted by their bytes. `Stamps` is one of the types in
/// radix_stamps.hpp.
template <class Value, class Stamps = no_stamps>
class radix_tree {
  using node = radix_node<Value, Stamps>;
  using ref = typename node::ref;

public:
  std::size_t size() const { return size_; }
  bool empty() const { return size_ == 0; }

  /// The value at the key, or null. Valid until this tree changes.
  [[gnu::flatten]] const Value* find(std::string_view key) const {
    auto* at = &root_;
    for (;;) {
      if (!*at || common_length(key, (*at)->prefix()) < (*at)->prefix().size())
        return nullptr;
      key.remove_prefix((*at)->prefix().size());
      if (key.empty())
        return (*at)->occupied ? &(*at)->value : nullptr;
      at = child(**at, key[0]);
      if (!at)
        return nullptr;
    }
  }

  /// A copy of the value at the key, or an empty value.
  Value get(std::string_view key) const {
    auto* found = find(key);
    return found ? *found : Value{};
  }

  /// Sets the value at the key; true if the key is new. The stamp of a key
  /// never falls.
  bool put(std::string_view key, Value value) {
    bool added = insert(root_, key, std::move(value));
    size_ += added ? 1 : 0;
    return added;
  }

  /// The value at the key, to be changed in place; a default value is added if
  /// there is none. Valid until this tree is changed or copied.
  Value& edit(std::string_view key) {
    static_assert(std::is_same_v<Stamps, no_stamps>);
    if (!find(key))
      put(key, {});
    auto* at = &root_.own();
    while (key.size() > at->prefix().size()) {
      key.remove_prefix(at->prefix().size());
      at = &at->children()[position(*at, key[0])].own();
    }
    return at->value;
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

  /// Removes all keys with that prefix, without copying their nodes.
  void erase_prefix(std::string_view prefix) {
    if (!has_prefix(prefix))
      return;
    size_ -= count_values(*subtree(prefix).first);
    remove_prefix(root_, prefix);
  }

  /// Removes the keys whose stamps are at most `upto`. Needs `stamp_range`.
  void erase_upto(std::uint64_t upto) {
    if (root_)
      size_ -= remove_upto(root_, upto);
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

  /// The values of all keys with that prefix, in key order.
  std::vector<Value> values(std::string_view prefix) const {
    std::vector<Value> found;
    each(prefix, [&](const std::string&, const Value& value) {
      found.push_back(value);
      return true;
    });
    return found;
  }

  /// Visits the keys with that prefix, in order, until the visitor returns
  /// false. Those with the separator after the prefix end with it, and are
  /// visited once, however many they are.
  template <class Visitor>
  void each_folded(std::string_view prefix, std::string_view separator,
                   Visitor&& visit) const {
    PRAETOR_ASSERT(!separator.empty());
    if (auto [top, above] = subtree(prefix); top) {
      auto key = std::string(prefix.substr(0, above)).append(top->prefix());
      walk_folded(*top, key, prefix.size(), separator, visit);
    }
  }

  bool has_prefix(std::string_view prefix) const {
    return subtree(prefix).first != nullptr;
  }

  /// Of the keys with that prefix.
  Stamps stamps(std::string_view prefix) const {
    auto* top = subtree(prefix).first;
    return top ? top->stamps : Stamps();
  }

  /// Visits the keys whose stamps are at most `upto`, in order, until the
  /// visitor returns false. The others take no time. Needs `stamp_range`.
  template <class Visitor>
  void each_upto(std::uint64_t upto, Visitor&& visit) const {
    std::string key;
    if (root_)
      walk_upto(*root_, key, upto, visit);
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
    return has_child(parent, at, first) ? &parent.children()[at] : nullptr;
  }

  static bool has_child(const node& parent, std::size_t at, char first) {
    return at < parent.firsts().size() && parent.firsts()[at] == first;
  }

  // The node that has exactly the keys with that prefix, and the number of
  // their bytes that are above it.
  std::pair<const node*, std::size_t> subtree(std::string_view prefix) const {
    auto rest = prefix;
    for (auto* at = &root_; at && *at; at = child(**at, rest[0])) {
      auto part = (*at)->prefix();
      if (part.starts_with(rest))
        return {&**at, prefix.size() - rest.size()};
      if (!rest.starts_with(part))
        break;
      rest.remove_prefix(part.size());
    }
    return {};
  }

  // Of the first child that does not begin with a smaller byte.
  static std::size_t position(const node& parent, char first) {
    auto all = parent.firsts();
    auto is_before = [&](unsigned char one) {
      return one < static_cast<unsigned char>(first);
    };
    return static_cast<std::size_t>(
        std::partition_point(all.begin(), all.end(), is_before) - all.begin());
  }

  static std::size_t common_length(std::string_view a, std::string_view b) {
    return static_cast<std::size_t>(
        std::mismatch(a.begin(), a.end(), b.begin(), b.end()).first -
        a.begin());
  }

  static ref make_leaf(std::string_view prefix, Value&& value) {
    ref leaf(prefix);
    leaf->occupied = true;
    leaf->stamps = stamps_of(value);
    leaf->value = std::move(value);
    return leaf;
  }

  // Splits `at` so that its prefix becomes the first `length` bytes.
  static void split(ref& at, std::size_t length) {
    PRAETOR_ASSERT(length < at->prefix().size());
    ref upper(at->prefix().substr(0, length));
    upper->stamps = at->stamps;
    at.set_prefix(at->prefix().substr(length));
    upper.insert_child(0, std::move(at));
    at = std::move(upper);
  }

  static bool insert(ref& at, std::string_view key, Value&& value) {
    if (!at) {
      at = make_leaf(key, std::move(value));
      return true;
    }
    auto common = common_length(key, at->prefix());
    if (common < at->prefix().size())
      split(at, common);
    key.remove_prefix(common);
    auto stamps = stamps_of(value);
    bool added = true;
    if (key.empty()) {
      auto& here = at.own();
      if constexpr (requires { stamps.highest; })
        PRAETOR_ASSERT(!here.occupied ||
                       stamps_of(here.value).highest <= stamps.highest);
      added = !std::exchange(here.occupied, true);
      here.value = std::move(value);
    } else if (auto place = position(*at, key[0]);
               has_child(*at, place, key[0])) {
      added = insert(at.own().children()[place], key, std::move(value));
    } else {
      at.insert_child(place, make_leaf(key, std::move(value)));
    }
    at->stamps.take(stamps);
    // The value that is gone may have had the lowest one.
    if constexpr (requires { stamps.lowest; })
      if (!added)
        gather_stamps(*at);
    return added;
  }

  static Stamps stamps_of(const Value& value) {
    Stamps made;
    made.take_value(value);
    return made;
  }

  static void gather_stamps(node& at) {
    at.stamps = at.occupied ? stamps_of(at.value) : Stamps();
    for (auto& one : at.children())
      at.stamps.take(one->stamps);
  }

  // Removes a key that is known to be below `at`.
  static void remove(ref& at, std::string_view key) {
    PRAETOR_ASSERT(key.starts_with(at->prefix()));
    key.remove_prefix(at->prefix().size());
    at.own();
    if (key.empty()) {
      at->occupied = false;
      at->value = Value{};
    } else {
      auto place = position(*at, key[0]);
      PRAETOR_ASSERT(has_child(*at, place, key[0]));
      remove(at->children()[place], key);
      if (!at->children()[place])
        at.erase_child(place);
    }
    normalize(at);
  }

  static std::size_t count_values(const node& at) {
    std::size_t count = at.occupied ? 1 : 0;
    for (const auto& below : at.children())
      count += count_values(*below);
    return count;
  }

  // Some key below `at` is known to have the prefix.
  static void remove_prefix(ref& at, std::string_view prefix) {
    if (prefix.size() <= at->prefix().size()) {
      at = {};
      return;
    }
    prefix.remove_prefix(at->prefix().size());
    auto place = position(*at, prefix[0]);
    remove_prefix(at.own().children()[place], prefix);
    if (!at->children()[place])
      at.erase_child(place);
    normalize(at);
  }

  // Returns the number of removed keys.
  static std::size_t remove_upto(ref& at, std::uint64_t upto) {
    if (at->stamps.lowest > upto)
      return 0;
    if (at->stamps.highest <= upto)
      return count_values(*std::exchange(at, {}));
    std::size_t count = 0;
    if (at.own().occupied && stamps_of(at->value).lowest <= upto) {
      at->occupied = false;
      at->value = Value{};
      ++count;
    }
    for (auto place = at->children().size(); place-- > 0;) {
      count += remove_upto(at->children()[place], upto);
      if (!at->children()[place])
        at.erase_child(place);
    }
    normalize(at);
    return count;
  }

  // After a removal: every node that remains has a value or is a fork.
  static void normalize(ref& at) {
    gather_stamps(*at);
    if (at->occupied || at->children().size() > 1)
      return;
    ref only;
    if (!at->children().empty()) {
      only = std::move(at->children()[0]);
      only.set_prefix(std::string(at->prefix()).append(only->prefix()));
    }
    at = std::move(only);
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
    for (auto one = at.children().begin(); go_on && one != at.children().end();
         ++one) {
      key += (*one)->prefix();
      go_on = walk_folded(**one, key, from, separator, visit);
      key.resize(length);
    }
    return go_on;
  }

  template <class Visitor>
  static bool walk(const node& at, std::string& key, Visitor& visit) {
    auto length = key.size();
    key += at.prefix();
    bool go_on = !at.occupied || visit(std::as_const(key), at.value);
    for (auto one = at.children().begin(); go_on && one != at.children().end();
         ++one)
      go_on = walk(**one, key, visit);
    key.resize(length);
    return go_on;
  }

  template <class Visitor>
  static bool walk_upto(const node& at, std::string& key, std::uint64_t upto,
                        Visitor& visit) {
    if (at.stamps.lowest > upto)
      return true;
    auto length = key.size();
    key += at.prefix();
    bool go_on = !at.occupied || stamps_of(at.value).lowest > upto ||
                 visit(std::as_const(key));
    for (auto& one : at.children())
      go_on = go_on && walk_upto(*one, key, upto, visit);
    key.resize(length);
    return go_on;
  }

  // `from` is the part of the start key that is left below `key`.
  template <class Visitor>
  static bool walk_from(const node& at, std::string& key, std::string_view from,
                        Visitor& visit) {
    auto part = at.prefix();
    auto common = common_length(from, part);
    if (common == from.size())
      return walk(at, key, visit);
    // string_view compares bytes as unsigned, as the tree orders them.
    if (common < part.size())
      return part < from || walk(at, key, visit);
    from.remove_prefix(common);
    PRAETOR_ASSERT(!from.empty());
    auto length = key.size();
    key += part;
    bool go_on = true;
    auto next = position(at, from[0]);
    if (has_child(at, next, from[0]))
      go_on = walk_from(*at.children()[next++], key, from, visit);
    for (; go_on && next < at.children().size(); ++next)
      go_on = walk(*at.children()[next], key, visit);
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
    return one ? place{&*one, one->prefix()} : place{};
  }

  static const Value* value_of(const place& one) {
    return one.at && one.part.empty() && one.at->occupied ? &one.at->value
                                                          : nullptr;
  }

  // The first byte of each branch below a place, in ascending order.
  static std::string_view branches(const place& from) {
    return from.at && from.part.empty() ? from.at->firsts()
                                        : from.part.substr(0, 1);
  }
  static place branch(const place& from, std::size_t number) {
    return from.part.empty() ? here(from.at->children()[number]) : from;
  }

  template <class Visitor>
  static void compare(place old, place now, std::string& key, Visitor& visit) {
    if (old.at == now.at && old.part.size() == now.part.size())
      return;
    auto length = key.size();
    auto& longer = old.part.size() > now.part.size() ? old : now;
    auto common = !old.at || !now.at ? longer.part.size()
                                     : common_length(old.part, now.part);
    key += longer.part.substr(0, common);
    old.part.remove_prefix(std::min(common, old.part.size()));
    now.part.remove_prefix(std::min(common, now.part.size()));
    auto* before = value_of(old);
    auto* after = value_of(now);
    if (before && after ? !(*before == *after) : before || after)
      visit(std::as_const(key), before, after);
    auto byte_at = [](std::string_view bytes, std::size_t i) {
      return i < bytes.size() ? static_cast<unsigned char>(bytes[i]) : 256;
    };
    auto left = branches(old);
    auto right = branches(now);
    for (std::size_t i = 0, j = 0; i < left.size() || j < right.size();) {
      auto order = byte_at(left, i) - byte_at(right, j);
      // Skipping a shared child here avoids a cache miss for its prefix.
      if (order != 0 || !old.part.empty() || !now.part.empty() ||
          &*old.at->children()[i] != &*now.at->children()[j])
        compare(order <= 0 ? branch(old, i) : place{},
                order >= 0 ? branch(now, j) : place{}, key, visit);
      i += order <= 0 ? 1 : 0;
      j += order >= 0 ? 1 : 0;
    }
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
