#pragma once

// Flags as Go's `flag` package reads them: one or two dashes, `-x=v` or
// `-x v`; a boolean takes no separate value; the first argument that is not a
// flag, or `--`, ends them.

#include "protocol/base/result.hpp"
#include "protocol/base/time.hpp"

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace praetor::http::cli {

struct flag {
  std::string help;
  std::string placeholder = {}; // what stands for the value in the help
  bool is_boolean = false;
  bool is_connection = false; // shown under the options of the HTTP API
  /// Takes a value; the error is the reason alone.
  std::function<status(const std::string&)> set;
  bool is_for_agent = false;  // shown after the command's own options
  bool has_one_value = false; // a repetition would replace the value
};

struct given_flag {
  std::string name;
  std::string value;
  bool is_separate = false; // the value was the next word
};

enum class flag_position : unsigned char {
  first,
  /// As `first`, but `--` may also stand between the arguments.
  first_with_late_end,
  anywhere,
};

bool is_help_flag(std::string_view word);

/// "NAME" of "-NAME", "--NAME" and "-NAME=VALUE"; empty for any other word.
std::string_view flag_name_in(std::string_view word);

class flag_set {
public:
  void boolean(const std::string& name, bool& to, std::string help);
  void boolean(const std::string& name, std::optional<bool>& to,
               std::string help);
  void text(const std::string& name, std::string& to, std::string help);
  void text(const std::string& name, std::optional<std::string>& to,
            std::string help);
  void texts(const std::string& name, std::vector<std::string>& to,
             std::string help);
  void number(const std::string& name, std::int64_t& to, std::string help);
  void number(const std::string& name, std::uint64_t& to, std::string help);
  void duration(const std::string& name, span& to, std::string help);
  /// key=value, repeatable.
  void pairs(const std::string& name, std::map<std::string, std::string>& to,
             std::string help);
  void add(const std::string& name, flag what);
  /// Reports an undeclared flag as unsupported, unless it has `allowed_value`.
  /// A `*` at the end of the pattern matches any suffix.
  void reject(std::string pattern, std::string reason,
              std::string allowed_value = {});

  /// These two declare what `broken_relation` checks. A boolean flag counts
  /// only if it is true.
  void needs(std::string name, std::vector<std::string> any_of);
  void excludes(std::string name, std::vector<std::string> others);

  /// Reads the flags and leaves the arguments; the error is Go's first line,
  /// such as "flag provided but not defined: -x".
  status parse(const std::vector<std::string>& words,
               flag_position position = flag_position::first);

  const std::vector<given_flag>& given() const { return given_; }
  bool was_given(std::string_view name) const;
  /// Whether the name is that of a declared or an unsupported flag.
  bool knows(std::string_view name) const;
  /// The error about flags that lack or contradict another, or nothing.
  std::string broken_relation() const;
  /// The position of the first argument after `--`; without one, their number.
  std::size_t first_literal() const { return first_literal_; }

  const std::vector<std::string>& arguments() const { return arguments_; }
  const std::map<std::string, flag>& all() const { return flags_; }

  /// The list of flags for people, in the order of their names.
  /// `dashes` precedes each name; the parser accepts one or two.
  std::string help(const std::string& dashes = "-") const;

private:
  struct rejection {
    std::string pattern;
    std::string reason;
    std::string allowed_value;

    bool matches(std::string_view name) const;
  };
  struct relation {
    std::string name;
    std::vector<std::string> others;
    bool is_needed = false;
  };

  bool is_in_effect(std::string_view name) const;
  status check_undeclared(const std::string& name,
                          const std::optional<std::string>& value) const;
  status take(const std::string& word, const std::vector<std::string>& words,
              std::size_t& next);

  std::map<std::string, flag> flags_;
  std::vector<rejection> rejections_;
  std::vector<relation> relations_;
  std::vector<given_flag> given_;
  std::vector<std::string> arguments_;
  std::size_t first_literal_ = 0;
};

/// A new line, "Did you mean PREFIXNAME?", if one of the names resembles what
/// was typed; otherwise empty.
std::string did_you_mean(std::string_view prefix, std::string_view typed,
                         const std::vector<std::string_view>& names);

} // namespace praetor::http::cli
