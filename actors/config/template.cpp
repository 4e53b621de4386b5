#include "actors/config/template.hpp"

#include "actors/config/template_builtins.hpp"
#include "protocol/base/ascii.hpp"

#include <algorithm>
#include <cstdlib>
#include <utility>

namespace praetor::actors {
namespace {

/// Parentheses within parentheses; bounds the parser's stack.
constexpr int depth_max = 16;

/// Nested loops multiply their iterations.
constexpr int template_steps_max = 100'000;

/// The variables in scope, innermost last. The dot is the variable ".".
using template_scope = std::vector<std::pair<std::string, template_value>>;

result<template_value*> find_variable(template_scope& scope,
                                      const std::string& name) {
  for (auto entry = scope.rbegin(); entry != scope.rend(); ++entry)
    if (entry->first == name)
      return &entry->second;
  return bad_input("undefined variable \"" + name + "\"");
}

/// Evaluates one expression while it reads it.
class expression {
public:
  expression(std::string_view text, const template_list& all,
             template_scope& scope)
      : text_(text), all_(all), scope_(scope) {}

  result<template_value> whole() {
    auto value = pipeline(0);
    if (value && !at_end())
      return unexpected();
    return value;
  }

private:
  bool at_end() {
    text_.remove_prefix(
        std::min(text_.find_first_not_of(" \t\r\n"), text_.size()));
    return text_.empty();
  }

  bool take(char wanted) {
    if (at_end() || text_.front() != wanted)
      return false;
    text_.remove_prefix(1);
    return true;
  }

  error unexpected() {
    return at_end()
               ? bad_input("missing value for command")
               : bad_input("unexpected \"" + std::string(1, text_.front()) +
                           "\" in command");
  }

  std::string word() {
    std::size_t size = 0;
    while (size < text_.size() && (is_letter(text_[size]) ||
                                   is_digit(text_[size]) || text_[size] == '_'))
      ++size;
    std::string found(text_.substr(0, size));
    text_.remove_prefix(size);
    return found;
  }

  result<template_value> quoted() {
    char quote = text_.front();
    std::string out;
    for (std::size_t i = 1; i < text_.size(); ++i) {
      if (text_[i] == quote) {
        text_.remove_prefix(i + 1);
        return template_value(std::move(out));
      }
      bool is_escape = quote == '"' && text_[i] == '\\' && i + 1 < text_.size();
      char c = text_[is_escape ? ++i : i];
      out += is_escape && c == 'n' ? '\n' : is_escape && c == 't' ? '\t' : c;
    }
    return bad_input(quote == '"' ? "unterminated quoted string"
                                  : "unterminated raw quoted string");
  }

  bool at_operand() {
    return !at_end() && text_.front() != '|' && text_.front() != ')';
  }

  result<template_value> call(const std::string& name,
                              std::vector<template_value> args) {
    if (is_skipping_)
      return template_value();
    if (args.empty() && (name == "true" || name == "false"))
      return template_value(name == "true");
    return call_function(name, std::move(args), all_);
  }

  bool at_field() const {
    return text_.size() > 1 && text_[0] == '.' && is_letter(text_[1]);
  }

  result<template_value> operand(int depth) {
    auto value = term(depth);
    while (value && at_field()) {
      text_.remove_prefix(1);
      auto field = word();
      if (field == "Name" || field == "Flags" || field == "SockAddr")
        value = call("attr", {field == "SockAddr" ? "string" : field, *value});
      else if (field != "Interface") // embedded, so it has the same fields
        return bad_input("field \"" + field + "\" is not supported; use attr");
    }
    return value;
  }

  result<template_value> term(int depth) {
    char c = text_.front();
    if (c == '"' || c == '`')
      return quoted();
    if (c == '(') {
      text_.remove_prefix(1);
      auto value = pipeline(depth + 1);
      if (value && !take(')'))
        return bad_input("unclosed left paren");
      return value;
    }
    if (c == '.' || c == '$') {
      text_.remove_prefix(at_field() ? 0 : 1);
      auto variable = find_variable(scope_, c + word());
      if (!variable)
        return variable.failure();
      return **variable;
    }
    if (is_digit(c) || c == '-' || c == '+') {
      text_.remove_prefix(1);
      auto digits = c + word();
      std::int64_t number = std::strtoll(digits.c_str(), nullptr, 10);
      // `math` needs the sign of "+1".
      return std::to_string(number) == digits ? template_value(number)
                                              : template_value(digits);
    }
    if (is_letter(c))
      return call(word(), {});
    return unexpected();
  }

