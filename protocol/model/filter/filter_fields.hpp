#pragma once

// The fields of records as filters name them, their shapes, and how each is
// read. Only filter*.cpp include this.

#include "protocol/model/filter/filter.hpp"
#include "protocol/model/pattern_budget.hpp"

#include <span>

namespace praetor::model {

/// The kind of a field's value, which decides the operators it allows.
enum class field_shape : std::uint8_t {
  text,
  number,
  boolean,
  collection, // of texts, or the keys of a map
  records,    // a list: allows `is empty` and `is not empty` only
  structure,  // allows no operator
};

/// Evaluates one comparison for the value of a field.
class field_judge {
public:
  explicit field_judge(const filter_comparison& about) : about_(about) {}

  const std::string& key() const { return about_.key; }

  bool text(std::string_view value) const;
  bool number(std::int64_t value) const;
  /// `size` decides emptiness, `contains` membership.
  bool collection(std::size_t size, bool contains) const;
  bool list(const std::vector<std::string>& values) const;
  /// The result for a key that the map lacks. As in Consul, both `matches`
  /// and `not matches` hold for it.
  bool missing() const;

  template <class Map>
  bool keys(const std::optional<Map>& map) const {
    return collection(map ? map->size() : 0, map && map->contains(about_.text));
  }
  bool entry(const std::optional<string_map>& map) const;

private:
  const filter_comparison& about_;
};

/// The comparison for a field of this shape; the caller fills in which field.
/// Errors are worded as Consul's. Without a compiler a pattern is not checked,
/// and the comparison cannot be evaluated.
result<filter_comparison> compare(const filter_match& match, field_shape shape,
                                  pattern_budget& patterns);

/// Runs the steps; `judge(i)` answers the comparison of that number.
template <class Judge>
bool run_steps(const std::vector<filter_step>& steps, Judge&& judge) {
  if (steps.empty())
    return true;
  std::vector<bool> truths;
  for (auto& step : steps) {
    if (step.what == filter_step::action::compare) {
      truths.push_back(judge(step.comparison));
      continue;
    }
    PRAETOR_ASSERT(!truths.empty());
    bool last = truths.back();
    if (step.what == filter_step::action::negate) {
      truths.back() = !last;
      continue;
    }
    truths.pop_back();
    PRAETOR_ASSERT(!truths.empty());
    bool either = step.what == filter_step::action::either;
    truths.back() = either ? truths.back() || last : truths.back() && last;
  }
  PRAETOR_ASSERT(truths.size() == 1);
  return truths.back();
}

/// `path` is dotted; "*" stands for any key of a map.
template <class Record>
struct record_field {
  std::string_view path;
  field_shape shape;
  bool (*read)(const Record& from, const field_judge& judge);
};

std::span<const record_field<node>> node_fields();
std::span<const record_field<service>> service_fields();
std::span<const record_field<check>> check_fields();
std::span<const record_field<intention>> intention_fields();
std::span<const record_field<exported_service>> exported_service_fields();
std::span<const record_field<member>> member_fields();

/// `filter_comparison::field` of a comparison about the whole list of checks.
inline constexpr std::size_t whole_list = SIZE_MAX;

/// Where a selector leads.
struct resolved_selector {
  /// How many of its names lead somewhere; less than all: not valid.
  std::size_t valid = 0;
  field_shape shape = field_shape::structure;
  filter_part part = filter_part::node;
  std::size_t field = 0;
  std::string key;
};

resolved_selector resolve(record_kind kind,
                          const std::vector<std::string>& selector);

} // namespace praetor::model
