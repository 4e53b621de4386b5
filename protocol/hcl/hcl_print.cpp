#include "protocol/hcl/hcl_print.hpp"

#include <algorithm>
#include <map>

namespace praetor {
namespace {

using hcl_kind = hcl_value::kind_type;
using item_list = std::vector<hcl_item>;

// Stands for the line feeds within a text, after which nothing is indented:
// the words of HCL have no such byte.
constexpr char line_feed_in_text = '\0';

std::string indented(const std::string& text) {
  std::string out;
  bool begins_line = true;
  for (char c : text) {
    out += begins_line && c != '\n' ? "  " : "";
    out += c;
    begins_line = c == '\n';
  }
  return out;
}

std::size_t line_of(const hcl_item& item) {
  PRAETOR_ASSERT(!item.keys.empty());
  return item.keys.front().line;
}

class printer {
public:
  printer(const hcl_document& what, std::string_view text,
          const hcl_rename& rename)
      : comments_(what.comments), used_(what.comments.size()), text_(text),
        rename_(rename) {
    claim(what.items);
  }

  std::string file(const item_list& items) {
    std::string out;
    std::size_t behind = 0;
    for (std::size_t i = 0; i < items.size(); ++i) {
      auto& item = items[i];
      auto loose = loose_between(behind, item.keys.front().begins);
      for (auto& one : loose)
        out += one + "\n";
      out += loose.empty() ? "" : "\n";
      out += print(item);
      behind = item.value.ends;
      if (i + 1 == items.size())
        break;
      auto& next = items[i + 1];
      bool is_close =
          line_of(next) == line_of(item) + 1 && is_bare(item) && is_bare(next);
      out += is_close ? "\n" : "\n\n";
    }
    auto loose = loose_between(behind, text_.size());
    out += loose.empty() || items.empty() ? "" : "\n\n";
    for (auto& one : loose)
      out += one + "\n";
    return out;
  }

private:
  // Comments in the lines above an item lead it; one behind it is its own.
  void claim(const item_list& items) {
    for (auto& item : items) {
      auto line = line_of(item);
      for (auto i = comments_.size(); i > 0; --i) {
        auto& one = comments_[i - 1];
        if (!used_[i - 1] && one.last_line + 1 == line && stands_alone(one)) {
          leading_[&item].insert(leading_[&item].begin(), one.text);
          used_[i - 1] = true;
          line = one.line;
        }
      }
      for (std::size_t i = 0; i < comments_.size(); ++i) {
        auto& one = comments_[i];
        bool is_behind = one.line == item.value.last_line &&
                         one.begins >= item.value.ends &&
                         is_blank(item.value.ends, one.begins);
        if (!used_[i] && is_behind) {
          trailing_[&item] = one.text;
          used_[i] = true;
        }
      }
      claim(item.value.items);
    }
  }

  bool is_blank(std::size_t from, std::size_t upto) const {
    auto between = text_.substr(from, upto - from);
    return between.find_first_not_of(" \t,") == between.npos;
  }

  bool stands_alone(const hcl_comment& one) const {
    auto start =
        one.begins == 0 ? text_.npos : text_.rfind('\n', one.begins - 1);
    auto from = start == text_.npos ? 0 : start + 1;
    return is_blank(from, one.begins);
  }

  std::vector<std::string> loose_between(std::size_t from, std::size_t upto) {
    std::vector<std::string> out;
    for (std::size_t i = 0; i < comments_.size(); ++i)
      if (!used_[i] && comments_[i].begins >= from &&
          comments_[i].begins < upto) {
        out.push_back(comments_[i].text);
        used_[i] = true;
      }
    return out;
  }

  bool is_bare(const hcl_item& item) const {
    return !leading_.contains(&item) && !item.is_assigned &&
           item.value.kind == hcl_kind::object && item.value.items.empty();
  }

  std::string written(const hcl_token& token) const {
    PRAETOR_ASSERT(token.begins <= token.ends && token.ends <= text_.size());
    std::string out(text_.substr(token.begins, token.ends - token.begins));
    std::replace(out.begin(), out.end(), '\n', line_feed_in_text);
    return out;
  }

  std::string name_of(const hcl_item& item) const {
    auto other = rename_(item.keys.front());
    return other ? *other : written(item.keys.front());
  }

