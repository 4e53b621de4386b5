#pragma once

// Words of HCL, version 1. Apart from the grammar because strings alone have
// three forms.

#include "protocol/base/result.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace praetor {

struct hcl_token {
  enum kind_type {
    end,
    identifier,
    text,    // a string; `value` is without quotes and escapes
    heredoc, // the same
    number,
    boolean,
    assign,
    comma,
    left_brace,
    right_brace,
    left_bracket,
    right_bracket,
    minus,
  };
  kind_type kind = end;
  std::string value;      // as written, except for strings
  std::size_t line = 1;   // of the first byte
  std::size_t column = 1; // likewise
  std::size_t begins = 0; // in the text; as written up to `ends`
  std::size_t ends = 0;

  /// As in "2:1".
  std::string place() const {
    return std::to_string(line) + ":" + std::to_string(column);
  }
};

struct hcl_comment {
  std::string text; // with its marks
  std::size_t line = 1;
  std::size_t last_line = 1;
  std::size_t begins = 0; // in the text
};

/// Whether a colon may stand for "=": then JSON reads as HCL.
enum class hcl_dialect : bool { plain, json };

/// What the grammar's errors call a kind.
const char* name_of(hcl_token::kind_type kind);

class hcl_lexer {
public:
  explicit hcl_lexer(std::string_view text,
                     hcl_dialect dialect = hcl_dialect::plain)
      : text_(text), dialect_(dialect) {}

  /// The next word. After the last one: `end`, for ever.
  result<hcl_token> next();
  /// Those that were passed over so far.
  const std::vector<hcl_comment>& comments() const { return comments_; }

private:
  result<hcl_token> scan();
  void keep_comment(std::size_t begins, std::size_t line);
  char peek(std::size_t ahead = 0) const {
    return at_ + ahead < text_.size() ? text_[at_ + ahead] : '\0';
  }
  bool at_end() const { return at_ >= text_.size(); }
  void advance(std::size_t count = 1);
  error complain(const std::string& text) const;
  status skip_blanks();
  status skip_block_comment();
  result<hcl_token> symbol(hcl_token token);
  result<hcl_token> quoted(hcl_token token);
  result<hcl_token> indented(hcl_token token);
  status escape(std::string& out);
  status interpolation(std::string& out);
  hcl_token word(hcl_token token);
  hcl_token number(hcl_token token);

  std::string_view text_;
  hcl_dialect dialect_;
  std::vector<hcl_comment> comments_;
  std::size_t at_ = 0;
  std::size_t line_ = 1;
  std::size_t column_ = 1;
};

} // namespace praetor
