#include "storage/state/history/change_records.hpp"

#include <doctest/doctest.h>

TEST_CASE("history files retain the user of an author") {
  using namespace praetor;
  for (const char* user : {"", "alice (corp/1)"}) {
    const model::author author{"accessor", "node", "address", user};
    auto bytes = model::archive::written(
        [&](auto& out) { storage::encode_author(out, author); });
    model::archive::reader in{byte_reader(bytes)};
    CHECK(*storage::decode_author(in) == author);
  }
}
