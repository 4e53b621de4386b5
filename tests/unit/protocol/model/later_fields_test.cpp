#include "protocol/model/acl/acl_fields.hpp"
#include "protocol/model/record_fields.hpp"

#include <doctest/doctest.h>

namespace later_fields_test {

using namespace praetor;
using namespace praetor::model;

template <class Record>
Record carried(const Record& one) {
  auto bytes = archive::written([&](auto& to) { archive::fields(to, one); });
  archive::reader from{byte_reader(bytes)};
  Record back;
  archive::fields(from, back);
  CHECK(!from.failed());
  CHECK(from.in.at_end());
  return back;
}

TEST_CASE("later fields come back from the log beside the user's metadata") {
  for (auto& meta : {std::optional<string_map>(), std::optional(string_map{}),
                     std::optional(string_map{{"", "x"}, {"k", "v"}})})
    for (auto* own : {"", R"({"Locality":{"Region":"r"}})"})
      for (auto* of_proxy : {"", R"({"Mode":"direct"})"}) {
        service one;
        one.meta = meta;
        one.later_json.text = own;
        one.proxy.edit()->later_json.text = of_proxy;
        CHECK(carried(one) == one);
        node where;
        where.meta = meta;
        where.later_json.text = own;
        CHECK(carried(where) == where);
      }
}

TEST_CASE("later fields of a check come back beside its headers") {
  check one;
  one.definition.edit()->header = {{"A", {"b", "c"}}, {"", {}}};
  CHECK(carried(one) == one);
  one.definition.edit()->later_json.text = R"({"UDP":"10.0.0.1:53"})";
  CHECK(carried(one) == one);
}

TEST_CASE("names that a user gave are no later fields, whatever they are") {
  for (auto* name : {"\1", "\0010", "\0011", "\1\0010", "\1x"})
    for (auto* later : {"", R"({"UDP":"x"})"}) {
      node where;
      where.meta = string_map{{name, "mine"}, {"k", "v"}};
      where.later_json.text = later;
      CHECK(carried(where) == where);
      check one;
      one.definition.edit()->header = {{name, {"mine"}}};
      one.definition.edit()->later_json.text = later;
      CHECK(carried(one) == one);
    }
}

TEST_CASE("a token's name comes back beside its description") {
  for (auto* description : {"", "for web", "a\1b", "\1"})
    for (auto* name : {"", "web"}) {
      acl_token one;
      one.description = description;
      one.name = name;
      CHECK(carried(one) == one);
    }
}

TEST_CASE("a local token's datacenter comes back beside its name") {
  for (auto* name : {"", "web", "a\2second\2b"})
    for (auto* datacenter : {"", "dc2"}) {
      acl_token token;
      token.name = name;
      token.datacenter = datacenter;
      CHECK(carried(token) == token);
    }
}

// As 0936aec, which knows none of these fields, reads and writes them.
TEST_CASE("a server that does not know later fields keeps them") {
  node one;
  one.meta = string_map{{"k", "v"}};
  one.later_json.text = R"({"Locality":{"Region":"r"}})";
  auto bytes = archive::written([&](auto& to) { archive::fields(to, one); });
  CHECK(bytes.find("Locality") != std::string::npos);
  CHECK(bytes.find(later::mark) != std::string::npos);
}

} // namespace later_fields_test
