#pragma once

// Further fields of records whose stored layout is fixed. The log and
// snapshots have them as entries of a map of the user's, under names that no
// user can give, or at the end of a text: a server that does not know them
// keeps them.

#include "protocol/base/assert.hpp"
#include "protocol/model/fields.hpp"
#include "protocol/model/records.hpp"

#include <array>

namespace praetor::model {

namespace later {

using texts = std::vector<std::string>;

inline constexpr char mark = '\1';

inline void put(string_map& to, std::string name, const std::string& text) {
  PRAETOR_ASSERT(name.starts_with(mark) && !text.empty());
  to.emplace(std::move(name), text);
}
inline void put(std::map<std::string, texts>& to, std::string name,
                const std::string& text) {
  to.emplace(std::move(name), texts{text});
}
inline std::string text_of(const std::string& value) {
  return value;
}
inline std::string text_of(const texts& value) {
  return value.empty() ? std::string() : value.front();
}

template <class Map>
bool has_marked(const Map& map) {
  auto at = map.lower_bound(std::string{mark});
  return at != map.end() && at->first.starts_with(mark);
}

/// Takes out the entries whose names begin with the mark.
template <class Map>
std::vector<typename Map::node_type> extract_marked(Map& from) {
  std::vector<typename Map::node_type> found;
  auto at = from.lower_bound(std::string{mark});
  while (at != from.end() && at->first.starts_with(mark))
    found.push_back(from.extract(at++));
  return found;
}

// A name of the user's own that begins with the mark gets another one.
template <class Map, class... Text>
Map packed(Map all, const Text&... more) {
  for (auto& own : extract_marked(all)) {
    own.key().insert(0, 1, mark);
    all.insert(std::move(own));
  }
  char which = '0';
  auto add = [&](const std::string& text) {
    if (!text.empty())
      put(all, {mark, which}, text);
    ++which;
  };
  (add(more), ...);
  return all;
}

/// Returns whether the map was absent.
template <class Map, class... Text>
bool unpack(Map& all, Text&... more) {
  std::array<std::string*, sizeof...(Text)> places{&more...};
  bool was_absent = false;
  for (auto& one : extract_marked(all)) {
    auto& name = one.key();
    auto which = name.size() == 2 ? static_cast<std::size_t>(name[1] - '0')
                                  : places.size();
    if (name.size() == 1)
      was_absent = true;
    else if (which < places.size())
      *places[which] = text_of(one.mapped());
    else {
      name.erase(0, 1);
      all.insert(std::move(one));
    }
  }
  return was_absent;
}

template <class Map, class... Text>
void field(archive::plain<archive::writer>& v, const Map& map,
           const Text&... more) {
  if ((more.empty() && ...) && !has_marked(map))
    return v.value(map);
  const auto all = packed(map, more...);
  v.value(all);
}
template <class Map, class... Text>
void field(archive::plain<archive::reader>& v, Map& map, Text&... more) {
  v.value(map);
  unpack(map, more...);
}

template <class... Text>
void field(archive::plain<archive::writer>& v,
           const std::optional<string_map>& map, const Text&... more) {
  if ((more.empty() && ...) && !(map && has_marked(*map)))
    return v.value(map);
  std::optional all = packed(map.value_or(string_map()), more...);
  if (!map)
    all->emplace(std::string{mark}, "");
  v.value(std::as_const(all));
}
template <class... Text>
void field(archive::plain<archive::reader>& v, std::optional<string_map>& map,
           Text&... more) {
  v.value(map);
  if (map && unpack(*map, more...))
    map.reset();
}

// The last mark counts, so a text that has one is followed by another.
inline void field(archive::plain<archive::writer>& v, const std::string& text,
                  const std::string& more) {
  if (more.empty() && text.find(mark) == text.npos)
    return v.value(text);
  const auto both = text + mark + more;
  v.value(both);
}
inline void field(archive::plain<archive::reader>& v, std::string& text,
                  std::string& more) {
  v.value(text);
  auto end = text.rfind(mark);
  if (end == text.npos)
    return more.clear();
  more = text.substr(end + 1);
  text.resize(end);
  PRAETOR_ASSERT(more.find(mark) == more.npos);
}

// Released servers know one field after a text, and keep a second as its tail.
inline constexpr std::string_view second_mark = "\2second\2";

inline void field(archive::plain<archive::writer>& v, const std::string& text,
                  const std::string& first, const std::string& second) {
  if (second.empty() && first.find(second_mark) == first.npos)
    return field(v, text, first);
  const auto both = first + std::string(second_mark) + second;
  field(v, text, both);
}
inline void field(archive::plain<archive::reader>& v, std::string& text,
                  std::string& first, std::string& second) {
  field(v, text, first);
  auto end = first.rfind(second_mark);
  if (end == first.npos)
    return second.clear();
  second = first.substr(end + second_mark.size());
  first.resize(end);
}

// A third field follows the second in the same way. It must be printable.
inline constexpr char third_mark = '\3';

inline void field(archive::plain<archive::writer>& v, const std::string& text,
                  const std::string& first, const std::string& second,
                  const std::string& third) {
  if (third.empty() && second.find(third_mark) == second.npos)
    return field(v, text, first, second);
  const auto both = second + third_mark + third;
  field(v, text, first, both);
}
inline void field(archive::plain<archive::reader>& v, std::string& text,
                  std::string& first, std::string& second, std::string& third) {
  field(v, text, first, second);
  auto end = second.rfind(third_mark);
  if (end == second.npos)
    return third.clear();
  third = second.substr(end + 1);
  second.resize(end);
}

} // namespace later

/// A map or a text of the user's, and in the log later fields with it.
template <class V, std::size_t N, class T, class... Text>
void field_with_later(V& v, const char (&name)[N], T& x, blank empty,
                      Text&... more) {
  if constexpr (requires { V::is_in_log_order; })
    later::field(v, x, more...);
  else
    v.field(name, x, empty);
}

/// The later fields themselves, which JSON has as members of the record.
template <class V, class Text>
void describe_later(V& v, Text& json) {
  if constexpr (requires { v.members(json); })
    v.members(json);
}

} // namespace praetor::model
