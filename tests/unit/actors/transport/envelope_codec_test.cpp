#include "actors/transport/envelope_codec.hpp"

#include <doctest/doctest.h>

namespace praetor::actors::envelope_codec_test {

using namespace std::literals;
using header_list = std::vector<http::header>;

TEST_CASE("an HTTP envelope has the headers of 0.5.0") {
  remote_request request;
  seal(request, {6, true, server_tag{1}});
  seal(request, {7, true});
  CHECK(request.headers ==
        header_list{{"X-Praetor-Min-Index", "7"}, {"X-Praetor-Grant", "1"}});
  remote_reply reply{.facts = {9, token_grant{42, 90s}}};
  seal(reply);
  CHECK(reply.headers == header_list{{"X-Praetor-Grant", "42 1m30s"},
                                     {"X-Praetor-State-Index", "9"}});
  unseal(reply);
  CHECK(reply.headers.empty());
  CHECK(reply.facts.state_index == 9);
  CHECK(reply.facts.grant.value_or(token_grant()).lifetime == 90s);
}

TEST_CASE("a DNS envelope has the keys and the prefix of 0.5.0") {
  remote_question query{.rules = {.service_ttl = {{"*", 5s}},
                                  .weighted_order = true,
                                  .location = {"eu", "a"}},
                        .client = client_id{3}};
  seal(query, {7});
  dns::settings received{.service_ttl = {{"*", 5s},
                                         {"DNS CLIENT", 3ns},
                                         {"IN REGION eu", 0s},
                                         {"IN ZONE a", 0s},
                                         {"MIN INDEX", 7ns},
                                         {"WEIGHTED ORDER", 0s}}};
  CHECK((query.rules.service_ttl == received.service_ttl));
  client_id sender{};
  CHECK(unseal(received, sender, {}).min_index == 7);
  CHECK(received.weighted_order);
  CHECK_FALSE(received.multiple_tags);
  CHECK(received.location.zone == "a");
  CHECK(ttl_of_service(received, "weighted order") == 5);
  remote_packet reply{"packet", {9}};
  seal(reply);
  CHECK(reply.bytes == "\0\0\0\x09\0\0\0\0\0\0\0packet"s);
  CHECK(refused_packet().bytes == std::string(11, '\0'));
}

TEST_CASE("only the named server reads the further terms") {
  const request_terms terms{7, true, server_tag{5}, true, 3, "web"};
  remote_request request;
  remote_question query;
  seal(request, terms);
  seal(query, terms);
  CHECK(request.headers.back().value == "\5\0\0\0\1\3\0\0\0\0\0\0\0"s);
  CHECK(query.rules.service_ttl.at("TERMS web") == 11ns);
  for (const auto own : {server_tag{5}, server_tag{6}}) {
    client_id sender{};
    auto rules = query.rules;
    CHECK(terms_of(request, own).requires_current == (own == terms.server));
    CHECK(unseal(rules, sender, own).service.empty() == (own != terms.server));
    CHECK(rules.service_ttl.empty());
  }
  remote_packet reply{"packet", {9, token_grant{2, 1ns}, 8, 4, 1}};
  seal(reply);
  CHECK(reply.bytes.substr(11) ==
        "\0\0\1\x08\4\1\0\1\2\0\0\0\0\0\0\0\2packet"s);
  unseal(reply);
  CHECK(reply.bytes == "packet");
  CHECK(reply.facts.changed_at == 4);
}

} // namespace praetor::actors::envelope_codec_test
