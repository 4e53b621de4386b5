#pragma once

// Regular expressions by RE2, whose syntax and choices Go's regexp package
// took over: a pattern means here what it means to Consul. It is in http/
// because both the command line and the actors may include that.

#include "protocol/model/request_limits.hpp"
#include "protocol/model/text_pattern.hpp"

namespace praetor::http {

inline constexpr std::size_t pattern_bytes_max =
    model::limit_on::pattern_bytes.max;
/// Memory of one compiled pattern and of what it remembers between matches. A
/// filter may have hundreds of them.
inline constexpr int pattern_memory_max = 256 * 1024;
/// Matching looks at this much of a text: names and metadata are far shorter,
/// and the output of a check may be cut.
inline constexpr std::size_t matched_bytes_max = 16 * 1024;
/// The same where groups are asked for, which takes longer: names that are
/// looked up in DNS have at most 253 bytes.
inline constexpr std::size_t captured_bytes_max = 1024;
/// Captures that are returned, the whole match included.
inline constexpr int captures_max = 64;

/// A `model::pattern_compiler`.
result<model::text_pattern_ptr> compile_pattern(std::string_view pattern);

/// A `model::pattern_compiler` whose patterns ignore `matched_bytes_max`. The
/// caller limits the text.
result<model::text_pattern_ptr> compile_body_pattern(std::string_view pattern);

} // namespace praetor::http
