#pragma once

// Judges the response to an HTTP check that has ExpectStatus or ExpectBody.

#include "protocol/health/check.hpp"
#include "protocol/model/text_pattern.hpp"

namespace praetor::health {

/// A probe holds this much of a decompressed body for ExpectBody.
inline constexpr std::size_t examined_body_bytes_max = 1 << 20;
/// The highest `text_pattern::cost` of ExpectBody, which every probe compiles.
inline constexpr std::size_t body_pattern_cost_max = 4096;
/// Bounds the worst case of one match: the pattern's cost times the bytes.
inline constexpr std::size_t body_match_steps_max = 128 << 20;

struct http_expectations {
  std::vector<int> statuses; // empty: 2xx passes, and 429 is a warning
  std::string body;          // a regular expression; empty: any body

  bool empty() const { return statuses.empty() && body.empty(); }
  bool lists(int code) const;
};

/// Checks everything except the pattern, which needs `compile_expect_body`.
status validate_expectations(const model::check_definition& definition);

result<model::text_pattern_ptr>
compile_expect_body(std::string_view pattern, model::pattern_compiler compile);

/// How many bytes at the start of a body the pattern is matched against.
std::size_t examined_body_bytes(const model::text_pattern& pattern);

/// What a probe found out for ExpectBody.
struct body_verdict {
  bool matches = false;
  std::string read_error = {};  // empty: the body is complete
  std::size_t truncated_at = 0; // 0: the whole body was examined
};

/// The result by the response's code: 2xx is passing, 429 a warning. Its output
/// is like "HTTP GET http://127.0.0.1/: 404 Not Found Output: nothing here".
probe_result http_result(std::string_view method, std::string_view url,
                         int code, std::string_view status,
                         std::string_view body);

/// Amends `usual`, the result that the response has without expectations.
probe_result apply_expectations(const http_expectations& expected, int code,
                                const body_verdict& body, probe_result usual);

} // namespace praetor::health
