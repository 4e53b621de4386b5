#pragma once

// HCL, version 1: attributes, blocks with labels, lists, strings with escapes,
// heredocs, numbers, booleans and the three kinds of comment, as a tree of
// what was written. Configuration files and the rules of access control are
// written in it. Text that opens with a brace is JSON, and reads alike.

#include "protocol/hcl/hcl_lexer.hpp"

namespace praetor {

/// Levels of nesting; labels count as levels. Bounds the parser's stack, and
/// nobody writes half as many.
inline constexpr std::size_t hcl_depth_max = 64;

struct hcl_item;

struct hcl_value {
  enum class kind_type : std::uint8_t { scalar, object, list };
  kind_type kind = kind_type::scalar;
  hcl_token first;                 // all there is of a scalar
  std::size_t last_line = 1;       // where an object or a list closes
  std::size_t ends = 0;            // in the text
  std::vector<hcl_item> items;     // of an object
  std::vector<hcl_value> elements; // of a list
};

/// An attribute, or a block with its labels.
struct hcl_item {
  std::vector<hcl_token> keys; // the name, then labels; at least one
  bool is_assigned = false;    // by "="
  hcl_value value;
};

struct hcl_document {
  std::vector<hcl_item> items;
  std::vector<hcl_comment> comments;
};

/// Errors give line and column, "At 2:1: ...". Numbers are not looked into.
result<hcl_document> parse_hcl(std::string_view text);

} // namespace praetor
