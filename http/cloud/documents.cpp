#include "http/cloud/documents.hpp"

#include "http/cloud/provider.hpp"
#include "http/json/read.hpp"
#include "protocol/base/ascii.hpp"

#include <span>

namespace praetor::http::cloud {
namespace {

constexpr int yaml_depth_max = 16;

struct yaml_line {
  std::size_t indent = 0;
  std::string_view text; // "-" begins an element of a sequence
};

// Gives the dash of "- name: a" a line of its own.
std::vector<yaml_line> split_yaml(std::string_view text) {
  std::vector<yaml_line> lines;
  while (!text.empty()) {
    auto line = take_until(text, '\n');
    auto content = trimmed(line.substr(0, line.find(" #")));
    auto column = [&] {
      return static_cast<std::size_t>(content.data() - line.data());
    };
    if (content.starts_with("- ")) {
      lines.push_back({column(), "-"});
      content = trimmed(content.substr(1));
    }
    if (!content.empty() && content.front() != '#' && content != "---")
      lines.push_back({column(), content});
  }
  return lines;
}

boost::json::value yaml_scalar(std::string_view text) {
  if (text == "null")
    return nullptr;
  if (text == "true" || text == "false")
    return text == "true";
  return boost::json::string(trimmed(text, "\"'"));
}

boost::json::value yaml_block(std::span<const yaml_line> lines, int depth) {
  if (lines.empty() || depth > yaml_depth_max)
    return nullptr;
  auto indent = lines.front().indent;
  bool is_sequence = lines.front().text == "-";
  boost::json::array elements;
  boost::json::object members;
  while (!lines.empty()) {
    // A sequence may be indented no further than its key.
    std::size_t end = 1;
    while (end < lines.size() && (lines[end].indent > indent ||
                                  (!is_sequence && lines[end].text == "-")))
      ++end;
    auto nested = yaml_block(lines.subspan(1, end - 1), depth + 1);
    auto rest = lines.front().text;
    auto key = trimmed(take_until(rest, ':'), "\"' ");
    if (is_sequence)
      elements.push_back(std::move(nested));
    else
      members[key] =
          rest.empty() ? std::move(nested) : yaml_scalar(trimmed(rest));
    lines = lines.subspan(end);
  }
  if (is_sequence)
    return elements;
  return members;
}

} // namespace

std::vector<std::string> xml_texts(std::string_view xml,
                                   std::string_view suffix) {
  std::vector<std::string> texts;
  std::string path;
  while (!xml.empty()) {
    auto text = take_until(xml, '<');
    auto tag = take_until(xml, '>');
    if (tag.empty() || tag.front() == '?' || tag.front() == '!' ||
        tag.back() == '/')
      continue;
    if (tag.front() != '/') {
      path.append("/").append(tag.substr(0, tag.find_first_of(" \t\r\n")));
    } else if (!path.empty()) {
      if (path.ends_with(suffix))
        texts.emplace_back(trimmed(text));
      path.resize(path.rfind('/'));
    }
  }
  return texts;
}

std::string xml_text(std::string_view xml, std::string_view suffix) {
  auto texts = xml_texts(xml, suffix);
  return texts.empty() ? std::string() : texts.front();
}

boost::json::value parse_block_yaml(std::string_view text) {
  if (auto json = parse_json(text); json && json->is_object())
    return *std::move(json);
  return yaml_block(split_yaml(text), 0);
}

} // namespace praetor::http::cloud
