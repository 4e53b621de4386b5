#include "actors/backup/transfers.hpp"

#include "protocol/base/prng.hpp"

#include <doctest/doctest.h>

namespace praetor::actors::transfers_test {

using step_kind = http::transfer_step::kind;

// Runs of random and of repeated bytes make the deflater change its level.
storage::state mixed_state() {
  prng random(1);
  storage::state contents;
  for (std::uint64_t index = 1; index <= 16; ++index) {
    model::kv_operation write;
    write.verb = model::kv_verb::set;
    write.key = std::to_string(index);
    write.value.assign(400'000, 'x');
    if (index % 3 != 0)
      for (auto& byte : write.value)
        byte = static_cast<char>(random.below(256));
    model::change_set changes;
    (void)apply(contents, index, model::command(write), changes);
  }
  return contents;
}

std::vector<std::string> values_of(const storage::state& contents) {
  std::vector<std::string> values;
  for (int index = 1; index <= 16; ++index) {
    auto found = evaluate(contents, {.name = std::to_string(index)});
    values.push_back(std::get<model::kv_list>(found.records).at(0)->value);
  }
  return values;
}

TEST_CASE("transfers: both formats are decoded from pieces of any size") {
  auto contents = mixed_state();
  prng random(2);
  for (auto format : {archive_format::praetor, archive_format::consul}) {
    archive_encoder encoder(contents, 1, 0, format);
    archive_decoder decoder;
    while (!encoder.is_complete()) {
      auto chunk = encoder.next();
      CHECK(chunk.size() < 2 * http::transfer_chunk_bytes);
      for (std::string_view rest = chunk; !rest.empty();) {
        auto piece = rest.substr(0, std::size_t{1} << random.below(17));
        REQUIRE(decoder.feed(piece));
        rest.remove_prefix(piece.size());
      }
    }
    auto archive = decoder.finish();
    REQUIRE(archive);
    CHECK(archive->facts == encoder.facts());
    CHECK(values_of(archive->state) == values_of(contents));
  }
}

struct uploads {
  int last_id = 0;
  archive_transfers transfers{[this] { return std::to_string(++last_id); }};
  std::string archive = archive_encoder(storage::state(), 1, 0).next();

  // Sends the byte at `offset`, and returns the status.
  int send(std::string id, std::uint64_t offset) {
    auto response = transfers.receive({step_kind::more, offset, std::move(id)},
                                      archive.substr(offset, 1));
    return std::get<http::rendered_ptr>(response)->status;
  }
};

TEST_CASE_FIXTURE(uploads, "transfers: a repeated step ends its transfer") {
  CHECK(send("", 0) == 200);
  CHECK(send("unknown", 1) == 500);
  CHECK(send("1", 1) == 200);
  CHECK(send("1", 1) == 500);
  CHECK(transfers.empty());
}

TEST_CASE_FIXTURE(uploads, "transfers: only an idle transfer expires") {
  CHECK(send("", 0) == 200);
  CHECK(send("", 0) == 200);
  std::uint64_t offset = 1;
  for (span idle{}; idle <= transfer_idle_max;
       idle += transfer_sweep_interval) {
    transfers.sweep();
    CHECK(send("1", offset++) == 200);
  }
  CHECK(send("2", 1) == 500);
}

TEST_CASE_FIXTURE(uploads, "transfers: at the limit, a stalled one yields") {
  for (std::size_t count = 0; count < transfers_max; ++count)
    CHECK(send("", 0) == 200);
  CHECK(send("", 0) == 429);
  transfers.sweep();
  transfers.sweep();
  CHECK(send("1", 1) == 200);
  CHECK(send("", 0) == 200);
  CHECK(send("1", 2) == 200);
}

} // namespace praetor::actors::transfers_test
