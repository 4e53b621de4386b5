#include "storage/consul/msgpack_writer.hpp"
#include "storage/consul/raft_log.hpp"

#include "protocol/base/bytes.hpp"

#include <doctest/doctest.h>

#include <map>

namespace raft_log_test {

using namespace praetor;
using namespace praetor::storage;

constexpr std::size_t page_bytes = 4096;

using pairs = std::vector<std::pair<std::string, std::string>>;

std::string head(std::uint64_t number, unsigned kind, std::size_t count,
                 unsigned more = 0) {
  std::string out;
  byte_writer to(out);
  to.u64(number);
  to.u32(kind | static_cast<unsigned>(count) << 16);
  to.u32(more);
  return out;
}

// A leaf: elements, then keys and values. Buckets have the flag 1.
std::string leaf(std::uint64_t number, const pairs& all, bool buckets) {
  std::string elements;
  std::string content;
  byte_writer to(elements);
  for (std::size_t i = 0; i < all.size(); ++i) {
    auto& [key, value] = all[i];
    to.u32(buckets ? 1 : 0);
    to.u32(static_cast<unsigned>(16 * (all.size() - i) + content.size()));
    to.u32(static_cast<unsigned>(key.size()));
    to.u32(static_cast<unsigned>(value.size()));
    content += key + value;
  }
  auto size = 16 + elements.size() + content.size();
  auto more = static_cast<unsigned>((size - 1) / page_bytes);
  auto out = head(number, 2, all.size(), more) + elements + content;
  out.resize((more + 1) * page_bytes);
  return out;
}

std::string meta(std::uint64_t number, std::uint64_t root,
                 std::uint64_t commit) {
  std::string content;
  byte_writer to(content);
  to.u32(0xed0cdaed);
  to.u32(2);
  to.u32(page_bytes);
  to.u32(0);
  for (std::uint64_t one :
       {root, std::uint64_t{0}, std::uint64_t{0}, std::uint64_t{99}, commit})
    to.u64(one);
  std::uint64_t hash = 14695981039346656037ull;
  for (auto c : content)
    hash = (hash ^ static_cast<unsigned char>(c)) * 1099511628211ull;
  to.u64(hash);
  auto out = head(number, 4, 0) + content;
  out.resize(page_bytes);
  return out;
}

std::string bucket(std::uint64_t root) {
  std::string out;
  byte_writer to(out);
  to.u64(root);
  to.u64(0);
  return out;
}

std::string big_endian(std::uint64_t x) {
  std::string out;
  for (int shift = 56; shift >= 0; shift -= 8)
    out += static_cast<char>(x >> shift);
  return out;
}

struct log_entry {
  std::uint64_t index;
  std::string data;
  std::string extensions = {};
  unsigned type = 0;
  std::uint64_t in_term = 2;
};

pairs encoded(const std::vector<log_entry>& entries) {
  pairs out;
  for (auto& one : entries) {
    std::string value;
    msgpack_writer to(value);
    to.map(5);
    to.text("Index");
    to.natural(one.index);
    to.text("Term");
    to.natural(one.in_term);
    to.text("Type");
    to.natural(one.type);
    to.text("Data");
    to.text(one.data);
    to.text("Extensions");
    to.text(one.extensions);
    out.emplace_back(big_endian(one.index), value);
  }
  return out;
}

// Page 2 is the root, page 3 the settings, and page 4 the log.
std::string file_of(const std::vector<log_entry>& entries) {
  return meta(0, 2, 10) + meta(1, 2, 9) +
         leaf(2, {{"conf", bucket(3)}, {"logs", bucket(4)}}, true) +
         leaf(3, {{"CurrentTerm", big_endian(7)}}, false) +
         leaf(4, encoded(entries), false);
}

byte_source source_of(const std::string& bytes) {
  return {[bytes](std::uint64_t at, std::size_t count) -> result<std::string> {
            return at < bytes.size() ? bytes.substr(at, count) : std::string();
          },
          bytes.size()};
}

using commands = std::map<std::uint64_t, std::string>;

result<consul_log_facts> read(const std::string& file, std::uint64_t base,
                              commands& into) {
  return read_consul_log(source_of(file), {base},
                         [&](log_index at, std::string_view command) {
                           into[at.value] = command;
                           return status();
                         });
}

TEST_CASE("the commands after the snapshot are read, and what the log tells") {
  commands found;
  auto facts =
      read(file_of({{5, "old"}, {6, "a"}, {7, "", "", 1}, {8, "b"}}), 5, found);
  REQUIRE(facts);
  CHECK(found == commands{{6, "a"}, {8, "b"}});
  CHECK(facts->first.value == 5);
  CHECK(facts->last.value == 8);
  CHECK(facts->last_term.value == 2);
  CHECK(facts->current.value == 7);
}

TEST_CASE("a command in several entries counts at the index of the last one") {
  // Protocol Buffers: the command 9, the number of the part, and their count.
  auto part = [](char number, char count) {
    return std::string{'\x08', 9, '\x10', number, '\x18', count};
  };
  commands found;
  auto file = file_of({{5, "one ", part(0, 3)},
                       {6, "two ", part(1, 3)},
                       {7, "between"},
                       {8, "three", part(2, 3)}});
  REQUIRE(read(file, 5, found));
  CHECK(found == commands{{7, "between"}, {8, "one two three"}});
}

TEST_CASE("the parts of a command that another leader began are forgotten") {
  const std::string first{'\x08', 9, '\x18', 2};
  const std::string last{'\x08', 9, '\x10', 1, '\x18', 2};
  commands found;
  REQUIRE(read(file_of({{1, "a", first}, {2, "b", last, 0, 3}}), 0, found));
  CHECK(found.empty());
}

TEST_CASE("a missing entry is an error that names it") {
  commands found;
  auto gap = read(file_of({{6, "a"}, {8, "b"}}), 5, found);
  REQUIRE(!gap);
  CHECK(gap.failure().text.find("expected entry 7") != std::string::npos);
  auto late = read(file_of({{9, "a"}}), 5, found);
  REQUIRE(!late);
  CHECK(late.failure().text.find("expected entry 6") != std::string::npos);
}

TEST_CASE("entries that a snapshot covers may be missing, and not go back") {
  commands found;
  REQUIRE(read(file_of({{3, "a"}, {5, "b"}}), 13, found));
  CHECK(found.empty());
  auto back = read(file_of({{5, "a"}, {3, "b"}}), 13, found);
  REQUIRE(!back);
  CHECK(back.failure().code == errc::corrupt);
}

TEST_CASE("a torn commit leaves the tree of the one before") {
  auto file = file_of({{1, "a"}});
  file[40] ^= 1; // in the newer meta page
  commands found;
  REQUIRE(read(file, 0, found));
  CHECK(found.size() == 1);
  file[page_bytes + 40] ^= 1;
  auto both = read(file, 0, found);
  REQUIRE(!both);
  CHECK(both.failure().code == errc::corrupt);
}

TEST_CASE("a large value continues on the pages behind its own") {
  const std::string large(3 * page_bytes, 'x');
  commands found;
  REQUIRE(read(file_of({{1, large}, {2, "b"}}), 0, found));
  CHECK(found[1] == large);
}

TEST_CASE("branch pages lead to leaves, and a circle of them is an error") {
  std::string elements;
  byte_writer to(elements);
  for (std::uint64_t child : {5, 6}) {
    to.u32(0);
    to.u32(0);
    to.u64(child);
  }
  auto branch = head(4, 1, 2) + elements;
  branch.resize(page_bytes);
  auto begin = file_of({}).substr(0, 4 * page_bytes);
  commands found;
  REQUIRE(read(begin + branch + leaf(5, encoded({{1, "a"}}), false) +
                   leaf(6, encoded({{2, "b"}}), false),
               0, found));
  CHECK(found == commands{{1, "a"}, {2, "b"}});
  // Both children go on over the same pages.
  auto large = leaf(5, encoded({{1, std::string(2 * page_bytes, 'x')}}), false);
  branch[16 + 16 + 8] = 5;
  auto shared = read(begin + branch + large, 0, found);
  REQUIRE(!shared);
  CHECK(shared.failure().code == errc::corrupt);
  branch[16 + 8] = 4; // the first child is the page itself
  auto circle = read(begin + branch, 0, found);
  REQUIRE(!circle);
  CHECK(circle.failure().text.find("cycle") != std::string::npos);
}

} // namespace raft_log_test
