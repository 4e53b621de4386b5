#pragma once

// What the tables of settings are written with. A row names the member that
// holds the value, and its type, its default and how it is read follow from
// that member.

#include "actors/config/settings.hpp"
#include "http/json/free_form.hpp"
#include "protocol/base/duration.hpp"

#include <concepts>
#include <sstream>

namespace praetor::actors::rows {

template <class T>
constexpr std::string_view type_name() {
  if constexpr (std::same_as<T, std::string>)
    return "string";
  else if constexpr (std::same_as<T, bool> ||
                     std::same_as<T, std::optional<bool>>)
    return "boolean";
  else if constexpr (std::same_as<T, span>)
    return "duration";
  else if constexpr (std::same_as<T, double>)
    return "number";
  else if constexpr (std::integral<T>)
    return "integer";
  else if constexpr (std::same_as<T, std::vector<std::string>>)
    return "list of strings";
  else if constexpr (std::same_as<T, std::map<std::string, span>>)
    return "map of durations";
  else
    return "map of strings";
}

template <class T>
std::string shown(const T& x) {
  std::ostringstream out;
  if constexpr (std::same_as<T, std::string>) {
    out << (x.empty() ? "" : "\"" + x + "\"");
  } else if constexpr (std::same_as<T, bool>) {
    out << (x ? "true" : "false");
  } else if constexpr (std::same_as<T, std::optional<bool>>) {
    out << (x ? shown(*x) : "");
  } else if constexpr (std::same_as<T, span>) {
    out << '"' << format_duration(x) << '"';
  } else if constexpr (std::integral<T> || std::same_as<T, double>) {
    out << x;
  } else if constexpr (std::same_as<T, std::vector<std::string>>) {
    for (auto& one : x)
      out << (&one == &x.front() ? "[" : ", ") << '"' << one << '"';
    out << (x.empty() ? "" : "]");
  } else {
    for (auto& [name, one] : x)
      out << (name == x.begin()->first ? "{ " : ", ") << '"' << name
          << "\" = " << shown(one);
    out << (x.empty() ? "" : " }");
  }
  return out.str();
}

inline void take(section_reader& in, std::string_view name, std::string& x) {
  in.text(name, x);
}
inline void take(section_reader& in, std::string_view name, bool& x) {
  in.flag(name, x);
}
inline void take(section_reader& in, std::string_view name,
                 std::optional<bool>& x) {
  in.flag(name, x);
}
inline void take(section_reader& in, std::string_view name, span& x) {
  in.duration(name, x);
}
inline void take(section_reader& in, std::string_view name, double& x) {
  in.real(name, x);
}
inline void take(section_reader& in, std::string_view name, int& x) {
  in.integer(name, x);
}
inline void take(section_reader& in, std::string_view name, std::int64_t& x) {
  in.integer(name, x);
}
inline void take(section_reader& in, std::string_view name, std::uint64_t& x) {
  in.natural(name, x);
}
inline void take(section_reader& in, std::string_view name, std::uint32_t& x) {
  in.natural(name, x);
}
inline void take(section_reader& in, std::string_view name,
                 std::vector<std::string>& x) {
  in.texts(name, x);
}
inline void take(section_reader& in, std::string_view name,
                 model::string_map& x) {
  in.text_map(name, x);
}
inline void take(section_reader& in, std::string_view name,
                 std::map<std::string, span>& x) {
  in.duration_map(name, x);
}

/// `Get` gives the member of a draft.
template <auto Get>
constexpr setting held(std::string_view key, std::string_view field,
                       std::string_view about, bool is_reloadable) {
  using T = std::remove_cvref_t<decltype(Get(std::declval<config_draft&>()))>;
  setting made{key, about, field, type_name<T>()};
  made.is_reloadable = is_reloadable;
  made.usual = [] {
    config_draft fresh;
    return shown(Get(fresh));
  };
  made.value = [](config_draft& draft) { return shown(Get(draft)); };
  made.read = [](const setting& self, section_reader& in, config_draft& into) {
    take(in, self.name(), Get(into));
  };
  return made;
}

/// A key that nothing acts on. Whoever sets it to something else than
/// `Usual`, which describes what happens anyway, is told.
template <auto Usual>
constexpr setting idle(std::string_view key, std::string_view why) {
  using T = decltype(Usual());
  setting made{key, why, "", type_name<T>(), false};
  made.usual = [] { return shown(Usual()); };
  made.read = [](const setting& self, section_reader& in, config_draft& into) {
    auto x = Usual();
    take(in, self.name(), x);
    if (x != Usual())
      into.idle_keys.insert(&self);
  };
  return made;
}

/// The same for a value that is judged all the same, or shown.
template <auto Get>
constexpr setting idle_member(std::string_view key, std::string_view why) {
  auto made = held<Get>(key, "", why, false);
  made.has_effect = false;
  made.read = [](const setting& self, section_reader& in, config_draft& into) {
    if (!in.has(self.name()))
      return;
    take(in, self.name(), Get(into));
    config_draft fresh;
    if (Get(into) != Get(fresh))
      into.idle_keys.insert(&self);
  };
  return made;
}

/// A whole section that nothing acts on.
constexpr setting idle_section(std::string_view key, std::string_view why) {
  setting made{key, why, "", "object", false};
  made.read = [](const setting& self, section_reader& in, config_draft& into) {
    auto* given = in.any_object(self.name());
    auto* enabled = given ? given->if_contains("enabled") : nullptr;
    bool is_off = enabled && enabled->is_bool() && !enabled->get_bool();
    if (given && !given->empty() && !is_off)
      into.idle_keys.insert(&self);
  };
  return made;
}

/// A held value that `validate -explain` hides.
constexpr setting secret(setting made) {
  made.is_secret = true;
  return made;
}

/// A free-form value of which diagnostics show only `public_fields`.
constexpr setting secret_except(std::string_view public_fields, setting row) {
  row.public_fields = public_fields;
  return row;
}

/// What no member alone can hold.
constexpr setting
special(std::string_view key, std::string_view type, std::string_view about,
        void (*read)(const setting&, section_reader&, config_draft&)) {
  setting made{key, about, "", type};
  made.read = read;
  return made;
}

} // namespace praetor::actors::rows

/// A key that counts when the agent starts, and one that a reload applies.
#define FIXED(key, member, about)                                              \
  rows::held < [](config_draft & draft) -> auto& {                             \
    return draft.member;                                                       \
  }                                                                            \
  > (key, #member, about, false)
#define RELOADED(key, member, about)                                           \
  rows::held < [](config_draft & draft) -> auto& {                             \
    return draft.member;                                                       \
  }                                                                            \
  > (key, #member, about, true)
/// A key that counts when the agent starts, and whose value is hidden.
#define SECRET(key, member, about) rows::secret(FIXED(key, member, about))
/// A key that a reload applies, and whose value is hidden.
#define RELOADED_SECRET(key, member, about)                                    \
  rows::secret(RELOADED(key, member, about))
/// A key without effect, what happens anyway, and why.
#define IDLE_MEMBER(key, member, why)                                          \
  rows::idle_member < [](config_draft & draft) -> auto& {                      \
    return draft.member;                                                       \
  }                                                                            \
  > (key, why)
#define IDLE(key, usual, why) rows::idle<[] { return usual; }>(key, why)
