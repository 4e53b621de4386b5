#include "actors/net/body_files.hpp"

#include <doctest/doctest.h>

#include <fcntl.h>
#include <unistd.h>
#include <vector>

namespace praetor::actors::io {
namespace body_files_test {

using body_ptr = body_files::body_ptr;

body_ptr make_body(std::size_t size = body_files::body_bytes_min) {
  return std::make_shared<const std::string>(size, 'x');
}

struct files_fixture {
  body_files files;

  int file_after(const body_ptr& body,
                 std::uint32_t sends = body_files::sends_before_file) {
    while (sends-- > 0)
      files.note(body);
    return files.file_of(*body);
  }
};

TEST_CASE_FIXTURE(files_fixture, "a large body gets a file once it is sent "
                                 "often") {
  auto body = make_body();
  CHECK(file_after(body, body_files::sends_before_file - 1) == -1);
  auto file = file_after(body, 1);
  std::string read(body->size() + 1, '\0');
  read.resize(
      static_cast<std::size_t>(::pread(file, read.data(), read.size(), 0)));
  CHECK((read == *body));
  CHECK(file_after(body) == file);
  CHECK(file_after(make_body(body->size() - 1)) == -1);
}

TEST_CASE_FIXTURE(files_fixture, "a file goes with its body, and is not that "
                                 "of the next one at its address") {
  std::string text(body_files::body_bytes_min, 'x');
  auto own = [&] { return body_ptr(&text, [](auto*) {}); };
  auto file = file_after(own());
  REQUIRE(file >= 0);
  CHECK(files.file_of(text) == -1);
  files.sweep();
  CHECK(::fcntl(file, F_GETFD) == -1);
  REQUIRE(file_after(own()) >= 0);
  CHECK(file_after(own(), 1) == -1);
}

TEST_CASE_FIXTURE(files_fixture, "files stay within their bytes") {
  auto first = make_body(body_files::bytes_max / 2);
  auto second = make_body(body_files::bytes_max / 2 + 1);
  CHECK(file_after(first) >= 0);
  CHECK(file_after(second) == -1);
}

TEST_CASE_FIXTURE(files_fixture, "a body that is sent now takes the place of "
                                 "those that were") {
  std::vector<body_ptr> old;
  while (old.size() < body_files::files_max)
    CHECK(file_after(old.emplace_back(make_body())) >= 0);
  auto now = make_body();
  CHECK(file_after(now) == -1);
  CHECK(file_after(now) >= 0);
  CHECK(files.file_of(*old[0]) == -1);
}

} // namespace body_files_test
} // namespace praetor::actors::io
