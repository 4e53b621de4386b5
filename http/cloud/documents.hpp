#pragma once

// Reads the subsets of XML and YAML that AWS and kubeconfig files use.

#include <boost/json/value.hpp>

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

/// Reads JSON, or YAML that consists of block mappings, block sequences and
/// single-line scalars. Skips all other lines.
boost::json::value parse_block_yaml(std::string_view text);

} // namespace praetor::http::cloud
