#include "protocol/model/query_descriptor.hpp"

#include <doctest/doctest.h>

namespace praetor::model::query_descriptor_test {

TEST_CASE("some change wakes every kind of query") {
  for (int kind = 0; kind <= static_cast<int>(query_kind_last); ++kind) {
    CAPTURE(kind);
    auto watched = watched_by({static_cast<query_kind>(kind), "Web"});
    if (watched.what == interest::shape::topics)
      CHECK_FALSE(watched.topics.empty());
    else
      CHECK(watched.key == "Web");
  }
}

TEST_CASE("query parameters have defaults, and copies change separately") {
  read_query query;
  CHECK_FALSE(query.intentions.is_set());
  CHECK(query.intentions->destination.empty());
  query.intentions.set({.destination = "db"});
  auto copy = query;
  copy.intentions.set({.destination = "web"});
  CHECK(query.intentions->destination == "db");
}

} // namespace praetor::model::query_descriptor_test
