#include "protocol/model/filter/filter.hpp"

#include "protocol/base/assert.hpp"
#include "protocol/model/filter/filter_fields.hpp"
#include "protocol/model/filter/filter_grammar.hpp"
#include "protocol/model/filter/filter_text.hpp"

#include <array>

namespace praetor::model {

namespace {

error refusal(errc code, const std::string& why) {
  return fail(code, "Failed to create boolean expression evaluator: " + why);
}

std::string dotted(const std::vector<std::string>& selector,
                   std::size_t names) {
  PRAETOR_ASSERT(names <= selector.size());
  std::string out;
  for (std::size_t i = 0; i < names; ++i)
    out += (i == 0 ? "" : ".") + selector[i];
  return out;
}

const char* name_of(filter_operator what) {
  constexpr std::array names = {"Equal",   "Not Equal",  "In",
                                "Not In",  "Is Empty",   "Is Not Empty",
                                "Matches", "Not Matches"};
  return names.at(static_cast<std::size_t>(what));
}

bool allows(field_shape shape, filter_operator what) {
  bool equality =
      what == filter_operator::equal || what == filter_operator::not_equal;
  bool membership =
      what == filter_operator::is_in || what == filter_operator::not_in;
  bool emptiness = what == filter_operator::is_empty ||
                   what == filter_operator::is_not_empty;
  switch (shape) {
  case field_shape::text:
    return !emptiness;
  case field_shape::number:
  case field_shape::boolean:
    return equality;
  case field_shape::collection:
    return membership || emptiness;
  case field_shape::records:
    return emptiness;
  case field_shape::structure:
    return false;
  }
  PRAETOR_ASSERT(false);
  return false;
}

// Converts the value to what the field is; fails in the words of Consul.
status set_value(filter_comparison& made, field_shape shape,
                 const std::string& value, const std::string& selector,
                 pattern_budget& patterns) {
  conversion_failure why;
  bool converted = true;
  made.text = value;
  if (shape == field_shape::number) {
    auto number = parse_integer(value, why);
    made.number = number.value_or(0);
    converted = number.has_value();
  } else if (shape == field_shape::boolean) {
    auto truth = parse_boolean(value, why);
    made.number = truth.value_or(false) ? 1 : 0;
    converted = truth.has_value();
  }
  if (!converted)
    return bad_input("Failed to coerce value " + quoted(value) +
                     " for selector " + quoted(selector) + ": " + why.text);
  if (!patterns.can_compile() || (made.what != filter_operator::matches &&
                                  made.what != filter_operator::not_matches))
    return {};
  auto pattern = patterns.compile(value);
  if (!pattern)
    return fail(pattern.failure().code,
                "Failed to compile regular expression " + quoted(value) + ": " +
                    pattern.failure().text);
  made.pattern = *std::move(pattern);
  return {};
}

} // namespace

result<filter_comparison> compare(const filter_match& match, field_shape shape,
                                  pattern_budget& patterns) {
  auto selector = dotted(match.selector, match.selector.size());
  if (!allows(shape, match.what))
    return bad_input(std::string("Invalid match operator ") +
                     quoted(name_of(match.what)) + " for selector " +
                     quoted(selector));
  filter_comparison made;
  made.what = match.what;
  if (auto ok = set_value(made, shape, match.value, selector, patterns); !ok)
    return ok.failure();
  return made;
}

namespace {

result<filter_comparison> checked(const filter_match& match, record_kind kind,
                                  pattern_budget& patterns) {
  PRAETOR_ASSERT(!match.selector.empty());
  auto found = resolve(kind, match.selector);
  if (found.valid < match.selector.size())
    return refusal(errc::bad_input,
                   "Selector " +
                       quoted(dotted(match.selector, found.valid + 1)) +
                       " is not valid");
  auto made = compare(match, found.shape, patterns);
  if (!made)
    return refusal(made.failure().code, made.failure().text);
  made->part = found.part;
  made->field = found.field;
  made->key = std::move(found.key);
  return made;
}

template <class Compare>
bool evaluate(const filter& by, Compare&& judge) {
  return run_steps(by.steps, [&](std::size_t which) {
    return judge(by.comparisons[which]);
  });
}

template <class Record>
bool ask(std::span<const record_field<Record>> fields, const Record& record,
         const filter_comparison& about) {
  PRAETOR_ASSERT(about.field < fields.size());
  return fields[about.field].read(record, field_judge(about));
}

template <class Record>
bool evaluate(const filter& by, record_kind kind,
              std::span<const record_field<Record>> fields,
              const Record& record) {
  PRAETOR_ASSERT(by.kind == kind);
  return evaluate(by, [&](auto& about) { return ask(fields, record, about); });
}

bool ask_checks(const service_entry& entry, const filter_comparison& about) {
  if (about.field == whole_list)
    return field_judge(about).collection(entry.checks.size(), false);
  for (auto& one : entry.checks)
    if (ask(check_fields(), *one, about))
      return true;
  return false;
}

} // namespace

result<filter> parse_filter(std::string_view text, record_kind kind,
                            pattern_compiler compile) {
  filter out;
  out.kind = kind;
  if (text.empty())
    return out;
  if (text.size() > filter_bytes_max)
    return refusal(errc::too_large, "the expression has " +
                                        std::to_string(text.size()) +
                                        " bytes; the limit is " +
                                        std::to_string(filter_bytes_max));
  auto syntax = parse_filter_syntax(text);
  if (!syntax)
    return refusal(syntax.failure().code, syntax.failure().text);
  pattern_budget patterns(compile);
  for (auto& match : syntax->matches) {
    auto comparison = checked(match, kind, patterns);
    if (!comparison)
      return comparison.failure();
    out.comparisons.push_back(std::move(*comparison));
  }
  out.steps = std::move(syntax->steps);
  return out;
}

bool matches(const filter& by, const node& what) {
  return evaluate(by, record_kind::node, node_fields(), what);
}

bool matches(const filter& by, const service& what) {
  return evaluate(by, record_kind::node_service, service_fields(), what);
}

bool matches(const filter& by, const check& what) {
  return evaluate(by, record_kind::check, check_fields(), what);
}

bool matches(const filter& by, const intention& what) {
  return evaluate(by, record_kind::intention, intention_fields(), what);
}

bool matches(const filter& by, const exported_service& what) {
  return evaluate(by, record_kind::exported_service, exported_service_fields(),
                  what);
}

bool matches(const filter& by, const member& what) {
  return evaluate(by, record_kind::member, member_fields(), what);
}

bool matches(const filter& by, const service_entry& what) {
  PRAETOR_ASSERT(by.kind == record_kind::service_entry ||
                 by.kind == record_kind::catalog_service);
  return evaluate(by, [&](const filter_comparison& about) {
    if (about.part == filter_part::node)
      return ask(node_fields(), *what.node, about);
    if (about.part == filter_part::service)
      return ask(service_fields(), *what.service, about);
    return ask_checks(what, about);
  });
}

} // namespace praetor::model
