#include "http/cli/mistakes.hpp"

#include "http/cli/text.hpp"
#include "http/options.hpp"
#include "protocol/base/ascii.hpp"

#include <algorithm>

namespace praetor::http::cli {
namespace mistakes {
namespace {

using names = std::initializer_list<std::string_view>;

bool is_among(std::string_view name, names choices) {
  return std::ranges::find(choices, name) != choices.end();
}

// With an empty value, these would select a default or everything.
bool names_target(std::string_view flag_name) {
  return is_among(flag_name,
                  {"accessor-id", "data-dir", "datacenter", "dc", "domain",
                   "filename", "host", "http-addr", "id", "node", "only",
                   "prefix", "selector", "service", "session", "tag", "ttl",
                   "valid-datacenter", "writer"});
}

// The usage line has a word besides the options and the flags with their
// values.
bool takes_arguments(const command& what) {
  const auto words = split_list(what.arguments, ' ');
  for (std::size_t i = 0; i < words.size(); ++i) {
    if (words[i].starts_with('-'))
      i += words[i].find('=') == std::string::npos ? 1 : 0;
    else if (words[i] != "[options]")
      return true;
  }
  return false;
}

// Whether the argument is free text, which may be empty or begin with a dash.
bool is_data(const command& what, std::size_t position) {
  return position == 0
             ? is_among(what.path, {"cluster join", "event", "kv import"})
             : is_among(what.path, {"acl set-agent-token", "kv put"});
}

bool looks_like_flag(std::string_view word) {
  const auto name = flag_name_in(word);
  return !name.empty() && is_letter(name.front());
}

std::string flag_mistake(const flag_set& flags) {
  std::map<std::string, std::string> earlier;
  for (const auto& [name, value, is_separate] : flags.given()) {
    const auto& declared = flags.all().at(name);
    if (is_separate && flags.knows(flag_name_in(value)))
      return "The flag -" + name +
             " has no value, because another flag follows it. Use the form "
             "-NAME=VALUE.";
    if (declared.is_for_agent)
      continue;
    if (value.empty() && names_target(name))
      return "The value of -" + name +
             " is empty. Is a variable unset? For the default, omit the flag.";
    // A wrapper script may set connection flags that its caller overrides.
    if (declared.has_one_value && !declared.is_connection &&
        earlier.try_emplace(name, value).first->second != value)
      return "The flag -" + name +
             " takes one value, but has several. Run the command once for "
             "each.";
  }
  return flags.broken_relation();
}

std::string likely_flag(const flag_set& flags) {
  const auto& argument = flags.arguments().front();
  if (!flags.given().empty() && parse_bool(argument))
    if (const auto& last = flags.given().back().name;
        flags.all().at(last).is_boolean)
      return "-" + last + "=" + argument;
  for (const std::string name : {"service", "name", "accessor-id", "id"})
    if (flags.all().contains(name) && !flags.was_given(name))
      return "-" + name + "=" + (name.ends_with("id") ? "ID" : argument);
  return flags.all().contains("config-file") ? "-config-file=FILE" : "";
}

std::string surplus_mistake(const command& what, const flag_set& flags) {
  // These report surplus arguments themselves, in Consul's words.
  if (flags.arguments().empty() ||
      is_among(what.path, {"leave", "login", "logout"}))
    return {};
  const auto likely = likely_flag(flags);
  return "Too many arguments (expected 0, got " +
         std::to_string(flags.arguments().size()) + ")\n" +
         (likely.empty()
              ? "This command takes only flags, in the form -NAME=VALUE."
              : "Did you mean " + printable(likely) + "?");
}

std::string argument_mistake(const command& what, const flag_set& flags) {
  const auto& arguments = flags.arguments();
  const std::size_t own = what.path == std::string_view("lock")
                              ? child_arguments_start(what)
                          : passes_flags_on(what) ? 0
                                                  : arguments.size();
  for (std::size_t i = 0; i < std::min(own, arguments.size()); ++i) {
    const auto& word = arguments[i];
    const auto name = flag_name_in(word);
    if (word.empty() && !is_data(what, i))
      return "Argument " + std::to_string(i + 1) +
             " is empty. Is a variable unset?";
    if (i < flags.first_literal() &&
        (is_data(what, i) ? flags.knows(name) : looks_like_flag(word)))
      return "The flag -" + printable(name) +
             " must precede the first argument. If it is meant as an "
             "argument, put -- before it.";
  }
  return {};
}

} // namespace
} // namespace mistakes

bool changes_something(const command& what) {
  const std::string_view path = what.path;
  const auto verb = path.substr(path.rfind(' ') + 1);
  return !path.starts_with("catalog ") && !path.starts_with("troubleshoot ") &&
         !mistakes::is_among(
             verb, {"check", "decode", "diff", "explain", "exported-services",
                    "get", "get-config", "history", "imported-services",
                    "inspect", "list", "list-peers", "match", "preview", "read",
                    "ready", "state", "status", "translate-rules"}) &&
         !mistakes::is_among(path,
                             {"changes", "debug", "doctor", "help", "info",
                              "keygen", "kv export", "members", "monitor",
                              "operator clients", "operator external-checks",
                              "operator features", "operator usage instances",
                              "rtt", "validate", "version", "watch"});
}

flag_position flag_position_of(const command& what) {
  if (mistakes::is_among(what.path, {"cluster join", "cluster revoke",
                                     "cluster token revoke"}))
    return flag_position::anywhere;
  return changes_something(what) && !passes_flags_on(what)
             ? flag_position::first_with_late_end
             : flag_position::first;
}

std::size_t child_arguments_start(const command& what) {
  if (what.path == std::string_view("lock"))
    return 2; // after the prefix and the child's name
  return mistakes::is_among(what.path, {"exec", "watch"}) ? 1 : SIZE_MAX;
}

bool passes_flags_on(const command& what) {
  return mistakes::is_among(what.path,
                            {"connect envoy", "exec", "kubernetes server",
                             "lock", "migrate host", "validate", "watch"});
}

std::string find_mistake(const command& what, const flag_set& flags) {
  using namespace mistakes;
  auto mistake = takes_arguments(what) ? argument_mistake(what, flags)
                                       : surplus_mistake(what, flags);
  return mistake.empty() ? flag_mistake(flags) : mistake;
}

} // namespace praetor::http::cli
