#include "http/text_layout.hpp"

#include "protocol/base/public_text.hpp"
#include "protocol/base/strings.hpp"

#include <algorithm>

namespace praetor::http {
namespace {

/// Returns one line per row, with every cell but the last padded to the width
/// of its column plus `gap`.
std::vector<std::string> aligned_lines(std::vector<row> rows, std::size_t gap) {
  std::vector<std::size_t> widths;
  for (auto& cells : rows) {
    widths.resize(std::max(widths.size(), cells.size()));
    for (std::size_t i = 0; i < cells.size(); ++i) {
      cells[i] = printable(cells[i]);
      widths[i] = std::max(widths[i], display_width(cells[i]));
    }
  }
  std::vector<std::string> lines;
  for (const auto& cells : rows) {
    auto& line = lines.emplace_back();
    for (std::size_t i = 0; i < cells.size(); ++i) {
      line += cells[i];
      if (i + 1 < cells.size())
        line.append(widths[i] + gap - display_width(cells[i]), ' ');
    }
  }
  return lines;
}

} // namespace

std::size_t display_width(std::string_view text) {
  auto starts_code_point = [](char byte) {
    return (static_cast<unsigned char>(byte) & 0xC0) != 0x80;
  };
  return static_cast<std::size_t>(
      std::ranges::count_if(text, starts_code_point));
}

std::string columns(const std::vector<row>& rows) {
  return join_with(aligned_lines(rows, 2), "\n");
}

std::string tabbed(const std::vector<row>& rows, std::size_t gap) {
  std::string table;
  for (const auto& line : aligned_lines(rows, gap))
    table += line + '\n';
  return table;
}

std::string wrapped(const std::string& text, std::size_t indent,
                    std::size_t width) {
  std::string paragraph;
  std::string line(indent, ' ');
  for (std::size_t start = 0; start < text.size();) {
    auto end = std::min(text.find(' ', start), text.size());
    auto word = text.substr(start, end - start);
    if (line.size() > indent && line.size() + 1 + word.size() > width) {
      paragraph += line + '\n';
      line.assign(indent, ' ');
    }
    line += (line.size() > indent ? " " : "") + word;
    start = end + 1;
  }
  return paragraph + line + '\n';
}

} // namespace praetor::http
