#include "http/json/lenient_read.hpp"

#include "http/json/key_hints.hpp"
#include "http/options.hpp"
#include "http/scope.hpp"
#include "protocol/base/ascii.hpp"
#include "protocol/base/duration.hpp"
#include "protocol/model/expansion_limits.hpp"
#include "protocol/model/local_state.hpp"

#include <array>
#include <charconv>
#include <cmath>
#include <limits>

namespace praetor::http {
namespace {

namespace bj = boost::json;

// "CAFile" to "CA_File": a word begins with a capital behind a small letter,
// or before one.
std::string with_underscores(std::string_view name, bool before_digits) {
  std::string out;
  for (std::size_t i = 0; i < name.size(); ++i) {
    bool after_small = i > 0 && !is_upper(name[i - 1]);
    bool before_small = i + 1 < name.size() && !is_upper(name[i + 1]);
    bool may_begin = is_upper(name[i]) || (before_digits && is_digit(name[i]));
    if (i > 0 && may_begin && (after_small || before_small))
      out += '_';
    out += name[i];
  }
  return out;
}

const char* kind_of(const bj::value& given) {
  if (given.is_object())
    return "map";
  if (given.is_array())
    return "slice";
  if (given.is_string())
    return "string";
  return given.is_bool() ? "bool" : "float64";
}

const char* type_of(const bj::value& given) {
  if (given.is_object())
    return "map[string]interface {}";
  return given.is_array() ? "[]interface {}" : kind_of(given);
}

// The least and the largest are told for what is beyond them.
template <class T>
T cut(double x) {
  if (!(x > static_cast<double>(std::numeric_limits<T>::min())))
    return std::numeric_limits<T>::min();
  if (x >= static_cast<double>(std::numeric_limits<T>::max()))
    return std::numeric_limits<T>::max();
  return static_cast<T>(x);
}

std::string in_quotes(std::string_view text) {
  std::string out;
  json_writer(out).string(text);
  return out;
}

} // namespace

bool is_unset(const bj::value& value) {
  if (auto* object = value.if_object())
    return std::ranges::all_of(
        *object, [](auto& member) { return is_unset(member.value()); });
  if (auto* list = value.if_array())
    return std::ranges::all_of(*list, is_unset);
  return value.is_null() || value == 0 || value == "" || value == false;
}

bool is_ignorable(const bj::value& value) {
  if (const auto* object = value.if_object())
    return std::ranges::all_of(
        *object, [](auto& member) { return is_ignorable(member.value()); });
  return value.is_array() ? value.get_array().empty() : is_unset(value);
}

std::string lenient_faults::text() const {
  if (values.empty())
    return unknown.empty() ? "" : model::joined_faults(unknown);
  auto sorted = values;
  for (auto& one : sorted)
    one.insert(0, "* ");
  std::sort(sorted.begin(), sorted.end());
  auto out = std::to_string(sorted.size()) + " error(s) decoding:\n\n";
  for (auto& one : sorted)
    out += (&one == &sorted.front() ? "" : "\n") + one;
  return out;
}

bool is_weak_name(std::string_view given, std::string_view field) {
  return equals_ignoring_case(given, field) ||
         (given.find('_') != given.npos &&
          (equals_ignoring_case(given, with_underscores(field, false)) ||
           equals_ignoring_case(given, with_underscores(field, true))));
}

void lenient_reader::reject(std::string_view key,
                            std::string_view reason) const {
  auto at = (path_.empty() ? "" : path_ + ".") + std::string(key);
  faults_.unknown.push_back("invalid config key " + in_quotes(at) +
                            (reason.empty() ? "" : ", ") + std::string(reason) +
                            invisible_character_hint(key));
}

bool lenient_reader::count_item(const std::string& at, std::size_t bytes) {
  model::expansion_budget budget(model::limit_on::decoded_bytes);
  if (!budget.spend(faults_.item_bytes))
    return false;
  faults_.item_bytes += bytes;
  if (!budget.spend(bytes))
    faults_.values.push_back(budget.check(at).failure().text);
  return !budget.is_exceeded();
}

void lenient_reader::default_scope() {
  for (auto& [key, given] : from_) {
    bool is_namespace = is_weak_name(key, "Namespace");
    if ((!is_namespace && !is_weak_name(key, "Partition")) || knows(key))
      continue;
    known_.push_back(key);
    auto* name = given.if_string();
    if (!given.is_null() && !(name && is_default_scope(*name)))
      reject(key, is_namespace ? "namespaces are a consul enterprise feature"
                               : "partitions are a consul enterprise feature");
  }
}

void lenient_reader::unsupported(std::string_view name,
                                 std::string_view reason) {
  ignore(name);
  for (auto& [key, given] : from_)
    if (is_weak_name(key, name) && !is_unset(given))
      reject(key, reason);
}

void lenient_reader::ignore(std::string_view name) {
  for (auto& [key, given] : from_)
    if (is_weak_name(key, name))
      known_.push_back(key);
}

void lenient_reader::finish() const {
  for (auto& [key, given] : from_)
    if (!knows(key) && (faults_.rejects_unset || !is_ignorable(given)))
      reject(key, "");
}

const bj::object* lenient_reader::block(const bj::value& given,
                                        bj::object& merged) {
  auto* blocks = given.if_array();
  if (!blocks || blocks->size() < 2)
    return single(given).if_object();
  for (auto& part : *blocks) {
    if (!part.is_object())
      return nullptr;
    for (auto& [key, member] : part.get_object())
      if (!merged.emplace(key, member).second)
        return nullptr; // one of the two values would be lost
  }
  return &merged;
}

const bj::value& lenient_reader::single(const bj::value& given) {
  auto* list = given.if_array();
  return list && list->size() == 1 ? list->front() : given;
}

std::vector<const bj::object*> lenient_reader::objects(const bj::value& given,
                                                       const std::string& at) {
  std::vector<const bj::object*> found;
  if (auto* object = given.if_object())
    return {object};
  auto* list = given.if_array();
  if (!list)
    no_map(given, at);
  for (std::size_t i = 0; list && i < list->size(); ++i)
    if (auto* object = (*list)[i].if_object())
      found.push_back(object);
    else
      no_map((*list)[i], at + "[" + std::to_string(i) + "]");
  return found;
}

void lenient_reader::no_map(const bj::value& given, const std::string& at) {
  faults_.values.push_back("'" + at + "' expected a map, got '" +
                           kind_of(given) + "'");
}

void lenient_reader::unconvertible(const bj::value& given,
                                   const std::string& at, const char* wanted) {
  faults_.values.push_back("'" + at + "' expected type '" + wanted +
                           "', got unconvertible type '" + type_of(given) +
                           "'");
}

double lenient_reader::number(const bj::value& given, const std::string& at,
                              const char* wanted, const char* parser) {
  auto& one = single(given);
  if (auto* flag = one.if_bool())
    return *flag ? 1 : 0;
  // Fractions are truncated as in Consul, but 0 would switch a limit off.
  if (auto* real = one.if_double();
      real && *real > 0 && *real < 1 && std::string_view(parser) != "Float")
    faults_.values.push_back("'" + at + "' must be a whole number");
  if (one.is_number())
    return one.to_number<double>();
  auto* text = one.if_string();
  if (!text) {
    unconvertible(one, at, wanted);
    return 0;
  }
  double out = 0;
  auto* end = text->data() + text->size();
  auto read = std::from_chars(text->data(), end, out);
  bool is_whole = std::string_view(parser) == "Float" ||
                  text->find_first_of(".eE") == text->npos;
  if (read.ec == std::errc{} && read.ptr == end && is_whole &&
      std::isfinite(out))
    return out;
  std::string type = wanted;
  type.erase(std::min(type.find_first_of("0123456789"), type.size()));
  faults_.values.push_back("cannot parse '" + at + "' as " + type +
                           ": strconv.Parse" + parser + ": parsing " +
                           in_quotes(*text) + ": invalid syntax");
  return 0;
}

void lenient_reader::read(const bj::value& given, const std::string& at,
                          std::string& x) {
  auto& one = single(given);
  if (auto* text = one.if_string()) {
    x.assign(text->data(), text->size());
  } else if (auto* flag = one.if_bool()) {
    x = *flag ? "1" : "0";
  } else if (one.is_number()) {
    std::array<char, 400> digits{}; // the largest double has 309
    auto end = std::to_chars(digits.data(), digits.data() + digits.size(),
                             one.to_number<double>(), std::chars_format::fixed)
                   .ptr;
    x.assign(digits.data(), end);
  } else {
    unconvertible(one, at, "string");
  }
}

void lenient_reader::read(const bj::value& given, const std::string& at,
                          bool& x) {
  auto& one = single(given);
  auto* text = one.if_string();
  if (!text) {
    x = number(one, at, "bool", "Int") != 0;
    return;
  }
  auto parsed = text->empty() ? std::optional(false) : parse_bool(*text);
  if (parsed)
    x = *parsed;
  else
    faults_.values.push_back("cannot parse '" + at +
                             "' as bool: strconv.ParseBool: parsing " +
                             in_quotes(*text) + ": invalid syntax");
}

void lenient_reader::read(const bj::value& given, const std::string& at,
                          int& x) {
  x = cut<int>(number(given, at, "int", "Int"));
}

// All of them have 32 bits at Consul's, and go round there.
void lenient_reader::read(const bj::value& given, const std::string& at,
                          std::uint64_t& x) {
  auto whole = cut<std::int64_t>(number(given, at, "uint32", "Uint"));
  x = static_cast<std::uint32_t>(whole);
}

void lenient_reader::read(const bj::value& given, const std::string& at,
                          span& x) {
  auto& one = single(given);
  if (auto* text = one.if_string()) {
    auto parsed = parse_duration(*text);
    if (parsed)
      x = *parsed;
    else
      faults_.values.push_back("error decoding '" + at +
                               "': " + parsed.failure().text);
    return;
  }
  x = span{cut<std::int64_t>(number(one, at, "int64", "Int"))};
}

void lenient_reader::read(const bj::value& given, const std::string& at,
                          model::free_object& x) {
  bj::object all;
  for (auto* object : objects(given, at))
    for (auto& [key, one] : *object)
      all.insert_or_assign(key, one);
  x.json = canonical_json(all);
}

void lenient_reader::read(const bj::value& given, const std::string& at,
                          model::traffic_share& x) {
  auto share = static_cast<float>(number(given, at, "float32", "Float"));
  x.hundredths = cut<int>(std::round(static_cast<double>(share * 100.0f)));
}

} // namespace praetor::http
