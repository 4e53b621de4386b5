#include "storage/disk/posix_disk.hpp"

#include "storage/disk/hard_state.hpp"
#include "storage/disk/wal.hpp"
#include "tests/support/scratch.hpp"

#include <doctest/doctest.h>

#include <filesystem>
#include <sys/resource.h>

namespace posix_disk_test {

using namespace praetor;
using praetor::tests::scratch;
using storage::open_mode;

TEST_CASE("a real file gives back what was appended") {
  scratch here;
  storage::posix_disk disk;
  auto opened = disk.open(here.path("a"), open_mode::create_new);
  REQUIRE(opened);
  auto& to = **opened;
  REQUIRE(to.append("hello "));
  REQUIRE(to.append("world"));
  REQUIRE(to.append(""));
  REQUIRE(to.sync());
  CHECK(*to.size() == 11);
  CHECK(*to.read_at(6, 3) == "wor");
  CHECK(*to.read_at(6, 100) == "world");
  CHECK(*to.read_at(100, 1) == "");
  CHECK(*to.read_at(UINT64_MAX, 1) == "");
  CHECK(*disk.read_all(here.path("a"), 11) == "hello world");
}

// The sanitizers need descriptors of their own.
#ifndef __SANITIZE_ADDRESS__
template <class Action>
errc without_descriptors(Action action) {
  rlimit usual{};
  REQUIRE(::getrlimit(RLIMIT_NOFILE, &usual) == 0);
  const rlimit none{0, usual.rlim_max};
  REQUIRE(::setrlimit(RLIMIT_NOFILE, &none) == 0);
  const auto outcome = action();
  REQUIRE(::setrlimit(RLIMIT_NOFILE, &usual) == 0);
  return outcome ? errc::ok : outcome.failure().code;
}

TEST_CASE("the Raft log treats a lack of descriptors as a full disk") {
  scratch here;
  storage::posix_disk disk;
  auto opened = storage::wal::open(disk, here.path("log"), {200, 100});
  REQUIRE(opened);
  auto& log = opened->log;
  auto fill_segment = [&] {
    const raft::entry next{log.last_index().next(),
                           {1},
                           raft::entry_kind::command,
                           std::make_shared<const std::string>(200, 'x')};
    return log.append({&next, 1});
  };
  auto truncate = [&] { return log.truncate_suffix({4}); };
  for (int i = 0; i < 4; ++i)
    REQUIRE(fill_segment());
  CHECK(without_descriptors(fill_segment) == errc::disk_full);
  CHECK(without_descriptors(truncate) == errc::disk_full);
  CHECK(without_descriptors([&] { return log.truncate_prefix({1}); }) ==
        errc::ok);
  CHECK(truncate());
  CHECK(fill_segment());
  CHECK(without_descriptors([&] { return log.reset({9}); }) == errc::ok);
}
#endif

TEST_CASE("a real disk tells its room") {
  scratch here;
  storage::posix_disk disk;
  auto room = disk.space(here.path("."));
  REQUIRE(room);
  CHECK(room->total > 0);
  CHECK(room->free <= room->total);
  CHECK(disk.space(here.path("none")).failure().code == errc::not_found);
}

TEST_CASE("appends follow a cut of a real file") {
  scratch here;
  storage::posix_disk disk;
  auto opened = disk.open(here.path("a"), open_mode::create_or_open);
  REQUIRE(opened);
  REQUIRE((*opened)->append("hello world"));
  REQUIRE((*opened)->truncate(5));
  REQUIRE((*opened)->append("!"));
  CHECK(*disk.read_all(here.path("a"), 100) == "hello!");
}

TEST_CASE("what was reserved of a real file reads as zeros and is written "
          "over") {
  scratch here;
  storage::posix_disk disk;
  auto opened = disk.open(here.path("a"), open_mode::create_new);
  REQUIRE(opened);
  auto& to = **opened;
  REQUIRE(to.append("head"));
  REQUIRE(to.reserve(10));
  CHECK(*disk.read_all(here.path("a"), 100) ==
        std::string("head\0\0\0\0\0\0", 10));
  REQUIRE(to.write_at(2, "roic"));
  REQUIRE(to.reserve(3));
  REQUIRE(to.append("end"));
  REQUIRE(to.sync());
  CHECK(*disk.read_all(here.path("a"), 100) ==
        std::string("heroic\0\0\0\0end", 13));
}

TEST_CASE("zeros that are written ahead harm no byte and not the size") {
  scratch here;
  storage::posix_disk disk;
  auto opened = disk.open(here.path("a"), open_mode::create_new);
  REQUIRE(opened);
  auto& to = **opened;
  std::string expected(500'001, '\0');
  auto write = [&](std::size_t at, std::size_t size) {
    expected.replace(at, size, size, 'x');
    REQUIRE(to.write_at(at, std::string(size, 'x')));
    CHECK((*disk.read_all(here.path("a"), 1 << 20) == expected));
  };
  REQUIRE(to.reserve(expected.size()));
  write(0, 100);
  write(200'000, 70'000);
  write(150'000, 10);
  write(270'000, 1);
  expected.resize(402'000);
  REQUIRE(to.truncate(expected.size()));
  expected += "end";
  REQUIRE(to.append("end"));
  write(401'900, 10);
}

TEST_CASE("what cannot be reserved of a real file leaves it as it was") {
  scratch here;
  storage::posix_disk disk;
  auto opened = disk.open(here.path("a"), open_mode::create_new);
  REQUIRE(opened);
  REQUIRE((*opened)->append("head"));
  // No file can be this large.
  auto refused = (*opened)->reserve(std::uint64_t{1} << 62);
  REQUIRE(!refused);
  CHECK(refused.failure().text.starts_with("reserve " + here.path("a")));
  CHECK(*(*opened)->size() == 4);
}

TEST_CASE("the real disk says what kind of failure it met") {
  scratch here;
  storage::posix_disk disk;
  auto code = [](auto outcome) { return outcome.failure().code; };
  auto name = here.path("a");
  CHECK(code(disk.open(name, open_mode::existing)) == errc::not_found);
  CHECK(code(disk.read_all(name, 10)) == errc::not_found);
  CHECK(code(disk.remove(name)) == errc::not_found);
  CHECK(code(disk.rename(name, here.path("b"))) == errc::not_found);
  CHECK(code(disk.list(here.path("none"))) == errc::not_found);
  CHECK(code(disk.sync_directory(here.path("none"))) == errc::not_found);
  auto opened = disk.open(name, open_mode::create_new);
  REQUIRE(opened);
  REQUIRE((*opened)->append("12345"));
  CHECK(code(disk.open(name, open_mode::create_new)) == errc::conflict);
  CHECK(code(disk.read_all(name, 4)) == errc::too_large);
  CHECK(code(disk.create_directory(name)) == errc::io);
  auto missing = disk.read_all(here.path("x"), 1);
  CHECK(missing.failure().text ==
        "open " + here.path("x") + ": No such file or directory");
}

TEST_CASE("a full device is an error that says so") {
  if (!std::filesystem::exists("/dev/full")) {
    MESSAGE("skipped: there is no /dev/full");
    return;
  }
  storage::posix_disk disk;
  auto opened = disk.open("/dev/full", open_mode::existing);
  REQUIRE(opened);
  auto written = (*opened)->append("x");
  REQUIRE(!written);
  CHECK(written.failure().text == "write /dev/full: No space left on device");
  CHECK(written.failure().code == errc::disk_full);
}

TEST_CASE("directories are made with all above them, and list sorted files") {
  scratch here;
  storage::posix_disk disk;
  auto deep = here.path("x/y");
  REQUIRE(disk.create_directory(deep));
  REQUIRE(disk.create_directory(deep));
  REQUIRE(disk.create_directory(deep + "/directory"));
  for (auto name : {"/c", "/a", "/b"})
    REQUIRE(disk.open(deep + name, open_mode::create_new));
  REQUIRE(disk.rename(deep + "/c", deep + "/a"));
  REQUIRE(disk.sync_directory(deep));
  CHECK(*disk.list(deep) == std::vector<std::string>{"a", "b"});
  REQUIRE(disk.remove(deep + "/a"));
  CHECK(*disk.list(deep) == std::vector<std::string>{"b"});
}

TEST_CASE("only the owner may read what we write") {
  scratch here;
  storage::posix_disk disk;
  REQUIRE(disk.create_directory(here.path("d")));
  REQUIRE(disk.open(here.path("d/f"), open_mode::create_new));
  using std::filesystem::perms;
  auto others = perms::group_all | perms::others_all;
  for (auto name : {"d", "d/f"}) {
    auto found = std::filesystem::status(here.path(name)).permissions();
    CHECK((found & others) == perms::none);
  }
}

TEST_CASE("log, term and vote live on the real disk too") {
  scratch here;
  storage::posix_disk disk;
  raft::entry one{{1},
                  {2},
                  raft::entry_kind::command,
                  std::make_shared<const std::string>("put")};
  {
    auto log = storage::wal::open(disk, here.path("log"));
    REQUIRE(log);
    REQUIRE(log->log.append({&one, 1}));
    REQUIRE(log->log.sync());
    auto state = storage::hard_state_files::open(disk, here.path());
    REQUIRE(state);
    REQUIRE(state->files.save({{2}, "a"}));
  }
  auto log = storage::wal::open(disk, here.path("log"));
  REQUIRE(log);
  CHECK(log->entries == std::vector<raft::entry>{one});
  CHECK(log->torn_bytes == 0);
  auto state = storage::hard_state_files::open(disk, here.path());
  REQUIRE(state);
  CHECK(state->state == raft::hard_state{{2}, "a"});
}

} // namespace posix_disk_test
