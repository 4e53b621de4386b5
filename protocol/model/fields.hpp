#pragma once

// The words in which `describe(v, x)` lists the fields of a record x, once for
// all formats: the binary one of the log and of snapshots, JSON in both
// directions, and Consul's snapshots. The visitor v of a format has
//
//   v.field(name, x, blank)   for a field;
//   v.detail(name, x, blank)  for one that JSON leaves out of lists of records;
//   v.unseen(name, x)         for one that JSON does not have.
//
// Fields come in the order of the log.

#include "protocol/model/archive.hpp"

#include <array>
#include <type_traits>

namespace praetor::model {

using archive::is_a;

/// What JSON has in place of an empty field.
enum class blank : std::uint8_t {
  left_out,
  shown,
  null_in_lists, // left out of a record alone
};

// Text with a meaning of its own. A record that is written is const, so each
// holds a reference to either kind of text.

/// Any bytes; base64 in JSON.
template <class T>
struct binary_text {
  T& text;
};
/// An object of the user's own, as JSON.
template <class T>
struct object_text {
  T& text;
};
/// Shown only to those who may see it.
template <class T>
struct secret_text {
  T& text;
};

/// Two groups of fields in the order of the log. JSON has the second first.
template <class V, class First, class Second>
void swapped(V&, First first, Second second) {
  if constexpr (requires { V::is_in_log_order; }) {
    first();
    second();
  } else {
    second();
    first();
  }
}

template <class T>
struct is_list : std::false_type {};
template <class T>
struct is_list<std::vector<T>> : std::true_type {};
template <class T>
struct is_map : std::false_type {};
template <class T>
struct is_map<std::map<std::string, T>> : std::true_type {};
template <class T>
struct is_array : std::false_type {};
template <class T, std::size_t N>
struct is_array<std::array<T, N>> : std::true_type {};
template <class T>
struct is_optional : std::false_type {};
template <class T>
struct is_optional<std::optional<T>> : std::true_type {};

namespace archive {

/// Writes or reads the fields in order, without their names.
template <class Archive>
struct plain {
  static constexpr bool is_in_log_order = true;
  Archive& a;

  template <class T>
  void field(const char*, T&& x, blank) {
    value(x);
  }
  template <class T>
  void detail(const char*, T&& x, blank) {
    value(x);
  }
  template <class T>
  void unseen(const char*, T& x) {
    value(x);
  }

  template <class T>
  void value(binary_text<T>& x) {
    a.text(x.text);
  }
  template <class T>
  void value(object_text<T>& x) {
    a.text(x.text);
  }
  template <class T>
  void value(secret_text<T>& x) {
    a.text(x.text);
  }
  template <class T>
  void value(T& x) {
    using bare = std::remove_const_t<T>;
    auto each = [](auto& b, auto& one) {
      plain<std::remove_reference_t<decltype(b)>>{b}.value(one);
    };
    if constexpr (std::is_same_v<bare, std::string>)
      a.text(x);
    else if constexpr (std::is_same_v<bare, bool>)
      a.flag(x);
    else if constexpr (std::is_same_v<bare, int>)
      a.integer(x);
    else if constexpr (std::is_same_v<bare, std::int64_t>)
      a.wide(x);
    else if constexpr (std::is_same_v<bare, std::uint64_t>)
      a.number(x);
    else if constexpr (std::is_same_v<bare, double>)
      a.real(x);
    else if constexpr (std::is_same_v<bare, span>)
      a.time(x);
    else if constexpr (is_array<bare>::value)
      for (auto& one : x)
        value(one);
    else if constexpr (is_list<bare>::value)
      a.list(x, each);
    else if constexpr (is_map<bare>::value)
      a.map(x, each);
    else if constexpr (is_optional<bare>::value)
      a.maybe(x, each);
    else
      describe(*this, x);
  }
};

template <class Archive, class T>
requires requires(plain<Archive>& v, T& x) {
  describe(v, x);
}
void fields(Archive& a, T& x) {
  plain<Archive>{a}.value(x);
}

/// Writes or reads fields that have no names. Their types decide the format.
template <class Archive, class... Field>
void in_order(Archive& a, Field&... each) {
  (plain<Archive>{a}.value(each), ...);
}

} // namespace archive
} // namespace praetor::model