  result<template_value> command(std::vector<template_value> piped, int depth) {
    if (!at_operand())
      return unexpected();
    if (!is_letter(text_.front())) {
      if (!piped.empty())
        return bad_input("non executable command in pipeline");
      return operand(depth);
    }
    auto name = word();
    std::vector<template_value> given;
    bool was_skipping = is_skipping_;
    while (at_operand()) {
      auto value = operand(depth);
      if (!value)
        return value;
      is_skipping_ = is_skipping_ || name == (is_truthy(*value) ? "or" : "and");
      given.push_back(*std::move(value));
    }
    is_skipping_ = was_skipping;
    std::move(piped.begin(), piped.end(), std::back_inserter(given));
    return call(name, std::move(given));
  }

  result<template_value> pipeline(int depth) {
    if (depth > depth_max)
      return bad_input("too many parentheses");
    auto value = command({}, depth);
    while (value && take('|')) {
      std::vector<template_value> piped;
      piped.push_back(*std::move(value));
      value = command(std::move(piped), depth);
    }
    return value;
  }

  std::string_view text_;
  const template_list& all_;
  template_scope& scope_;
  bool is_skipping_ = false; // `and` or `or` already has its result
};

/// The end of an action, which may stand within quotes as well.
std::size_t find_close(std::string_view text) {
  if (text.starts_with("/*") || text.starts_with("- /*"))
    return text.find("}}", text.find("*/"));
  char quote = 0;
  for (std::size_t i = 0; i + 1 < text.size(); ++i) {
    if (quote == '"' && text[i] == '\\')
      ++i;
    else if (quote != 0)
      quote = text[i] == quote ? 0 : quote;
    else if (text[i] == '"' || text[i] == '`')
      quote = text[i];
    else if (text[i] == '}' && text[i + 1] == '}')
      return i;
  }
  return text.npos;
}

/// An action and the literal text before it.
struct template_action {
  std::string_view text;
  std::string_view keyword = {}; // empty: an expression; "/*": no action
  std::string_view pipeline = {};
  bool is_else = false;
  std::size_t next_branch = 0; // the position of the matching else or end
};

bool take_keyword(std::string_view& text, std::string_view keyword) {
  auto rest = text.substr(std::min(keyword.size(), text.size()));
  if (!text.starts_with(keyword) || (!rest.empty() && is_letter(rest[0])))
    return false;
  text = trimmed(rest);
  return true;
}

result<template_action> take_template_action(std::string_view& text) {
  auto open = text.find("{{");
  if (open == text.npos)
    return template_action{std::exchange(text, {}), "/*"};
  template_action action{text.substr(0, open)};
  text.remove_prefix(open + 2);
  auto close = find_close(text);
  if (close == text.npos)
    return bad_input("unexpected unclosed action in command");
  auto inner = text.substr(0, close);
  text.remove_prefix(close + 2);
  if (inner.size() > 1 && inner[0] == '-' && is_blank(inner[1])) {
    inner.remove_prefix(1);
    action.text =
        action.text.substr(0, action.text.find_last_not_of(" \t\r\n") + 1);
  }
  if (inner.size() > 1 && inner.back() == '-' && is_blank(inner.end()[-2])) {
    inner.remove_suffix(1);
    text.remove_prefix(
        std::min(text.find_first_not_of(" \t\r\n"), text.size()));
  }
  inner = trimmed(inner);
  for (std::string name : {"define", "template", "block"})
    if (take_keyword(inner, name))
      return fail(errc::unsupported,
                  "\"" + name + "\" is not supported in address templates");
  action.is_else = take_keyword(inner, "else");
  if (inner.starts_with("/*"))
    action.keyword = "/*";
  for (auto* keyword : {"if", "with", "range", "end", "break", "continue"})
    if (action.keyword.empty() && take_keyword(inner, keyword))
      action.keyword = keyword;
  action.pipeline = inner;
  return action;
}

result<std::vector<template_action>> parse_template(std::string_view text) {
  std::vector<template_action> actions;
  std::vector<std::size_t> open;
  while (!text.empty()) {
    auto action = take_template_action(text);
    if (!action)
      return action.failure();
    auto keyword = action->keyword;
    bool opens = keyword == "if" || keyword == "with" || keyword == "range";
    if (action->is_else && !opens &&
        !(keyword.empty() && action->pipeline.empty()))
      return bad_input("unexpected text after else");
    if (action->is_else || keyword == "end") {
      if (open.empty())
        return bad_input("unexpected {{else}} or {{end}}");
      actions[open.back()].next_branch = actions.size();
      open.pop_back();
    }
    if (action->is_else || opens)
      open.push_back(actions.size());
    if (std::ssize(open) > depth_max)
      return bad_input("too many nested blocks");
    actions.push_back(*action);
  }
  if (!open.empty())
    return bad_input("unexpected EOF: missing {{end}}");
  return actions;
}

class template_runner {
public:
  template_runner(std::vector<template_action> actions, template_list all)
      : actions_(std::move(actions)),
        all_(std::move(all)), scope_{{"$", all_}, {".", all_}} {}

