#include "actors/gossip/keyring_file.hpp"

#include "storage/disk/simulated_disk.hpp"

#include <doctest/doctest.h>

namespace praetor::actors {
namespace keyring_file_test {

struct keyring_fixture {
  std::shared_ptr<storage::simulated_disk> disk =
      std::make_shared<storage::simulated_disk>();
  keyring_file file{disk, "/data/serf", "local.keyring"};

  std::string failure_of(const std::string& bytes) {
    disk->plant(file.path(), bytes);
    auto found = file.load();
    return found ? "none" : found.failure().text;
  }
};

TEST_CASE_FIXTURE(keyring_fixture, "a key ring comes back from its file, the "
                                   "key that encrypts first") {
  CHECK(file.load()->empty());
  gossip::keyring ring;
  REQUIRE(ring.install(std::string(16, 'a')));
  REQUIRE(ring.install(std::string(32, 'b')));
  REQUIRE(ring.use(std::string(32, 'b')));
  REQUIRE(file.save(ring));
  CHECK(*file.load() == ring);
  REQUIRE(ring.remove(std::string(16, 'a')));
  REQUIRE(file.save(ring));
  disk->crash({});
  CHECK(*file.load() == ring);
  CHECK(disk->paths() == std::vector<std::string>{file.path()});
}

TEST_CASE_FIXTURE(keyring_fixture, "a damaged file is told with its path") {
  CHECK(failure_of("{") ==
        "/data/serf/local.keyring: the keyring file is not a JSON list of "
        "keys: unexpected end of JSON input (line 1, column 2)");
  CHECK(failure_of("[1]") ==
        "/data/serf/local.keyring: a key in the keyring file is not a string");
  CHECK(failure_of("[]") ==
        "/data/serf/local.keyring: the keyring file contains no keys");
  CHECK(failure_of(R"(["?"])").find("illegal base64") != std::string::npos);
  CHECK(failure_of(R"(["YWJj"])").find("16, 24 or 32 bytes") !=
        std::string::npos);
  CHECK(failure_of(std::string(keyring_file_bytes_max + 1, ' ')) != "none");
}

TEST_CASE_FIXTURE(keyring_fixture, "a ring that cannot be kept leaves the old "
                                   "one") {
  gossip::keyring ring;
  REQUIRE(ring.install(std::string(16, 'a')));
  REQUIRE(file.save(ring));
  auto before = ring;
  REQUIRE(ring.install(std::string(16, 'b')));
  for (std::size_t calls = 0; calls < 3; ++calls) {
    disk->fail_call(calls);
    CHECK_FALSE(file.save(ring));
    disk->mend();
    CHECK(*file.load() == before);
  }
}

} // namespace keyring_file_test
} // namespace praetor::actors
