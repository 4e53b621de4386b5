#include "http/cli/flags.hpp"

#include "http/client/settings.hpp"
#include "http/options.hpp"
#include "http/text_layout.hpp"
#include "protocol/base/duration.hpp"
#include "protocol/base/strings.hpp"
#include "protocol/base/suggestion.hpp"

#include <algorithm>
#include <charconv>

namespace praetor::http::cli {
namespace {

error parse_error(const std::string& expected) {
  return bad_input("parse error: expected " + expected);
}

/// Numbers may carry a sign and, as in Go, a base: 0x1f, 0o17, 0b1.
template <class Number>
std::optional<Number> parse_number(std::string text) {
  bool negative = false;
  if (!text.empty() && (text[0] == '-' || text[0] == '+')) {
    negative = text[0] == '-';
    text.erase(0, 1);
  }
  int base = 10;
  if (text.size() > 2 && text[0] == '0') {
    auto mark = text[1] | 0x20;
    base = mark == 'x' ? 16 : mark == 'o' ? 8 : mark == 'b' ? 2 : 10;
    if (base != 10)
      text.erase(0, 2);
  }
  if (text.empty() || text[0] == '-' ||
      (negative && std::is_unsigned_v<Number>))
    return std::nullopt;
  if (negative)
    text.insert(0, "-");
  Number value = 0;
  auto [end, problem] =
      std::from_chars(text.data(), text.data() + text.size(), value, base);
  if (problem != std::errc() || end != text.data() + text.size())
    return std::nullopt;
  return value;
}

template <class Number>
flag number_flag(Number& to, std::string help) {
  auto set = [&to](const std::string& text) -> status {
    auto value = parse_number<Number>(text);
    if (!value)
      return parse_error(std::is_signed_v<Number> ? "an integer"
                                                  : "a non-negative integer");
    to = *value;
    return {};
  };
  return {.help = std::move(help),
          .placeholder = std::is_signed_v<Number> ? "int" : "uint",
          .set = set,
          .has_one_value = true};
}

template <class Bool>
flag boolean_flag(Bool& to, std::string help) {
  auto set = [&to](const std::string& text) -> status {
    auto value = parse_bool(text);
    if (!value)
      return bad_input("expected true or false");
    to = *value;
    return {};
  };
  return {.help = std::move(help),
          .is_boolean = true,
          .set = set,
          .has_one_value = true};
}

template <class Text>
flag text_flag(Text& to, std::string help) {
  auto set = [&to](const std::string& text) -> status {
    to = text;
    return {};
  };
  return {.help = std::move(help),
          .placeholder = "string",
          .set = set,
          .has_one_value = true};
}

} // namespace

bool is_help_flag(std::string_view word) {
  return word == "-h" || word == "-help" || word == "--help";
}

std::string_view flag_name_in(std::string_view word) {
  if (!word.starts_with('-'))
    return {};
  word.remove_prefix(word.starts_with("--") ? 2 : 1);
  return word.substr(0, word.find('='));
}

void flag_set::add(const std::string& name, flag what) {
  PRAETOR_ASSERT(!name.empty() && name[0] != '-');
  PRAETOR_ASSERT(what.set != nullptr);
  bool fresh = flags_.emplace(name, std::move(what)).second;
  PRAETOR_ASSERT(fresh);
}

void flag_set::boolean(const std::string& name, bool& to, std::string help) {
  add(name, boolean_flag(to, std::move(help)));
}

void flag_set::boolean(const std::string& name, std::optional<bool>& to,
                       std::string help) {
  add(name, boolean_flag(to, std::move(help)));
}

void flag_set::text(const std::string& name, std::string& to,
                    std::string help) {
  add(name, text_flag(to, std::move(help)));
}

void flag_set::text(const std::string& name, std::optional<std::string>& to,
                    std::string help) {
  add(name, text_flag(to, std::move(help)));
}

void flag_set::texts(const std::string& name, std::vector<std::string>& to,
                     std::string help) {
  auto set = [&to](const std::string& text) -> status {
    to.push_back(text);
    return {};
  };
  add(name, {.help = std::move(help) + " May be specified multiple times.",
             .placeholder = "value",
             .set = set});
}

void flag_set::number(const std::string& name, std::int64_t& to,
                      std::string help) {
  add(name, number_flag(to, std::move(help)));
}

void flag_set::number(const std::string& name, std::uint64_t& to,
                      std::string help) {
  add(name, number_flag(to, std::move(help)));
}

void flag_set::duration(const std::string& name, span& to, std::string help) {
  auto set = [&to](const std::string& text) -> status {
    auto value = parse_duration(text);
    if (!value)
      return parse_error("a duration such as 30s");
    to = *value;
    return {};
  };
  add(name, {.help = std::move(help),
             .placeholder = "duration",
             .set = set,
             .has_one_value = true});
}

void flag_set::pairs(const std::string& name,
                     std::map<std::string, std::string>& to, std::string help) {
  auto set = [&to](const std::string& text) -> status {
    auto equals = text.find('=');
    if (equals == std::string::npos)
      return bad_input("Missing \"=\" value in argument: " + text);
    to[text.substr(0, equals)] = text.substr(equals + 1);
    return {};
  };
  add(name, {.help = std::move(help) + " May be specified multiple times.",
             .placeholder = "key=value",
             .set = set});
}

void flag_set::reject(std::string pattern, std::string reason,
                      std::string allowed_value) {
  rejections_.push_back(
      {std::move(pattern), std::move(reason), std::move(allowed_value)});
}

void flag_set::needs(std::string name, std::vector<std::string> any_of) {
  relations_.push_back({std::move(name), std::move(any_of), true});
}

void flag_set::excludes(std::string name, std::vector<std::string> others) {
  relations_.push_back({std::move(name), std::move(others), false});
}

bool flag_set::rejection::matches(std::string_view name) const {
  auto star = pattern.find('*');
  return name.substr(0, star) == pattern.substr(0, star);
}

bool flag_set::knows(std::string_view name) const {
  return flags_.contains(std::string(name)) ||
         std::ranges::any_of(rejections_, [&](const rejection& unsupported) {
           return unsupported.matches(name);
         });
}

bool flag_set::was_given(std::string_view name) const {
  return std::ranges::count(given_, name, &given_flag::name) > 0;
}

bool flag_set::is_in_effect(std::string_view name) const {
  return std::ranges::any_of(given_, [&](const given_flag& one) {
    return one.name == name && (!flags_.at(one.name).is_boolean ||
                                parse_bool(one.value).value_or(false));
  });
}

std::string flag_set::broken_relation() const {
  for (const auto& [name, others, is_needed] : relations_) {
    if (!is_in_effect(name))
      continue;
    auto other = std::ranges::find_if(
        others, [this](const auto& one) { return is_in_effect(one); });
    if (is_needed && other == others.end())
      return "The flag -" + name + " requires -" + join_with(others, " or -");
    if (!is_needed && other != others.end())
      return "The flag -" + name + " cannot be combined with -" + *other;
  }
  return {};
}

status
flag_set::check_undeclared(const std::string& name,
                           const std::optional<std::string>& value) const {
  for (const auto& unsupported : rejections_) {
    if (!unsupported.matches(name))
      continue;
    const auto& [pattern, reason, allowed_value] = unsupported;
    if (!allowed_value.empty() && (value == allowed_value || value == ""))
      return {};
    return bad_input("The flag -" + name + " is not supported: " + reason);
  }
  std::vector<std::string_view> names;
  for (const auto& known : flags_)
    names.push_back(known.first);
  return bad_input("flag provided but not defined: -" + name +
                   did_you_mean("-", name, names));
}

status flag_set::take(const std::string& word,
                      const std::vector<std::string>& words,
                      std::size_t& next) {
  auto name = word.substr(word[1] == '-' ? 2 : 1);
  if (name.empty() || name[0] == '-' || name[0] == '=')
    return bad_input("bad flag syntax: " + word);
  std::optional<std::string> value;
  if (auto equals = name.find('='); equals != std::string::npos) {
    value = name.substr(equals + 1);
    name.resize(equals);
  }
  auto found = flags_.find(name);
  if (found == flags_.end()) {
    if (!value && next < words.size())
      value = words[next++];
    return check_undeclared(name, value);
  }
  const auto& what = found->second;
  if (!value && what.is_boolean)
    value = "true";
  const bool is_separate = !value;
  if (!value && next < words.size())
    value = words[next++];
  if (!value)
    return bad_input("flag needs an argument: -" + name);
  given_.push_back({name, *value, is_separate});
  auto set = what.set(*value);
  if (set)
    return {};
  if (what.is_boolean)
    return bad_input("invalid boolean value \"" + *value + "\" for -" + name +
                     ": " + set.failure().text);
  return bad_input("invalid value \"" + *value + "\" for flag -" + name + ": " +
                   set.failure().text);
}

status flag_set::parse(const std::vector<std::string>& words,
                       flag_position position) {
  given_.clear();
  arguments_.clear();
  std::size_t next = 0;
  while (next < words.size()) {
    const auto& word = words[next++];
    const bool may_be_flag =
        arguments_.empty() || position == flag_position::anywhere;
    if (word == "--" &&
        (may_be_flag || (position == flag_position::first_with_late_end &&
                         next < words.size())))
      break;
    if (!may_be_flag || word.size() < 2 || word[0] != '-')
      arguments_.push_back(word);
    else if (auto taken = take(word, words, next); !taken)
      return taken;
  }
  first_literal_ = arguments_.size();
  arguments_.insert(arguments_.end(),
                    words.begin() + static_cast<std::ptrdiff_t>(next),
                    words.end());
  return {};
}

std::string did_you_mean(std::string_view prefix, std::string_view typed,
                         const std::vector<std::string_view>& names) {
  auto closest = closest_name(typed, names);
  if (!closest)
    return {};
  return "\nDid you mean " + std::string(prefix) + std::string(*closest) + "?";
}

std::string flag_set::help(const std::string& dashes) const {
  std::string out;
  auto section_of = [](const flag& declared) {
    if (declared.is_connection)
      return "HTTP API";
    return declared.is_for_agent ? "Agent" : "Command";
  };
  for (const std::string section : {"HTTP API", "Command", "Agent"}) {
    std::string part;
    for (const auto& [name, what] : flags_) {
      if (section_of(what) != section)
        continue;
      part += "\n  " + dashes + name;
      part += what.placeholder.empty() ? "" : "=<" + what.placeholder + ">";
      part += '\n' + wrapped(what.help, 5, 72);
    }
    if (!part.empty())
      out.append("\n" + section).append(" Options\n").append(part);
  }
  return out;
}

} // namespace praetor::http::cli
