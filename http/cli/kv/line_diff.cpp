#include "http/cli/kv/line_diff.hpp"

#include "protocol/base/assert.hpp"
#include "protocol/base/public_text.hpp"

#include <algorithm>
#include <cstdint>
#include <vector>

namespace praetor::http::cli {
namespace {

// Unchanged lines around each change, as `diff -u` shows them.
constexpr std::size_t context_lines = 3;

// Pairs of lines that are compared: a table of 16 MB. Beyond it, all lines
// between the first and the last change are shown as replaced.
constexpr std::size_t pairs_max = std::size_t{4} << 20;

using lines = std::vector<std::string_view>;

// Lines with their line feeds, so that a missing one at the end is a change.
lines cut_into_lines(std::string_view text) {
  lines out;
  while (!text.empty()) {
    auto end = std::min(text.find('\n'), text.size() - 1) + 1;
    out.push_back(text.substr(0, end));
    text.remove_prefix(end);
  }
  return out;
}

struct edit {
  char mark = ' '; // or '-', '+'
  std::string_view line;
};

// Between two lists whose first and last lines differ.
void compare(const lines& a, const lines& b, std::vector<edit>& to) {
  auto width = b.size() + 1;
  // The longest common subsequence of what follows each pair.
  std::vector<std::uint32_t> common;
  if (a.size() * b.size() <= pairs_max) {
    common.resize((a.size() + 1) * width);
    for (auto i = a.size(); i-- > 0;)
      for (auto j = b.size(); j-- > 0;)
        common[i * width + j] = a[i] == b[j]
                                    ? common[(i + 1) * width + j + 1] + 1
                                    : std::max(common[(i + 1) * width + j],
                                               common[i * width + j + 1]);
  }
  std::size_t i = 0;
  std::size_t j = 0;
  while (i < a.size() && j < b.size())
    if (common.empty())
      to.push_back({'-', a[i++]});
    else if (a[i] == b[j])
      to.push_back({' ', a[i++]}), ++j;
    else if (common[(i + 1) * width + j] >= common[i * width + j + 1])
      to.push_back({'-', a[i++]});
    else
      to.push_back({'+', b[j++]});
  for (; i < a.size(); ++i)
    to.push_back({'-', a[i]});
  for (; j < b.size(); ++j)
    to.push_back({'+', b[j]});
}

std::vector<edit> edits_of(lines a, lines b) {
  std::vector<edit> all;
  auto [same_a, same_b] = std::mismatch(a.begin(), a.end(), b.begin(), b.end());
  for (auto one = a.begin(); one != same_a; ++one)
    all.push_back({' ', *one});
  a.erase(a.begin(), same_a);
  b.erase(b.begin(), same_b);
  lines tail;
  for (; !a.empty() && !b.empty() && a.back() == b.back(); a.pop_back()) {
    tail.push_back(a.back());
    b.pop_back();
  }
  compare(a, b, all);
  for (auto one = tail.rbegin(); one != tail.rend(); ++one)
    all.push_back({' ', *one});
  return all;
}

void write_line(std::string& out, const edit& one) {
  out += one.mark;
  auto text = one.line;
  bool has_end = text.ends_with('\n');
  if (has_end)
    text.remove_suffix(1);
  // Tabs do no harm, and files of settings are full of them.
  for (auto tab = text.find('\t'); tab != text.npos; tab = text.find('\t')) {
    out += printable(text.substr(0, tab)) + '\t';
    text.remove_prefix(tab + 1);
  }
  out += printable(text) + '\n';
  if (!has_end)
    out += "\\ No newline at end of file\n";
}

// "12,7"; a part without lines stands behind the one before it.
std::string range_of(std::size_t first, std::size_t count) {
  auto text = std::to_string(count == 0 ? first : first + 1);
  return count == 1 ? text : text + "," + std::to_string(count);
}

class hunk_writer {
public:
  explicit hunk_writer(const std::vector<edit>& all) : all_(all) {}

  std::string take() {
    for (std::size_t next = 0; next < all_.size();) {
      auto change = next;
      while (change < all_.size() && all_[change].mark == ' ')
        ++change;
      if (change == all_.size())
        break;
      auto begin = change - std::min(change - next, context_lines);
      skip(next, begin);
      next = end_of(change);
      write(begin, next);
    }
    return std::move(out_);
  }

private:
  // Changes with little between them share a hunk.
  std::size_t end_of(std::size_t change) const {
    auto last = change;
    for (auto i = change; i < all_.size() && i - last <= 2 * context_lines; ++i)
      if (all_[i].mark != ' ')
        last = i;
    return std::min(last + 1 + context_lines, all_.size());
  }
  void skip(std::size_t from, std::size_t end) {
    PRAETOR_ASSERT(from <= end);
    before_ += end - from;
    after_ += end - from;
  }
  void write(std::size_t from, std::size_t end) {
    std::string body;
    std::size_t removed = 0;
    std::size_t added = 0;
    for (auto i = from; i < end; ++i) {
      write_line(body, all_[i]);
      removed += all_[i].mark != '+';
      added += all_[i].mark != '-';
    }
    out_ += "@@ -" + range_of(before_, removed) + " +" +
            range_of(after_, added) + " @@\n" + body;
    before_ += removed;
    after_ += added;
  }

  const std::vector<edit>& all_;
  std::string out_;
  std::size_t before_ = 0; // lines of each text that were passed
  std::size_t after_ = 0;
};

} // namespace

std::string line_diff(std::string_view before, std::string_view after) {
  if (before == after)
    return {};
  // Values of keys have no line feed at their end, as a rule.
  std::string a(before);
  std::string b(after);
  if (!a.ends_with('\n') && !b.ends_with('\n'))
    for (auto* one : {&a, &b})
      if (!one->empty())
        *one += '\n';
  auto all = edits_of(cut_into_lines(a), cut_into_lines(b));
  return hunk_writer(all).take();
}

} // namespace praetor::http::cli
