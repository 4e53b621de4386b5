#include "http/routes/openapi.hpp"

#include "http/json/read.hpp"
#include "http/routes/router.hpp"
#include "tests/unit/http/routing.hpp"

#include <doctest/doctest.h>

#include <fstream>
#include <iterator>

namespace openapi_test {

using namespace praetor;
using namespace praetor::http;

namespace bj = boost::json;

// The copy in the tree: tests run in the root, or in a build tree below it.
std::string checked_in() {
  for (auto* up : {"", "../", "../../", "../../../"})
    if (std::ifstream file(std::string(up) + "http/openapi.json"); file)
      return {std::istreambuf_iterator<char>(file), {}};
  return "http/openapi.json is nowhere above the working directory";
}

// Whether "#/components/responses/404" is there.
bool resolves(const bj::value& document, std::string_view reference) {
  if (!reference.starts_with("#/"))
    return false;
  auto* at = &document;
  reference.remove_prefix(2);
  while (at && !reference.empty()) {
    auto slash = std::min(reference.find('/'), reference.size());
    auto* object = at->if_object();
    auto name = reference.substr(0, slash);
    at = object ? object->if_contains(name) : nullptr;
    reference.remove_prefix(std::min(slash + 1, reference.size()));
  }
  return at != nullptr;
}

// Looks at every reference below a value.
void check_references(const bj::value& document, const bj::value& at) {
  if (auto* object = at.if_object())
    for (auto& [name, value] : *object) {
      if (auto* text = value.if_string(); text && name == "$ref") {
        CAPTURE(*text);
        CHECK(resolves(document, *text));
      }
      check_references(document, value);
    }
  if (auto* array = at.if_array())
    for (auto& value : *array)
      check_references(document, value);
}

TEST_CASE("the description that is checked in is the one that is served") {
  bool same = openapi_document(true) + "\n" == checked_in();
  CHECK_MESSAGE(same, "run scripts/openapi");
}

TEST_CASE("every reference of the description is there") {
  auto document = parse_json(openapi_document(false));
  REQUIRE(document);
  check_references(*document, *document);
}

TEST_CASE("every operation of every route is described") {
  auto document = parse_json(openapi_document(false));
  REQUIRE(document);
  auto& paths = document->at("paths").as_object();
  for (auto& one : http::tests::all_rows())
    for (auto& each : one.operations) {
      if (each.method.empty())
        continue;
      CAPTURE(one.pattern);
      CAPTURE(each.method);
      CHECK_FALSE(each.summary.empty());
      bool can_end = !each.answer.empty() || !each.failures.empty();
      CHECK(can_end);
      // What ends in a slash has a name behind it, but for the overview.
      bool has_name = one.pattern.ends_with('/');
      CHECK(
          (one.rest.empty() != has_name || one.pattern.starts_with("/debug/")));
      auto path = std::string(one.pattern);
      if (!one.rest.empty())
        path += "{" + std::string(one.rest) + "}" + std::string(each.below);
      REQUIRE(paths.contains(path));
      std::string method(each.method);
      for (auto& letter : method)
        letter = static_cast<char>(letter - 'A' + 'a');
      CHECK(paths.at(path).as_object().contains(method));
    }
}

} // namespace openapi_test
