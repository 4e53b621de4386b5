#include "actors/config/template_builtins.hpp"

#include "http/client/client.hpp"
#include "http/json/read.hpp"
#include "http/uri.hpp"

#include <algorithm>
#include <array>
#include <charconv>

namespace praetor::actors {
namespace go_builtins {
namespace {

using values = std::vector<template_value>;
using outcome = result<template_value>;

result<std::string> format_verb(char verb, const template_value& value) {
  const auto* number = std::get_if<std::int64_t>(&value);
  if (verb == 'v' || verb == 's' || (verb == 'd' && number != nullptr) ||
      (verb == 't' && std::holds_alternative<bool>(value)))
    return shown(value);
  if (verb == 'q')
    return http::canonical_json(boost::json::value(shown(value)));
  if (verb != 'x' || number == nullptr)
    return bad_input(std::string("%") + verb + " is not supported for \"" +
                     shown(value) + "\"");
  std::array<char, 20> digits{};
  return std::string(
      digits.begin(),
      std::to_chars(digits.begin(), digits.end(), *number, 16).ptr);
}

// Consumes a directive, such as "03d", that follows a percent sign.
result<std::string> format_directive(std::string_view& format,
                                     const template_value& value) {
  const bool is_left_aligned = format.starts_with('-');
  const char padding = format.starts_with('0') ? '0' : ' ';
  format.remove_prefix(is_left_aligned ? 1 : 0);
  std::uint8_t width = 0;
  auto parsed = std::from_chars(format.begin(), format.end(), width);
  format.remove_prefix(parsed.ptr - format.begin());
  if (format.empty() || parsed.ec == std::errc::result_out_of_range)
    return bad_input("expected a verb with a width of at most 255 after %");
  auto text = format_verb(format.front(), value);
  format.remove_prefix(1);
  if (text && text->size() < width) {
    const std::size_t sign = padding == '0' && text->starts_with('-') ? 1 : 0;
    text->insert(is_left_aligned ? text->size() : sign, width - text->size(),
                 padding);
  }
  return text;
}

outcome print_formatted(std::string_view, const values& args) {
  const auto whole = shown(args[0]);
  std::string out;
  std::size_t used = 1;
  for (std::string_view format = whole; !format.empty();) {
    const char c = format.front();
    const bool is_escaped = format.starts_with("%%");
    format.remove_prefix(is_escaped ? 2 : 1);
    if (c != '%' || is_escaped) {
      out += c;
      continue;
    }
    if (used == args.size())
      return bad_input("too few arguments for the format");
    auto text = format_directive(format, args[used++]);
    if (!text)
      return text.failure();
    out += *text;
  }
  if (used < args.size())
    return bad_input("too many arguments for the format");
  return template_value(out);
}

outcome print_plain(std::string_view name, const values& args) {
  auto is_text = [&](std::size_t i) {
    return std::holds_alternative<std::string>(args[i]);
  };
  std::string out;
  for (std::size_t i = 0; i < args.size(); ++i) {
    if (i > 0 && (name == "println" || (!is_text(i - 1) && !is_text(i))))
      out += ' ';
    out += shown(args[i]);
  }
  if (name == "urlquery")
    return template_value(http::encode_query(out));
  return template_value(name == "println" ? out + "\n" : out);
}

// -1 for a value that has no length.
std::int64_t length_of(const template_value& value) {
  if (const auto* text = std::get_if<std::string>(&value))
    return std::ssize(*text);
  const auto* list = std::get_if<template_list>(&value);
  return list == nullptr ? -1 : std::ssize(*list);
}

outcome sequence(std::string_view name, const values& args) {
  const auto length = length_of(args[0]);
  if (length < 0)
    return bad_input("expected a string or a list of addresses");
  if (name == "len")
    return template_value(length);
  std::array<std::int64_t, 2> bounds = {0, length};
  for (std::size_t i = 1; i < args.size(); ++i) {
    const auto* bound = std::get_if<std::int64_t>(&args[i]);
    if (bound == nullptr || *bound < bounds[0] || *bound > length ||
        (name == "index" && *bound == length))
      return bad_input("index out of range: " + shown(args[i]));
    bounds.at(i - 1) = *bound;
  }
  const auto begin = bounds[0];
  const auto end = name == "index" ? begin + 1 : bounds[1];
  if (const auto* list = std::get_if<template_list>(&args[0]))
    return template_value(
        template_list(list->begin() + begin, list->begin() + end));
  auto part = shown(args[0]).substr(begin, end - begin);
  if (name == "index")
    return template_value(std::int64_t{static_cast<unsigned char>(part[0])});
  return template_value(part);
}

outcome logic(std::string_view name, const values& args) {
  if (name == "not")
    return template_value(!is_truthy(args[0]));
  for (const auto& value : args)
    if (is_truthy(value) == (name == "or"))
      return value;
  return args.back();
}

outcome comparison(std::string_view name, const values& args) {
  const auto* number = std::get_if<std::int64_t>(&args[0]);
  for (std::size_t i = 1; i < args.size(); ++i) {
    if (args[i].index() != args[0].index())
      return bad_input("incompatible types for comparison");
    const auto order = number != nullptr
                           ? *number <=> std::get<std::int64_t>(args[i])
                           : shown(args[0]) <=> shown(args[i]);
    const std::string_view satisfied = order < 0   ? "lt le ne"
                                       : order > 0 ? "gt ge ne"
                                                   : "eq le ge";
    if (satisfied.find(name) != std::string_view::npos)
      return template_value(true);
  }
  return template_value(false);
}

struct builtin {
  std::string_view name;
  std::size_t args_min;
  std::size_t args_max;
  outcome (*call)(std::string_view name, const values& args);
};

constexpr std::size_t many = SIZE_MAX;
constexpr builtin table[] = {
    {"printf", 1, many, print_formatted},
    {"print", 0, many, print_plain},
    {"println", 0, many, print_plain},
    {"urlquery", 0, many, print_plain},
    {"len", 1, 1, sequence},
    {"index", 2, 2, sequence},
    {"slice", 1, 3, sequence},
    {"and", 1, many, logic},
    {"or", 1, many, logic},
    {"not", 1, 1, logic},
    {"eq", 2, many, comparison},
    {"ne", 2, 2, comparison},
    {"lt", 2, 2, comparison},
    {"le", 2, 2, comparison},
    {"gt", 2, 2, comparison},
    {"ge", 2, 2, comparison},
};

} // namespace
} // namespace go_builtins

bool is_truthy(const template_value& value) {
  if (const auto* flag = std::get_if<bool>(&value))
    return *flag;
  const auto* number = std::get_if<std::int64_t>(&value);
  return (number != nullptr ? *number : go_builtins::length_of(value)) != 0;
}

result<template_value> call_builtin(const std::string& name,
                                    const std::vector<template_value>& args) {
  const auto* row =
      std::ranges::find(go_builtins::table, name, &go_builtins::builtin::name);
  if (row == std::end(go_builtins::table))
    return fail(errc::unsupported, "function \"" + name + "\" not defined");
  if (args.size() < row->args_min || args.size() > row->args_max)
    return bad_input("wrong number of args for " + name + ": got " +
                     std::to_string(args.size()));
  auto value = row->call(name, args);
  if (!value)
    return named("error calling " + name, value.failure());
  if (shown(*value).size() > template_bytes_max)
    return bad_input("the result of " + name + " exceeds the limit of " +
                     std::to_string(template_bytes_max) + " bytes");
  return value;
}

} // namespace praetor::actors
