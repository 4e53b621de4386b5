#pragma once

// The serialization of records, for the log and for snapshots. One description
// of the fields serves both directions: `fields(archive, x)` writes x or reads
// it, in the order of the struct. Integers are varints, a string is its length
// as a varint and its bytes, and an optional part starts with a boolean. These
// bytes are stored on disk: a new field needs a new tag where the record is
// used.

#include "protocol/base/bytes.hpp"
#include "protocol/model/command.hpp"

#include <bit>
#include <cmath>
#include <concepts>

namespace praetor::model::archive {

/// Made by `append` and `written`.
struct writer {
  gathering_writer out;

  void number(const std::uint64_t& x) { out.varint(x); }
  void integer(const int& x) { out.svarint(x); }
  void wide(const std::int64_t& x) { out.svarint(x); }
  void flag(const bool& x) { out.boolean(x); }
  void real(const double& x) { out.u64(std::bit_cast<std::uint64_t>(x)); }
  void text(const std::string& x) { out.bytes(x); }
  void time(const span& x) { out.svarint(x.count()); }
  template <class Enum>
  void small(const Enum& x, Enum) {
    out.u8(static_cast<std::uint8_t>(x));
  }
  template <class T, class Each>
  void list(const std::vector<T>& xs, Each each) {
    out.varint(xs.size());
    for (auto& x : xs)
      each(*this, x);
  }
  template <class T, class Each>
  void map(const std::map<std::string, T>& xs, Each each) {
    out.varint(xs.size());
    for (auto& [key, value] : xs) {
      text(key);
      each(*this, value);
    }
  }
  template <class T, class Each>
  void maybe(const std::optional<T>& x, Each each) {
    flag(x.has_value());
    if (x)
      each(*this, *x);
  }
};

/// Appends what `write` gives to the writer that it is called with.
template <class Write>
void append(std::string& bytes, Write write) {
  writer to{gathering_writer(bytes)};
  write(to);
}

/// The same as a string of its own.
template <class Write>
std::string written(Write write) {
  std::string bytes;
  append(bytes, write);
  return bytes;
}

struct reader {
  byte_reader in;
  bool bad = false;

  bool failed() const { return bad || in.failed(); }
  void number(std::uint64_t& x) { x = in.varint(); }
  void integer(int& x) {
    auto wide = in.svarint();
    bad = bad || wide < INT32_MIN || wide > INT32_MAX;
    x = static_cast<int>(wide);
  }
  void wide(std::int64_t& x) { x = in.svarint(); }
  void flag(bool& x) { x = in.boolean(); }
  // No record has an infinity or a NaN.
  void real(double& x) {
    x = std::bit_cast<double>(in.u64());
    bad = bad || !std::isfinite(x);
  }
  void text(std::string& x) {
    auto found = in.view();
    x.clear();
    if (!found.empty())
      x.append(found);
  }
  void time(span& x) { x = span{in.svarint()}; }
  template <class Enum>
  void small(Enum& x, Enum last) {
    auto byte = in.u8();
    bad = bad || byte > static_cast<std::uint8_t>(last);
    x = static_cast<Enum>(byte);
  }
  template <class T, class Each>
  void list(std::vector<T>& xs, Each each) {
    for (auto n = in.count(); n > 0 && !failed(); --n)
      each(*this, xs.emplace_back());
  }
  template <class T, class Each>
  void map(std::map<std::string, T>& xs, Each each) {
    for (auto n = in.count(); n > 0 && !failed(); --n) {
      auto key = in.bytes();
      each(*this, xs[key]);
    }
  }
  template <class T, class Each>
  void maybe(std::optional<T>& x, Each each) {
    if (in.boolean())
      each(*this, x.emplace());
  }
};

/// T or const T: a record that is written is const.
template <class T, class Record>
concept is_a = std::same_as<std::remove_const_t<T>, Record>;

inline constexpr auto as_text = [](auto& a, auto& x) { a.text(x); };

// Without its time to live, which only some commands have.
template <class Archive, is_a<kv_operation> T>
void fields(Archive& a, T& x, kv_verb last = kv_verb_last) {
  auto& [verb, key, value, flags, index, session, ttl, asked_at] = x;
  a.small(verb, last);
  a.text(key);
  a.text(value);
  a.number(flags);
  a.number(index);
  a.text(session);
}

template <class Archive, is_a<kv_entry> T>
void fields(Archive& a, T& x) {
  auto& [key, value, flags, lock_index, session, created, modified] = x;
  a.text(key);
  a.text(value);
  a.number(flags);
  a.number(lock_index);
  a.text(*lend(session));
  a.number(created);
  a.number(modified);
}

inline constexpr auto as_fields = [](auto& a, auto& x) { fields(a, x); };

template <class Archive, is_a<raft_server> T>
void fields(Archive& a, T& x) {
  auto& [id, name, address, is_voter, in_term] = x;
  a.text(id);
  a.text(name);
  a.text(address);
  a.flag(is_voter);
  a.number(in_term);
}

template <class Archive, is_a<client_limit> T>
void fields(Archive& a, T& x) {
  auto& [id, rate, ttl, expires, created, modified] = x;
  a.text(id);
  a.number(rate);
  a.time(ttl);
  a.wide(expires);
  a.number(created);
  a.number(modified);
}

template <class Archive, is_a<roster> T>
void fields(Archive& a, T& x) {
  auto& [leader, servers] = x;
  fields(a, leader);
  a.list(servers, as_fields);
}

template <class Archive, is_a<journal_note> T>
void fields(Archive& a, T& x) {
  auto& [now, is_kept] = x;
  fields(a, now);
  a.flag(is_kept);
}

} // namespace praetor::model::archive
