// Searches for a name that two rules of a template grant to different values.
//
// The search spells a name that matches both rules, and tries every position at
// which a value can end. Where both rules are inside a variable, one unique
// placeholder stands for any text. A placeholder violates no restriction on
// values, so the search misses no overlap. It treats repeated variables of one
// rule as independent, which can only reject more templates.

#include "protocol/base/ascii.hpp"
#include "protocol/base/strings.hpp"
#include "protocol/model/acl/acl_custom_template.hpp"
#include "protocol/model/filter/filter_text.hpp"

#include <algorithm>

namespace praetor::model {

class custom_template::overlap_search {
public:
  explicit overlap_search(const custom_template& source) : source_(source) {}

  status check(const rule& first, const rule& second) {
    open_ = {{cursor{&first}, cursor{&second}}};
    while (!open_.empty()) {
      auto sides = std::move(open_.back());
      open_.pop_back();
      if (is_overlap(sides) && !has_same_owner(sides[0], sides[1]) &&
          !has_same_owner(sides[1], sides[0]))
        return bad_input(
            "the rules " + name_of_rule(first) + " and " +
            name_of_rule(second) +
            " let one value reach the names of another; begin them with "
            "different text, or with the same variables");
      if (work_ > work_max)
        return bad_input("the rules are too complex to verify that one value "
                         "cannot reach the names of another; use fewer rules, "
                         "or begin them with different text");
    }
    return {};
  }

private:
  // Roughly in bytes copied. It bounds the time and the memory of a search.
  static constexpr std::size_t work_max = std::size_t{64} << 20U;
  static constexpr char placeholder_mark = '\x80';

  struct cursor {
    const rule* source;
    std::size_t part = 0;
    std::size_t offset = 0;               // in a part that is text
    std::vector<std::string> values = {}; // of the variables so far

    const std::string& text() const { return source->parts[part]; }
    bool is_in_variable() const { return part % 2 == 1 && !is_at_end(); }
    bool is_at_end() const { return part == source->parts.size(); }
    void leave_finished_text() {
      if (is_at_end() || is_in_variable() || offset < text().size())
        return;
      ++part;
      offset = 0;
      if (!is_at_end())
        values.emplace_back();
    }
    char take_character() {
      auto next = text()[offset++];
      return ignores_case(source->what) ? lower_case({&next, 1})[0] : next;
    }
  };
  using cursor_pair = std::array<cursor, 2>;

  static std::string name_of_rule(const rule& source) {
    constexpr std::size_t shown_bytes_max = 120;
    std::string name;
    for (std::size_t i = 0; i < source.parts.size(); ++i)
      name += i % 2 == 0 ? source.parts[i] : "{{." + source.parts[i] + "}}";
    return model::quoted(name.substr(0, shown_bytes_max));
  }

  // Whether all variables of `outer` have the same values in `inner`.
  bool has_same_owner(const cursor& outer, const cursor& inner) {
    work_ += outer.source->parts.size() * inner.source->parts.size();
    std::set<std::string_view> equal;
    for (std::size_t i = 0; i < outer.part / 2; ++i)
      for (std::size_t j = 0; j < inner.part / 2; ++j)
        if (outer.source->parts[2 * i + 1] == inner.source->parts[2 * j + 1] &&
            outer.values[i] == inner.values[j])
          equal.insert(outer.source->parts[2 * i + 1]);
    for (std::size_t i = 1; i < outer.source->parts.size(); i += 2)
      if (!equal.contains(outer.source->parts[i]))
        return false;
    return true;
  }

  bool is_complete_value(const cursor& side, const std::string& value) {
    const auto& required = source_.variables_.at(side.text());
    work_ += 4 * required.reserved.size();
    return !value.empty() &&
           template_value_marks.find(value.back()) == std::string_view::npos &&
           required.reservation_for(value) == nullptr;
  }

  bool extend_value(cursor& side, char next) const {
    const auto& required = source_.variables_.at(side.text());
    auto& value = side.values.back();
    value += next;
    return consists_of({&next, 1},
                       value.size() > 1 ? template_value_marks : "") &&
           !value.ends_with("..") &&
           required.separators.find(next) == std::string::npos &&
           !(required.is_lower_case && is_upper(next));
  }

  // Queues the alternative that the value on this side ends here.
  void branch(const cursor_pair& sides, std::size_t side) {
    if (!sides[side].is_in_variable() ||
        !is_complete_value(sides[side], sides[side].values.back()))
      return;
    ++open_.emplace_back(sides)[side].part;
    work_ += sizeof(sides);
    for (const auto& copied : sides)
      for (const auto& value : copied.values)
        work_ += sizeof(std::string) + value.size();
  }

  // Returns false if no further text matches both rules.
  bool advance(cursor& left, cursor& right) {
    if (!left.is_in_variable())
      return right.is_in_variable()
                 ? extend_value(right, left.take_character())
                 : left.take_character() == right.take_character();
    if (!right.is_in_variable())
      return extend_value(left, right.take_character());
    if (left.values.back().ends_with(placeholder_mark))
      return false;
    auto placeholder =
        placeholder_mark + std::to_string(work_) + placeholder_mark;
    left.values.back() += placeholder;
    right.values.back() += placeholder;
    return true;
  }

  // Whether `ended` matches a name that begins as `other` does so far.
  bool covers(const cursor& ended, const cursor& other) {
    if (!ended.is_at_end() || !(other.is_at_end() || ended.source->is_prefix))
      return false;
    return !other.is_in_variable() ||
           is_complete_value(other, other.values.back() + placeholder_mark);
  }

  bool is_overlap(cursor_pair& sides) {
    auto& [left, right] = sides;
    for (bool is_resumed = true; work_ <= work_max; work_ += 4) {
      left.leave_finished_text();
      right.leave_finished_text();
      // If both values end at one position, the left one goes first.
      if (!std::exchange(is_resumed, false))
        branch(sides, 0);
      branch(sides, 1);
      if (left.is_at_end() || right.is_at_end())
        return covers(left, right) || covers(right, left);
      if (!advance(left, right))
        break;
    }
    return false;
  }

  const custom_template& source_;
  std::vector<cursor_pair> open_;
  std::size_t work_ = 0;
};

status custom_template::check_isolation() const {
  auto grants_by_value = [](const rule& candidate) {
    return candidate.parts.size() > 1 &&
           std::max(candidate.level, candidate.intentions) > access::deny;
  };
  overlap_search search(*this);
  // `parse` has ensured that the names of a single rule determine its values.
  for (auto first = rules_.begin(); first != rules_.end(); ++first)
    for (auto second = first + 1; second != rules_.end(); ++second)
      if (first->what == second->what && grants_by_value(*first) &&
          grants_by_value(*second))
        if (auto ok = search.check(*first, *second); !ok)
          return ok;
  return {};
}

} // namespace praetor::model
