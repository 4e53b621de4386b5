#include "protocol/model/limit_checks.hpp"

#include "protocol/model/expansion_limits.hpp"
#include "protocol/model/mesh/mesh_change.hpp"
#include "protocol/model/request_limits.hpp"

#include <doctest/doctest.h>

#include <filesystem>
#include <fstream>
#include <span>

namespace limit_checks_test {

using namespace praetor;
using namespace praetor::model;

std::string read_source(const char* path) {
  std::ifstream file(std::filesystem::path(__FILE__).parent_path() /
                     "../../../.." / path);
  return {std::istreambuf_iterator<char>(file), {}};
}

std::string fault(const command& proposed) {
  auto ok = check_limits(proposed, [](auto&, auto&) { return nullptr; });
  return ok ? "" : ok.failure().text;
}

std::string entry_fault(entry_body body) {
  config_put put;
  put.entry.body = std::move(body);
  return fault(mesh_command{encode_change(put)});
}

std::string json_list(std::size_t count, const std::string& item) {
  auto text = "[" + item;
  for (std::size_t i = 1; i < count; ++i)
    text += "," + item;
  return text + "]";
}

void check_table(std::span<const request_limit* const> limits) {
  std::string table = "|---|---|---|---|\n";
  for (auto* limit : limits)
    table += "| `" + std::string(limit->name) + "` | " +
             std::to_string(limit->max) + " " + std::string(limit->unit) +
             " | " + std::string(limit->applies_to) + " | " +
             std::string(limit->reason) + " |\n";
  bool is_shown =
      read_source("docs/reference/limits.md").find(table + "\n") != table.npos;
  CHECK_MESSAGE(is_shown, "docs/reference/limits.md must have:\n" << table);
}

TEST_CASE("the page of limits shows the tables of the code") {
  check_table(request_limits);
  check_table(expansion_limits);
}

TEST_CASE("every limit is a row of the table") {
  auto header = read_source("protocol/model/request_limits.hpp");
  std::size_t defined = 0;
  for (std::size_t at = 0;
       (at = header.find("constexpr request_limit ", at)) != header.npos; ++at)
    ++defined;
  CHECK(defined == std::size(request_limits));
}

TEST_CASE("lists and patterns deep in a config entry are limited") {
  http_match match;
  auto router = [&] {
    return service_router{std::vector{service_route{route_match{match}, {}}}};
  };
  match.path_regex.assign(1024, 'a');
  match.methods.resize(10'000);
  CHECK(entry_fault(router()) == "");
  match.methods.emplace_back();
  CHECK(entry_fault(router()) ==
        "Methods has 10001 items; the limit is 10000 (other_items)");
  match.path_regex += 'a';
  CHECK(entry_fault(router()) ==
        "PathRegex has 1025 bytes; the limit is 1024 (pattern_bytes)");
}

TEST_CASE("lists in JSON text are counted by their own items only") {
  auto with_listeners = [](std::size_t count) {
    auto item = R"({"Name":"a,\",]","Hosts":[1,2]})";
    return entry_fault(proxy_defaults{
        {R"({"A":1,"Listeners":)" + json_list(count, item) + "}"}});
  };
  CHECK(with_listeners(1024) == "");
  CHECK(with_listeners(1025) ==
        "Listeners has 1025 items; the limit is 1024 (listeners)");
  for (auto* broken : {"]},", "\"\\", "{\"a\"", "[[[", "\""})
    CHECK(entry_fault(proxy_defaults{{broken}}) == "");
}

TEST_CASE("restored data has no limits, and can be removed") {
  std::string key(kv_key_bytes_max + 1, 'k');
  keys_restore restore;
  restore.there.resize(20'000);
  restore.there[0].key = key;
  CHECK(fault(restore) == "");
  kv_operation operation;
  operation.key = key;
  CHECK(fault(operation) ==
        "Key has 8193 bytes; the limit is 8192 (key_bytes)");
  operation.verb = kv_verb::remove;
  CHECK(fault(operation) == "");
}

} // namespace limit_checks_test
