#include "protocol/model/acl/permitted.hpp"

#include "protocol/model/acl/acl_rules.hpp"
#include "protocol/model/mesh/mesh_rights.hpp"

#include <doctest/doctest.h>

namespace permitted_test {

using namespace praetor;
using namespace praetor::model;

authorizer who(const std::string& rules) {
  return {*parse_acl_rules(rules), false};
}

template <class T>
std::shared_ptr<const T> kept(T one) {
  return std::make_shared<const T>(std::move(one));
}

TEST_CASE("a key is refused, a list of keys has what may be seen") {
  auto some = who(R"(key_prefix "a/" { policy = "read" })");
  read_query query{.kind = query_kind::kv_get, .name = "b"};
  CHECK(may_ask(some, query, {}).failure().text ==
        "Permission denied: token lacks permission 'key:read' on \"b\"");
  query.kind = query_kind::kv_list;
  CHECK(may_ask(some, query, {}));
  CHECK_FALSE(may_ask(some, query, {.lists_need_rights = true}));
  read_answer answer;
  answer.records = kv_list{kept(kv_entry{"a/x"}), kept(kv_entry{"b"})};
  auto seen = permitted(some, answer, query);
  REQUIRE(seen);
  CHECK(std::get<kv_list>(seen->records).size() == 1);
}

TEST_CASE("an instance is there for who may see its node and its service") {
  node on;
  on.name = "n";
  service what;
  what.name = "web";
  service_entry one{kept(on), kept(what), {}};
  for (auto& [rules, count] :
       {std::pair{R"(node "n" { policy = "read" })", 0},
        std::pair{R"(service "web" { policy = "read" })", 0},
        std::pair{R"(node "n" { policy = "read" }
                     service "web" { policy = "read" })",
                  1}}) {
    entry_list all{one};
    permitted(who(rules), all, {});
    CHECK(all.size() == static_cast<std::size_t>(count));
  }
}

TEST_CASE("queries without a name are open to who knows them, their tokens "
          "are not") {
  prepared_query named;
  named.name = "q";
  named.token = "secret";
  prepared_query plain;
  plain.token = "secret";
  auto nobody = who("");
  read_query query{.kind = query_kind::prepared_get, .name = "id"};
  read_answer answer;
  answer.records = prepared_list{kept(named)};
  CHECK_FALSE(permitted(nobody, answer, query));
  answer.records = prepared_list{kept(plain)};
  auto seen = permitted(nobody, answer, query);
  REQUIRE(seen);
  CHECK(std::get<prepared_list>(seen->records)[0]->token == hidden_secret);
  seen = permitted(who("acl = \"write\""), answer, query);
  CHECK(std::get<prepared_list>(seen->records)[0]->token == "secret");
}

TEST_CASE("the settings of the mesh's authority are for who may change them") {
  // They may contain a private key.
  read_query query{.kind = query_kind::mesh_authority,
                   .name = authority_settings};
  CHECK_FALSE(may_ask(who("operator = \"read\""), query, {}));
  CHECK(may_ask(who("operator = \"write\""), query, {}));
  query.name.clear();
  CHECK(may_ask(who(""), query, {}));
}

TEST_CASE("which services are exported is for operators") {
  read_query query{.kind = query_kind::exported_services};
  CHECK_FALSE(
      may_ask(who("service_prefix \"\" { policy = \"write\" }"), query, {}));
  CHECK(may_ask(who("operator = \"read\""), query, {}));
}

TEST_CASE("states of the federation are for operators") {
  read_query query{.kind = query_kind::service_dump};
  CHECK(may_ask(who(""), query, {}));
  query.for_operators = true;
  CHECK_FALSE(may_ask(who(""), query, {}));
  CHECK(may_ask(who("operator = \"read\""), query, {}));
}

TEST_CASE("secrets of tokens are for who may change access control, and for "
          "who has them") {
  read_query query{.kind = query_kind::acl_record, .name = "id"};
  auto reader = who("acl = \"read\"");
  CHECK(may_ask(reader, query, {}));
  CHECK_FALSE(may_ask(who(""), query, {}));
  read_answer answer;
  answer.records = acl_records();
  auto hides = [&](const authorizer& one) {
    return std::get<acl_records>(permitted(one, answer, query)->records)
        .hides_secrets;
  };
  CHECK(hides(reader));
  CHECK_FALSE(hides(who("acl = \"write\"")));
  query.acl = acl_kind::token_of_secret;
  CHECK(may_ask(who(""), query, {}));
  CHECK_FALSE(hides(who("")));
}

} // namespace permitted_test
