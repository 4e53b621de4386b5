#include "protocol/health/expectations.hpp"

#include "protocol/base/public_text.hpp"
#include "protocol/base/strings.hpp"

#include <algorithm>

namespace praetor::health {
namespace {

// A 1xx response is never the final one.
constexpr int final_status_min = 200;
constexpr int final_status_max = 599;
constexpr std::size_t expected_statuses_max =
    final_status_max - final_status_min + 1;

std::string status_mismatch(const std::vector<int>& statuses, int code) {
  std::vector<std::string> listed;
  listed.reserve(statuses.size());
  for (int expected : statuses)
    listed.push_back(std::to_string(expected));
  return "ExpectStatus failed: got status " + std::to_string(code) +
         ", expected " + join_with(listed, " or ");
}

std::string body_mismatch(const std::string& pattern,
                          const body_verdict& body) {
  if (!body.read_error.empty())
    return "ExpectBody failed: the body is incomplete: " + body.read_error;
  return "ExpectBody failed: no match for `" + pattern + "` in the " +
         (body.truncated_at == 0
              ? "body"
              : "first " + std::to_string(body.truncated_at) +
                    " bytes of the body");
}

} // namespace

bool http_expectations::lists(int code) const {
  return std::ranges::find(statuses, code) != statuses.end();
}

status validate_expectations(const model::check_definition& definition) {
  bool is_http = std::string_view(model::kind_of(definition)) == "http";
  if (!definition.expect_status.empty() && !is_http)
    return bad_input("ExpectStatus (expect_status) requires an HTTP check");
  if (!definition.expect_body.empty() && !is_http)
    return bad_input("ExpectBody (expect_body) requires an HTTP check");
  if (!definition.expect_body.empty() && definition.method == "HEAD")
    return bad_input("ExpectBody (expect_body) cannot be used with the method "
                     "HEAD, whose response has no body");
  if (definition.expect_status.size() > expected_statuses_max)
    return bad_input("ExpectStatus (expect_status) can have at most " +
                     std::to_string(expected_statuses_max) + " items");
  for (int code : definition.expect_status)
    if (code < final_status_min || code > final_status_max)
      return bad_input("ExpectStatus (expect_status) must list statuses from "
                       "200 to 599, got " +
                       std::to_string(code));
  return {};
}

result<model::text_pattern_ptr>
compile_expect_body(std::string_view pattern, model::pattern_compiler compile) {
  auto compiled = compile(pattern);
  if (!compiled)
    return bad_input("ExpectBody (expect_body): " + compiled.failure().text);
  if (auto cost = (*compiled)->cost(); cost > body_pattern_cost_max)
    return bad_input("ExpectBody (expect_body) compiles to " +
                     std::to_string(cost) + " instructions; the limit is " +
                     std::to_string(body_pattern_cost_max));
  return compiled;
}

std::size_t examined_body_bytes(const model::text_pattern& pattern) {
  return std::min(examined_body_bytes_max,
                  body_match_steps_max /
                      std::max<std::size_t>(pattern.cost(), 1));
}

probe_result http_result(std::string_view method, std::string_view url,
                         int code, std::string_view status,
                         std::string_view body) {
  std::string text("HTTP ");
  text.append(method).append(" ").append(public_url(url)).append(": ");
  text.append(status).append(" Output: ").append(body);
  return {code >= 200 && code < 300 ? model::check_status::passing
          : code == 429             ? model::check_status::warning
                                    : model::check_status::critical,
          std::move(text)};
}

probe_result apply_expectations(const http_expectations& expected, int code,
                                const body_verdict& body, probe_result usual) {
  std::string failures;
  if (expected.lists(code))
    usual.status = model::check_status::passing;
  else if (!expected.statuses.empty())
    failures = status_mismatch(expected.statuses, code) + '\n';
  if (!expected.body.empty() && !body.matches)
    failures += body_mismatch(expected.body, body) + '\n';
  if (failures.empty())
    return usual;
  return {model::check_status::critical, failures + usual.output};
}

} // namespace praetor::health
