#include "protocol/model/acl/acl_custom_template.hpp"

#include <doctest/doctest.h>

#include <algorithm>

namespace acl_template_overlap_test {

using namespace praetor;
using namespace praetor::model;

std::string rule(const std::string& kind, const std::string& name) {
  return kind + " \"" + name + "\" { policy = \"write\" }\n";
}

bool is_isolated(const std::string& kind,
                 const std::vector<std::string>& names) {
  std::string text;
  for (const auto& name : names)
    text += rule(kind, name);
  auto source = custom_template::parse(text);
  REQUIRE(source);
  return source->check_isolation().has_value();
}

TEST_CASE("rules with different variables in one position are rejected") {
  CHECK_FALSE(
      is_isolated("key_prefix", {"a/{{.Name}}/", "a/{{.Env}}/{{.Name}}/"}));
  CHECK_FALSE(is_isolated("key", {"{{.A}}/{{.B}}", "{{.B}}/{{.A}}"}));
  CHECK_FALSE(is_isolated("service", {"x-{{.A}}", "X-{{.B}}"}));
}

TEST_CASE("ordinary templates isolate their values") {
  CHECK(is_isolated("key_prefix",
                    {"{{.Env}}/", "{{.Env}}/{{.Name}}/", "{{.Env}}/shared/"}));
  CHECK(is_isolated("key_prefix", {"a/{{.Name}}/", "a/archive/{{.Name}}/",
                                   "b/{{.Env}}/{{.Name}}/"}));
  CHECK(is_isolated("service", {"{{.Name}}", "{{.Name}}-db", "test-{{.Name}}",
                                "{{.Name}}-sidecar-proxy"}));
  CHECK(is_isolated(
      "service", {"{{.Env}}-{{.Name}}", "{{.Env}}-{{.Name}}-sidecar-proxy"}));
  std::vector<std::string> many(template_rules_max);
  for (std::size_t i = 0; i < many.size(); ++i)
    many[i] = "apps/{{.Team}}/{{.Env}}/{{.Name}}/" + std::to_string(i) + "/";
  CHECK(is_isolated("key_prefix", many));
}

// One rule, and the name that it has for each assignment of values.
struct sample {
  std::string text;
  bool is_prefix;
  std::vector<std::string> variables;
  std::vector<std::string> names = {};
};

std::vector<variable_map> all_assignments() {
  std::vector<variable_map> assignments;
  constexpr std::array words{"x", "y", "xx", "x-y", "y-x"};
  for (const auto* a : words)
    for (const auto* b : words)
      assignments.push_back({{"a", a}, {"b", b}});
  return assignments;
}

std::vector<sample> all_samples(const std::vector<variable_map>& assignments) {
  std::vector<sample> samples;
  for (const std::string head : {"", "x", "x-", "x/"})
    for (const auto* body :
         {"{{.A}}", "{{.B}}", "{{.A}}/{{.B}}", "{{.B}}-{{.A}}"})
      for (const auto* tail : {"", "x", "-x", "/x", "-", "/"}) {
        auto name = head + body + tail;
        const bool is_prefix = name.ends_with('-') || name.ends_with('/');
        auto text = rule(is_prefix ? "key_prefix" : "key", name);
        auto source = custom_template::parse(text).value();
        samples.push_back({text, is_prefix, source.variables()});
        for (const auto& values : assignments) {
          auto& rendered = samples.back().names.emplace_back();
          if (auto rules = source.render(values)) {
            const auto& keys = rules->of(resource::key);
            rendered = (is_prefix ? keys.prefixes : keys.exact).begin()->first;
          }
        }
      }
  return samples;
}

bool covers(const sample& outer, const std::string& own,
            const std::string& name) {
  return outer.is_prefix ? name.starts_with(own) : name == own;
}

bool agree(const sample& outer, const sample& inner, const variable_map& left,
           const variable_map& right) {
  return std::ranges::all_of(outer.variables, [&](const auto& name) {
    return std::ranges::count(inner.variables, name) == 1 &&
           left.at(name) == right.at(name);
  });
}

bool leaks(const custom_template& source, const sample& first,
           const sample& second, const std::vector<variable_map>& values) {
  for (std::size_t i = 0; i < values.size(); ++i)
    for (std::size_t j = 0; j < values.size(); ++j)
      if (!first.names[i].empty() && !second.names[j].empty() &&
          (covers(first, first.names[i], second.names[j]) ||
           covers(second, second.names[j], first.names[i])) &&
          !agree(first, second, values[i], values[j]) &&
          !agree(second, first, values[i], values[j]) &&
          source.check(values[i]) && source.check(values[j]))
        return true;
  return false;
}

TEST_CASE("no accepted pair of rules grants one name to different values") {
  auto assignments = all_assignments();
  auto samples = all_samples(assignments);
  std::size_t accepted = 0;
  std::size_t leaking = 0;
  for (auto first = samples.begin(); first != samples.end(); ++first)
    for (auto second = first; second != samples.end(); ++second) {
      auto text = first->text + second->text;
      CAPTURE(text);
      auto source = custom_template::parse(text).value();
      const bool has_leak = leaks(source, *first, *second, assignments);
      if (source.check_isolation()) {
        ++accepted;
        REQUIRE_FALSE(has_leak);
      }
      leaking += has_leak ? 1 : 0;
    }
  CHECK(accepted > 2000);
  CHECK(leaking > 200);
}

} // namespace acl_template_overlap_test