  std::string lead_of(const hcl_item& item) const {
    std::string out;
    if (auto found = leading_.find(&item); found != leading_.end())
      for (auto& one : found->second)
        out += one + "\n";
    return out;
  }

  std::string trail_of(const hcl_item& item) const {
    auto found = trailing_.find(&item);
    return found == trailing_.end() ? std::string() : found->second;
  }

  std::string print(const hcl_item& item) {
    auto out = lead_of(item) + name_of(item) + " ";
    for (std::size_t i = 1; i < item.keys.size(); ++i)
      out += written(item.keys[i]) + " ";
    out += item.is_assigned ? "= " : "";
    out += print(item.value);
    auto trail = trail_of(item);
    return trail.empty() ? out : out + " " + trail;
  }

  std::string print(const hcl_value& value) {
    if (value.kind == hcl_kind::object)
      return object(value);
    return value.kind == hcl_kind::list ? list(value) : written(value.first);
  }

  std::string list(const hcl_value& value) {
    bool is_short = std::all_of(value.elements.begin(), value.elements.end(),
                                [&](auto& one) {
                                  return one.kind == hcl_kind::scalar &&
                                         one.first.kind != hcl_token::heredoc &&
                                         one.first.line == value.first.line;
                                });
    std::string out = "[";
    for (auto& one : value.elements) {
      if (is_short)
        out += (out.size() > 1 ? ", " : "") + print(one);
      else
        out += "\n" + indented(print(one)) + ",";
    }
    return out + (is_short ? "]" : "\n]");
  }

  std::string object(const hcl_value& value) {
    auto& items = value.items;
    std::string out = "{";
    auto behind = value.first.ends;
    for (std::size_t i = 0; i < items.size();) {
      auto loose = loose_between(behind, items[i].keys.front().begins);
      for (auto& one : loose)
        out += "\n" + indented(one) + "\n";
      auto aligned = neighbours(items, i);
      if (i > 0 && loose.empty())
        out += "\n";
      out += "\n" +
             indented(aligned > 1 ? align(items, i, aligned) : print(items[i]));
      i += std::max<std::size_t>(aligned, 1);
      behind = items[i - 1].value.ends;
    }
    for (auto& one : loose_between(behind, value.ends))
      out += (items.empty() ? "\n" : "\n\n") + indented(one);
    return out + (out.size() > 1 ? "\n}" : "}");
  }

  // How many items from this one on stand in lines of their own, each right
  // below the one before.
  std::size_t neighbours(const item_list& items, std::size_t from) {
    auto is_short = [&](const hcl_item& one) {
      return one.value.last_line == line_of(one) && !leading_.contains(&one) &&
             one.value.kind != hcl_kind::object;
    };
    std::size_t count = 0;
    for (auto i = from; i < items.size() && is_short(items[i]); ++i) {
      if (i > from && line_of(items[i]) != line_of(items[i - 1]) + 1)
        break;
      ++count;
    }
    return count;
  }

  std::string align(const item_list& items, std::size_t from,
                    std::size_t count) {
    std::size_t longest_name = 0;
    std::size_t longest_value = 0;
    for (auto i = from; i < from + count; ++i) {
      longest_name = std::max(longest_name, name_of(items[i]).size());
      longest_value = std::max(longest_value, print(items[i].value).size());
    }
    std::string out;
    for (auto i = from; i < from + count; ++i) {
      auto name = name_of(items[i]);
      auto value = print(items[i].value);
      auto trail = trail_of(items[i]);
      out += i > from ? "\n" : "";
      out += name + std::string(longest_name - name.size() + 1, ' ') + "= " +
             value;
      if (!trail.empty())
        out += std::string(longest_value - value.size() + 1, ' ') + trail;
    }
    return out;
  }

  const std::vector<hcl_comment>& comments_;
  std::vector<bool> used_;
  std::string_view text_;
  const hcl_rename& rename_;
  std::map<const hcl_item*, std::vector<std::string>> leading_;
  std::map<const hcl_item*, std::string> trailing_;
};

} // namespace

std::string print_hcl(const hcl_document& what, std::string_view text,
                      const hcl_rename& rename) {
  auto out = printer(what, text, rename).file(what.items);
  std::replace(out.begin(), out.end(), line_feed_in_text, '\n');
  return out;
}

} // namespace praetor
