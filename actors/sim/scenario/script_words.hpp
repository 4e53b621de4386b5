#pragma once

// Splits one line of a scenario into words and reads them by kind. Only the
// first error is kept; after it, readers return harmless values.

#include "actors/sim/scenario/script.hpp"

#include <initializer_list>

namespace praetor::actors::sim {

struct script_word {
  std::string text;
  std::size_t column = 1;
  bool is_quoted = false; // then it is no keyword
};

class script_words {
public:
  /// Splits the line up to a comment.
  script_words(std::string_view line, std::size_t number,
               const script_names& names);

  bool is_empty() const { return words_.empty(); }
  bool at_end() const { return next_ >= words_.size(); }
  const std::optional<error>& failure() const { return failure_; }

  /// The next word, which stays unread; "" at the end.
  std::string_view peek() const {
    return at_end() ? std::string_view() : words_[next_].text;
  }
  /// Reads the next word if it is this one.
  bool take(std::string_view keyword);
  /// Reads a word that must be one of these, and returns its position.
  std::size_t choose(std::initializer_list<std::string_view> keywords);
  std::string text(std::string_view what);
  std::uint64_t number(std::string_view what, std::uint64_t least,
                       std::uint64_t most);
  span time(std::string_view what, bool may_be_negative = false);
  /// "10%" as 0.1.
  double share(double least, double most);
  node_name node();
  /// Reads a new name, for `remember`.
  std::string new_name();
  void end();
  /// Reports the word read last, or the next one, as not allowed.
  void refuse(std::string_view allowed, bool about_last = false);

private:
  void split(std::string_view line);
  std::string allowed_nodes() const;

  std::size_t line_;
  const script_names& names_;
  std::vector<script_word> words_;
  std::size_t next_ = 0;
  std::size_t end_column_ = 1;
  std::optional<error> failure_;
};

/// Reads a line that is neither `repeat` nor `end`.
step_action read_step(script_words& words);

} // namespace praetor::actors::sim
