#include "http/tar.hpp"

#include <doctest/doctest.h>

#include <cstdio>
#include <vector>

namespace tar_test {

using namespace praetor::http;
using namespace std::string_literals;

std::string archive_of(const std::vector<tar_entry>& entries) {
  return write_tar(entries, {.mode = 0644, .modified_unix_seconds = 9});
}

// Returns "NAME=CONTENT;" for each entry, or the error.
std::string list_entries(std::string_view archive) {
  std::string listing;
  tar_reader reader;
  auto list = [&](const tar_chunk& chunk) {
    if (chunk.offset == 0)
      listing.append(chunk.name).append("=");
    listing += chunk.bytes;
    if (chunk.offset + chunk.bytes.size() == chunk.file_size)
      listing += ";";
  };
  for (std::size_t offset = 0; offset < archive.size(); offset += 7)
    if (auto ok = reader.feed(archive.substr(offset, 7), list); !ok)
      return ok.failure().text;
  auto ok = reader.finish();
  return ok ? listing : ok.failure().text;
}

TEST_CASE("a tar header holds a size of 8 GiB or more") {
  for (std::uint64_t size : {(1ULL << 33) - 1, 1ULL << 33, 1ULL << 45}) {
    std::uint64_t decoded = 0;
    CHECK(tar_reader().feed(
        tar_header("a", size, {}) + "x",
        [&](const tar_chunk& chunk) { decoded = chunk.file_size; }));
    CHECK(decoded == size);
  }
}

// Overwrites bytes in the first header and recomputes its checksum.
std::string patch_header(std::string archive, std::size_t offset,
                         const std::string& bytes) {
  archive.replace(offset, bytes.size(), bytes);
  archive.replace(148, 8, 8, ' ');
  unsigned sum = 0;
  for (unsigned char byte : archive.substr(0, 512))
    sum += byte;
  CHECK(std::snprintf(&archive[148], 7, "%06o", sum) == 6);
  return archive;
}

TEST_CASE("a tar archive is whole blocks and ends with two empty ones") {
  auto archive = archive_of({{"a/b.json", "{}"}, {"empty", ""}});
  CHECK(archive.size() == 512 * 5);
  CHECK(archive.substr(0, 9) == "a/b.json\0"s);
  CHECK(archive.substr(100, 8) == "0000644\0"s);
  CHECK(archive.substr(124, 12) == "00000000002\0"s);
  CHECK(archive.substr(136, 12) == "00000000011\0"s);
  CHECK(archive.substr(257, 8) == "ustar\0"s + "00");
  CHECK(archive.substr(512, 2) == "{}");
  CHECK(archive.substr(1024, 5) == "empty");
  CHECK(archive.substr(1536) == std::string(1024, '\0'));
}

TEST_CASE("a tar header's checksum counts its own field as spaces") {
  auto archive = archive_of({{"x", "y"}});
  CHECK(patch_header(archive, 0, "") == archive);
}

TEST_CASE("the tar reader returns the entries that were written") {
  std::string longest_name(tar_name_bytes_max, 'n');
  std::string full_block(512, 'c');
  CHECK(list_entries(archive_of({})).empty());
  CHECK(list_entries(archive_of({{longest_name, full_block}, {"b", ""}})) ==
        longest_name + "=" + full_block + ";b=;");
}

TEST_CASE("the tar reader accepts what other tar programs write") {
  auto archive = archive_of({{"a", "1"}, {"b", "2"}});
  CHECK(list_entries(patch_header(archive, 156, "x")) == "b=2;");
  CHECK(list_entries(patch_header(archive, 156, "g")) == "b=2;");
  CHECK(list_entries(patch_header(archive, 124, "          1 ")) == "a=1;b=2;");
  auto binary_size = "\x80" + std::string(10, '\0') + "\x01";
  CHECK(list_entries(patch_header(archive, 124, binary_size)) == "a=1;b=2;");
  CHECK(list_entries(archive.substr(0, 513)) == "a=1;"); // without padding
}

TEST_CASE("the tar reader rejects truncated archives and damaged headers") {
  constexpr const char* invalid_header = "archive/tar: invalid tar header";
  auto archive = archive_of({{"a", "123"}});
  CHECK(list_entries(archive.substr(0, 511)) == "unexpected EOF");
  CHECK(list_entries(archive.substr(0, 514)) == "unexpected EOF");
  auto largest_size = "\x80" + std::string(11, '\xff');
  CHECK(list_entries(patch_header(archive, 124, largest_size)) ==
        "unexpected EOF");
  CHECK(list_entries(patch_header(archive, 124, "9")) == invalid_header);
  CHECK(list_entries(patch_header(archive, 124, std::string(12, ' '))) ==
        invalid_header);
  archive[0] = 'b';
  CHECK(list_entries(archive) == invalid_header);
}

} // namespace tar_test
