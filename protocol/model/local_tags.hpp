#pragma once

// Tag checks, which are checks with TagsWhenPassing. Only their agent knows
// them as such. The catalog gets ordinary tags and a check that always passes,
// so no server or client can count it towards the health of its service. The
// first line of that check's output has the real status.

#include "protocol/model/local_state.hpp"

namespace praetor::model {

/// Limits on the TagsWhenPassing of all checks of one service. Every check of
/// the service stores a copy of its tags.
inline constexpr std::size_t check_tags_max = 64;
inline constexpr std::size_t check_tag_bytes_max = 255;

status validate_tag_check(const check_definition& definition);
/// For a check that is defined outside a service.
status require_tagged_service(const check_definition& definition);

/// Puts the line with the real status before the probe's output.
std::string tag_check_output(const std::vector<std::string>& tags,
                             std::string_view state, std::string_view output);

/// Whether a record of the catalog is a tag check that has added the tag.
bool has_added_tag(const check& record, const std::string& tag);
bool has_added_tags(const check& record);

/// Whether the result of one tag check is also valid for the other.
bool is_same_tag_check(check_definition left, check_definition right);

std::vector<std::string> without_check_tags(std::vector<std::string> tags,
                                            const check_tag_map& check_tags);
/// Makes `tags` have exactly those of `check_tags` that are present.
std::vector<std::string> with_check_tags(std::vector<std::string> tags,
                                         const check_tag_map& check_tags);

} // namespace praetor::model
