#pragma once

// Reads the subset of XML that AWS uses.

#include <string>
#include <string_view>
#include <vector>

namespace praetor::http::cloud {

/// The texts of the elements whose path ends with `suffix`, such as
/// "/item/ipAddress". Entities are not decoded.
std::vector<std::string> xml_texts(std::string_view xml,
                                   std::string_view suffix);
/// The first of `xml_texts`, or an empty string.
std::string xml_text(std::string_view xml, std::string_view suffix);

/// Decodes the predefined entities, and references to ASCII characters.
std::string xml_unescaped(std::string_view text);

} // namespace praetor::http::cloud
