#pragma once

// A node of `radix_tree` in one block of memory: its value, then its prefix,
// the first byte of each child's prefix, and the children. A search compares
// those bytes without touching the children, and a copy is one allocation. A
// node that changes its shape moves to another block.

#include "protocol/base/assert.hpp"

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <limits>
#include <new>
#include <span>
#include <string_view>
#include <utility>

namespace praetor::storage {

template <class Value, class Stamps>
class radix_node {
public:
  /// A shared owner of a node. If it finds a count of one, nobody else sees
  /// the node.
  class ref {
  public:
    ref() = default;
    /// A new node, without value and children.
    explicit ref(std::string_view prefix) : raw_(make(prefix, 0)) {}
    ref(const ref& other) : raw_(other.raw_) {
      if (raw_)
        raw_->owners_.fetch_add(1, std::memory_order_relaxed);
    }
    ref(ref&& other) noexcept : raw_(std::exchange(other.raw_, nullptr)) {}
    ref& operator=(ref other) noexcept {
      std::swap(raw_, other.raw_);
      return *this;
    }
    ~ref() {
      if (raw_ && (is_only_owner() ||
                   raw_->owners_.fetch_sub(1, std::memory_order_acq_rel) == 1))
        destroy(raw_);
    }
    radix_node* operator->() const { return raw_; }
    radix_node& operator*() const { return *raw_; }
    explicit operator bool() const { return raw_ != nullptr; }

    // Each of these makes this the only owner, with a copy of the node if
    // others see it.
    radix_node& own() {
      if (!is_only_owner())
        reshape(raw_->prefix(), 0, 0, {});
      return *raw_;
    }
    void set_prefix(std::string_view prefix) { reshape(prefix, 0, 0, {}); }
    void insert_child(std::size_t place, ref child) {
      reshape(raw_->prefix(), place, 0, std::move(child));
    }
    void erase_child(std::size_t place) {
      reshape(raw_->prefix(), place, 1, {});
    }

  private:
    // The acquire makes sure that former owners have finished reading the node
    // before it is changed in place.
    bool is_only_owner() const {
      PRAETOR_ASSERT(raw_);
      return raw_->owners_.load(std::memory_order_acquire) == 1;
    }

    void reshape(std::string_view prefix, std::size_t place,
                 std::size_t removed, ref added) {
      bool may_move = is_only_owner();
      auto old = raw_->children();
      PRAETOR_ASSERT(place + removed <= old.size());
      if (!may_move)
        raw_->prefetch_child_counts();
      ref next;
      next.raw_ = make(prefix, old.size() - removed + (added ? 1 : 0));
      next->occupied = raw_->occupied;
      next->stamps = raw_->stamps;
      next->value = may_move ? std::move(raw_->value) : Value(raw_->value);
      auto* first = next->text() + prefix.size();
      auto* child = next->children().data();
      auto take = [&](std::size_t from, std::size_t until) {
        first = std::copy_n(raw_->firsts().data() + from, until - from, first);
        for (auto& one : old.subspan(from, until - from))
          *child++ = may_move ? std::move(one) : ref(one);
      };
      take(0, place);
      if (added) {
        *first++ = added->prefix().front();
        *child++ = std::move(added);
      }
      take(place + removed, old.size());
      *this = std::move(next);
    }

    radix_node* raw_ = nullptr;
  };

  /// The bytes between the parent and here.
  std::string_view prefix() const { return {text(), prefix_size_}; }
  /// The first byte of each child's prefix, in ascending order.
  std::string_view firsts() const { return {text() + prefix_size_, count_}; }
  std::span<const ref> children() const { return {first_child(), count_}; }
  std::span<ref> children() { return {first_child(), count_}; }

  Value value{};
  [[no_unique_address]] Stamps stamps{};

private:
  alignas(8) std::atomic<std::uint32_t> owners_{1};
  std::uint32_t prefix_size_ = 0;
  std::uint16_t count_ = 0;

public:
  bool occupied = false;

private:
  // The first bytes of prefix and firsts, which go on behind the object.
  char text_begins_[5];

  static constexpr std::size_t text_offset() {
    static_assert(alignof(radix_node) == 8);
    return sizeof(radix_node) - sizeof text_begins_;
  }
  static std::size_t children_offset(std::size_t text_size) {
    return (text_offset() + text_size + 7) / 8 * 8;
  }
  static std::size_t block_size(std::size_t prefix_size, std::size_t count) {
    return children_offset(prefix_size + count) + count * sizeof(ref);
  }
  char* block() const {
    return reinterpret_cast<char*>(const_cast<radix_node*>(this));
  }
  char* text() const { return block() + text_offset(); }
  ref* first_child() const {
    return reinterpret_cast<ref*>(block() +
                                  children_offset(prefix_size_ + count_));
  }

  // With null for each child.
  static radix_node* make(std::string_view prefix, std::size_t count) {
    PRAETOR_ASSERT(prefix.size() < std::numeric_limits<std::int32_t>::max());
    auto* made =
        ::new (::operator new(block_size(prefix.size(), count))) radix_node;
    PRAETOR_ASSERT(made->text() == made->text_begins_);
    made->prefix_size_ = static_cast<std::uint32_t>(prefix.size());
    made->count_ = static_cast<std::uint16_t>(count);
    prefix.copy(made->text(), prefix.size());
    for (auto& one : made->children())
      ::new (&one) ref;
    return made;
  }

  // Each atomic update would otherwise wait for its own cache miss. GCC drops
  // calls of this function unless it is inlined, because it has no effect.
  [[gnu::always_inline]] void prefetch_child_counts() const {
    for (const auto& child : children())
      if (child)
        __builtin_prefetch(&child->owners_, 1);
  }

  static void destroy(radix_node* gone) {
    gone->prefetch_child_counts();
    auto size = block_size(gone->prefix_size_, gone->count_);
    for (auto& one : gone->children())
      one.~ref();
    gone->~radix_node();
    ::operator delete(gone, size);
  }
};

} // namespace praetor::storage
