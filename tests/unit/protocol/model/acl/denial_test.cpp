#include "protocol/model/acl/denial.hpp"

#include "protocol/model/acl/acl.hpp"
#include "protocol/model/acl/acl_rules.hpp"

#include <doctest/doctest.h>

namespace denial_test {

using namespace praetor;
using namespace praetor::model;

authorizer token_with(const std::string& rules, std::string accessor = "a1") {
  return {*parse_acl_rules(rules), false, std::move(accessor)};
}

TEST_CASE("a denial names the token, the permission and the resource") {
  CHECK(require(token_with(""), resource::key, "a\"\n", access::list)
            .failure()
            .text == "Permission denied: token with AccessorID 'a1' lacks "
                     "permission 'key:list' on \"a\\\"\\n\"");
  CHECK(require(token_with("", anonymous_token_id), resource::operators,
                access::write)
            .failure()
            .text == "Permission denied: anonymous token lacks permission "
                     "'operator:write'. The anonymous token is used implicitly "
                     "when a request does not specify a token.");
  CHECK(
      require_tree(token_with(""), "app/")
          .failure()
          .text.ends_with("'key:write' on all keys with the prefix \"app/\""));
}

TEST_CASE("a denial has a stored name only if the token may read it") {
  auto reason = [](const char* rules, resource what) {
    return require_stored(token_with(rules), what, "db", access::write,
                          "the owner")
        .failure()
        .text;
  };
  CHECK(reason("", resource::service).ends_with(" on the owner"));
  CHECK(reason(R"(service "db" { policy = "read" })", resource::service)
            .ends_with(" on \"db\""));
  auto* reads_node = R"(node "db" { policy = "read" })";
  CHECK(reason(reads_node, resource::service).ends_with(" on the owner"));
  CHECK(reason(reads_node, resource::session).ends_with(" on \"db\""));
}

} // namespace denial_test
