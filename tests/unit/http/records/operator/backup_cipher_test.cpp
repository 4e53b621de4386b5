#include "http/records/operator/backup_cipher.hpp"

#include <doctest/doctest.h>

#include <utility>

namespace praetor::http::backup_cipher_test {

const std::string key(32, 'k');
const std::string other_key(32, 'o');

std::string encrypted(std::string plain) {
  auto source = encrypt_backup(key, [&] { return std::exchange(plain, {}); });
  return *in_parts_of(SIZE_MAX, *source)();
}

result<std::string> decrypted(const std::string& file,
                              const backup_keys& keys = {other_key, key}) {
  auto reader = backup_reader::open(
      [&](std::uint64_t offset, std::size_t size) {
        return file.substr(offset, size);
      },
      keys);
  std::string plain;
  for (std::uint32_t n = 0; plain.size() == n * backup_part_bytes; ++n) {
    auto part = reader ? reader->part(n) : reader.failure();
    if (!part)
      return part;
    plain += *part;
  }
  return plain;
}

TEST_CASE("plain and encrypted backups of any size are read back") {
  for (auto size : {std::size_t{0}, backup_part_bytes - 1, backup_part_bytes,
                    backup_part_bytes + 1}) {
    const std::string plain(size, 'p');
    CHECK((*decrypted(plain) == plain));
    CHECK((*decrypted(encrypted(plain)) == plain));
  }
  CHECK(encrypted("secret") != encrypted("secret"));
  CHECK(encrypted("secret").find("secret") == std::string::npos);
}

TEST_CASE("a wrong key, damage, truncation and reordering are detected") {
  constexpr std::size_t head = 80;
  constexpr std::size_t frame = backup_part_bytes + 16;
  auto file = encrypted(std::string(2 * backup_part_bytes, 'p'));
  CHECK(!decrypted(file, {}));
  CHECK(!decrypted(file, {other_key}));
  CHECK(!decrypted(file + "x"));
  for (auto size : {head - 1, head, head + frame, file.size() - 1})
    CHECK(!decrypted(file.substr(0, size)));
  CHECK(!decrypted(file.substr(0, head) + file.substr(head + frame)));
  file[head] ^= 1;
  CHECK(!decrypted(file));
}

} // namespace praetor::http::backup_cipher_test
