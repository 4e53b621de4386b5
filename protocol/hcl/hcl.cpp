#include "protocol/hcl/hcl.hpp"

#include <algorithm>

namespace praetor {
namespace {

error complain(const hcl_token& at, const std::string& text) {
  return fail(errc::bad_input, "At " + at.place() + ": " + text);
}

// Consul counts each look beyond the end as a column.
hcl_token moved(hcl_token end, std::size_t columns) {
  PRAETOR_ASSERT(end.kind == hcl_token::end);
  end.column += columns;
  return end;
}

/// One word is always read ahead, so that a block can tell where it ends.
class hcl_parser {
public:
  hcl_parser(std::string_view text, hcl_dialect dialect)
      : lexer_(text, dialect) {}

  result<hcl_document> file(hcl_dialect dialect) {
    hcl_document out;
    if (auto done = shift(); !done)
      return done.failure();
    if (dialect == hcl_dialect::json) {
      hcl_value whole;
      if (auto done = object(whole, 0); !done)
        return done.failure();
      out.items = std::move(whole.items);
    } else if (auto done = items(out.items, 0); !done) {
      return done.failure();
    }
    if (token_.kind != hcl_token::end)
      return unexpected_in_keys();
    out.comments = lexer_.comments();
    return out;
  }

private:
  status shift() {
    auto next = lexer_.next();
    if (!next)
      return next.failure();
    token_ = std::move(*next);
    return {};
  }

  error unexpected_in_keys() const {
    return complain(token_,
                    std::string("expected: IDENT | STRING | ASSIGN | LBRACE "
                                "got: ") +
                        name_of(token_.kind));
  }

  error without_value(const std::vector<hcl_token>& keys) const {
    std::string names;
    for (auto& key : keys) {
      bool is_word = key.kind == hcl_token::identifier;
      names += (names.empty() ? "" : " ") +
               (is_word ? key.value : "\"" + key.value + "\"");
    }
    // Consul's place of the end is behind a word, but not behind its line.
    bool is_behind =
        keys.back().kind == hcl_token::identifier && token_.column != 1;
    return complain(moved(token_, is_behind ? 1 : 0),
                    "key '" + names +
                        "' expected start of object ('{') or assignment "
                        "('=')");
  }

  bool at_key() const {
    return token_.kind == hcl_token::identifier ||
           token_.kind == hcl_token::text;
  }

  /// Attributes and blocks, up to a closing brace or the end.
  status items(std::vector<hcl_item>& out, std::size_t depth) {
    if (depth > hcl_depth_max)
      return complain(token_, "nested more than " +
                                  std::to_string(hcl_depth_max) +
                                  " levels deep");
    while (token_.kind != hcl_token::right_brace &&
           token_.kind != hcl_token::end) {
      if (auto done = item(out, depth); !done)
        return done;
      // Commas between attributes are allowed and mean nothing.
      if (token_.kind == hcl_token::comma)
        if (auto done = shift(); !done)
          return done;
    }
    return {};
  }

  status item(std::vector<hcl_item>& out, std::size_t depth) {
    hcl_item made;
    auto& keys = made.keys;
    while (at_key()) {
      // Labels nest, so that they count as levels.
      if (depth + keys.size() > hcl_depth_max)
        return complain(token_, "too many labels");
      keys.push_back(token_);
      if (auto done = shift(); !done)
        return done;
    }
    if (token_.kind == hcl_token::assign) {
      if (keys.empty())
        return complain(token_, "no object keys found!");
      if (keys.size() > 1)
        return complain(token_, "nested object expected: LBRACE got: ASSIGN");
      if (auto done = shift(); !done)
        return done;
      // A last attribute without a value is passed over, as Consul does.
      if (token_.kind == hcl_token::end)
        return {};
      made.is_assigned = true;
    } else if (keys.empty()) {
      return unexpected_in_keys();
    } else if (token_.kind == hcl_token::end) {
      return without_value(keys);
    } else if (token_.kind != hcl_token::left_brace) {
      return unexpected_in_keys();
    }
    if (auto done = value(made.value, depth + keys.size()); !done)
      return done;
    PRAETOR_ASSERT(!keys.empty());
    out.push_back(std::move(made));
    return {};
  }

  status value(hcl_value& out, std::size_t depth) {
    if (depth > hcl_depth_max)
      return complain(token_, "nested too deep");
    out.first = token_;
    out.last_line = token_.line;
    out.ends = token_.ends;
    switch (token_.kind) {
    case hcl_token::text:
    case hcl_token::heredoc:
    case hcl_token::boolean:
    case hcl_token::number:
      return shift();
    case hcl_token::left_brace:
      return object(out, depth);
    case hcl_token::left_bracket:
      return list(out, depth);
    default:
      return complain(token_, "Unknown token: " + token_.place() + " " +
                                  name_of(token_.kind) + " " + token_.value);
    }
  }

  status close(hcl_value& out) {
    out.last_line = token_.line;
    out.ends = token_.ends;
    return shift();
  }

  status object(hcl_value& out, std::size_t depth) {
    PRAETOR_ASSERT(token_.kind == hcl_token::left_brace);
    out.kind = hcl_value::kind_type::object;
    if (auto done = shift(); !done)
      return done;
    if (auto done = items(out.items, depth); !done)
      return done;
    bool is_cut = token_.kind == hcl_token::end;
    if (token_.kind != hcl_token::right_brace)
      return complain(is_cut ? moved(token_, 1) : token_,
                      std::string("object expected closing RBRACE got: ") +
                          name_of(token_.kind));
    return close(out);
  }

  status list(hcl_value& out, std::size_t depth) {
    out.kind = hcl_value::kind_type::list;
    if (auto done = shift(); !done)
      return done;
    bool wants_comma = false;
    while (token_.kind != hcl_token::right_bracket) {
      bool is_comma = token_.kind == hcl_token::comma;
      if (token_.kind == hcl_token::end && !wants_comma)
        return complain(token_, "unexpected token while parsing list: EOF");
      if (token_.kind == hcl_token::end || wants_comma != is_comma)
        return complain(
            token_,
            std::string("error parsing list, expected comma or list end, "
                        "got: ") +
                name_of(token_.kind));
      auto done =
          is_comma ? shift() : value(out.elements.emplace_back(), depth + 1);
      if (!done)
        return done;
      wants_comma = !is_comma;
    }
    return close(out);
  }

  hcl_lexer lexer_;
  hcl_token token_;
};

} // namespace

result<hcl_document> parse_hcl(std::string_view text) {
  if (auto at = text.find('\0'); at != text.npos) {
    auto before = text.substr(0, at);
    auto line = 1 + std::count(before.begin(), before.end(), '\n');
    auto column = at - (before.rfind('\n') + 1) + 1;
    return fail(errc::bad_input, "At " + std::to_string(line) + ":" +
                                     std::to_string(column) +
                                     ": unexpected null character (0x00)");
  }
  auto first = text.find_first_not_of(" \t\r\n");
  bool is_json = first != text.npos && text[first] == '{';
  auto dialect = is_json ? hcl_dialect::json : hcl_dialect::plain;
  return hcl_parser(text, dialect).file(dialect);
}

} // namespace praetor
