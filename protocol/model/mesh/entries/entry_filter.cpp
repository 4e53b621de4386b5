#include "protocol/model/mesh/entries/entry_filter.hpp"

#include "protocol/base/strings.hpp"
#include "protocol/model/filter/filter_fields.hpp"
#include "protocol/model/filter/filter_grammar.hpp"
#include "protocol/model/filter/filter_text.hpp"
#include "protocol/model/mesh/config_fields.hpp"
#include "protocol/model/request_limits.hpp"

namespace praetor::model {
namespace {

// Follows a selector through an entry. With a judge, it evaluates the field at
// the end. Without one, it only finds the shape of that field, and so it also
// enters empty lists and absent objects.
struct entry_selector {
  std::span<const std::string> path;
  const field_judge* judge = nullptr;
  std::optional<field_shape> shape;
  bool matches = false;

  void select(const config_entry& entry) {
    PRAETOR_ASSERT(kind_of(entry) == entry_kind::service_defaults);
    field("Kind", std::string(name_of(kind_of(entry))), blank::shown);
    field("Name", entry.name, blank::shown);
    field("Meta", entry.meta, blank::shown);
    describe(*this, std::get<service_defaults>(entry.body));
  }

  template <class T>
  void field(std::string_view name, const T& value, blank) {
    PRAETOR_ASSERT(!path.empty());
    if (name != path.front())
      return;
    auto outer = std::exchange(path, path.subspan(1));
    visit(value);
    path = outer;
  }

  void leaf(field_shape leaf_shape, bool is_match) {
    if (!path.empty())
      return;
    PRAETOR_ASSERT(!shape || shape == leaf_shape);
    shape = leaf_shape;
    matches = matches || is_match;
  }

  void visit(const free_object&) {}
  void visit(const counted_span& count) { visit(count.time.count()); }
  void visit(const std::string& text) {
    leaf(field_shape::text, judge && judge->text(text));
  }
  void visit(const std::vector<std::string>& texts) {
    leaf(field_shape::collection, judge && judge->list(texts));
  }
  void visit(const string_map& map) {
    if (path.size() != 1)
      return leaf(field_shape::collection,
                  judge && judge->keys(std::optional(map)));
    shape = field_shape::text;
    auto found = map.find(path.front());
    matches = judge && (found == map.end() ? judge->missing()
                                           : judge->text(found->second));
  }
  template <class T>
  void visit(const std::optional<T>& value) {
    if (value)
      visit(*value);
    else
      visit(T{});
  }
  template <class T>
  void visit(const std::vector<T>& items) {
    if (path.empty())
      return leaf(field_shape::records,
                  judge && judge->collection(items.size(), false));
    if (!judge)
      visit(T{});
    for (auto& item : items)
      visit(item);
  }
  template <class T>
  void visit(const T& value) {
    if constexpr (std::is_integral_v<T>)
      leaf(std::is_same_v<T, bool> ? field_shape::boolean : field_shape::number,
           judge && judge->number(static_cast<std::int64_t>(value)));
    else if (path.empty())
      leaf(field_shape::structure, false);
    else
      describe(*this, value);
  }
};

result<filter_comparison> compare_entry_field(const filter_match& match,
                                              pattern_budget& patterns) {
  entry_selector selector{match.selector};
  selector.select(config_entry{});
  if (selector.shape)
    return compare(match, *selector.shape, patterns);
  auto path = join_with(match.selector, ".");
  return bad_input("Selector " + quoted(path) + " is not valid");
}

} // namespace

status filter_service_defaults(config_entry_list& entries,
                               std::string_view expression,
                               pattern_compiler compile) {
  if (auto ok =
          check_limit(limit_on::filter_bytes, "filter", expression.size());
      !ok)
    return ok;
  auto syntax = parse_filter_syntax(expression);
  if (!syntax)
    return syntax.failure();
  pattern_budget patterns(compile);
  std::vector<filter_comparison> comparisons;
  for (auto& match : syntax->matches) {
    auto comparison = compare_entry_field(match, patterns);
    if (!comparison)
      return comparison.failure();
    comparisons.push_back(*std::move(comparison));
  }
  std::erase_if(entries, [&](auto& entry) {
    return !run_steps(syntax->steps, [&](std::size_t index) {
      field_judge judge(comparisons[index]);
      entry_selector selector{syntax->matches[index].selector, &judge};
      selector.select(*entry);
      return selector.matches;
    });
  });
  return {};
}

} // namespace praetor::model