  result<std::string> output() {
    if (auto ran = run_from(0); !ran)
      return ran.failure();
    if (!jump_.empty())
      return bad_input("{{" + std::string(jump_) + "}} outside {{range}}");
    return std::string(trimmed(out_));
  }

private:
  /// Evaluates a pipeline, and stores it in the variables before := or =.
  result<template_value> evaluate(std::string_view text,
                                  std::vector<std::string>& names) {
    auto equals = text.find('=');
    auto targets = text.substr(0, equals);
    if (!text.starts_with('$') || equals == text.npos ||
        !consists_of(targets, "$_,: \t"))
      return expression(text, all_, scope_).whole();
    auto value = expression(text.substr(equals + 1), all_, scope_).whole();
    if (!value)
      return value;
    auto comma = targets.find(',');
    if (comma != targets.npos)
      names.emplace_back(trimmed(targets.substr(0, comma)));
    names.emplace_back(trimmed(targets.substr(comma + 1), ": \t"));
    for (auto& name : names) {
      if (targets.ends_with(':'))
        scope_.emplace_back(name, template_value());
      auto variable = find_variable(scope_, name);
      if (!variable)
        return variable.failure();
      **variable = *value;
    }
    return value;
  }

  status run_loop(std::size_t body, const template_value& value,
                  const std::vector<std::string>& names) {
    auto* list = std::get_if<template_list>(&value);
    if (list == nullptr)
      return bad_input("range can't iterate over " + shown(value));
    auto outer = scope_.size();
    for (std::int64_t i = 0; i < std::ssize(*list); ++i) {
      template_list item{(*list)[i]};
      if (names.size() == 2)
        **find_variable(scope_, names.front()) = i;
      if (!names.empty())
        **find_variable(scope_, names.back()) = item;
      scope_.emplace_back(".", item);
      if (auto ran = run_from(body); !ran)
        return ran;
      scope_.resize(outer);
      if (std::exchange(jump_, {}) == "break")
        break;
    }
    return {};
  }

  /// Runs the first branch of a block whose condition holds.
  status run_block(std::size_t at) {
    for (; actions_[at].next_branch != 0; at = actions_[at].next_branch) {
      auto& branch = actions_[at];
      std::vector<std::string> names;
      auto value =
          evaluate(branch.keyword.empty() ? "true" : branch.pipeline, names);
      if (!value)
        return value.failure();
      if (!is_truthy(*value))
        continue;
      if (branch.keyword == "range")
        return run_loop(at + 1, *value, names);
      if (branch.keyword == "with")
        scope_.emplace_back(".", *value);
      return run_from(at + 1);
    }
    return {};
  }

  /// Runs up to the end of the enclosing branch.
  status run_from(std::size_t at) {
    for (; at < actions_.size() && jump_.empty(); ++at) {
      if (++steps_ > template_steps_max || out_.size() > template_bytes_max)
        return bad_input("the template exceeds the limit of " +
                         std::to_string(template_steps_max) + " steps or " +
                         std::to_string(template_bytes_max) + " bytes");
      auto& action = actions_[at];
      out_ += action.text;
      if (action.is_else || action.keyword == "end")
        break;
      if (action.next_branch != 0) {
        auto outer = scope_.size();
        if (auto ran = run_block(at); !ran)
          return ran;
        scope_.resize(outer);
        while (actions_[at].next_branch != 0)
          at = actions_[at].next_branch;
      } else if (action.keyword.empty()) {
        std::vector<std::string> names;
        auto value = evaluate(action.pipeline, names);
        if (!value)
          return value.failure();
        out_ += names.empty() ? shown(*value) : "";
      } else if (action.keyword != "/*") {
        jump_ = action.keyword;
      }
    }
    return {};
  }

  std::vector<template_action> actions_;
  template_list all_;
  template_scope scope_;
  std::string out_;
  std::string_view jump_; // a pending "break" or "continue"
  int steps_ = 0;
};

} // namespace

result<std::string> expand_template(std::string_view text,
                                    const std::vector<interface_address>& all) {
  auto actions = parse_template(text);
  if (!actions)
    return actions.failure();
  return template_runner(*std::move(actions), make_template_list(all)).output();
}

} // namespace praetor::actors
