// Any bytes as an archive of the state: as they are, and as the tar within
// the gzip, which mutations would otherwise never reach.

#include "http/gzip.hpp"
#include "http/records/operator/backup_cipher.hpp"
#include "http/records/operator/snapshot_archive.hpp"
#include "http/transfer_step.hpp"
#include "protocol/base/assert.hpp"
#include "tests/support/whole_archive.hpp"

#include <cstddef>
#include <cstdint>
#include <string>

using namespace praetor;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data,
                                      std::size_t size) {
  std::string_view bytes(reinterpret_cast<const char*>(data), size);
  for (auto& archive : {std::string(bytes), http::gzip(bytes)}) {
    auto found = tests::read_archive(archive);
    PRAETOR_ASSERT(found.has_value() ==
                   tests::read_archive(archive, 3).has_value());
    if (!found)
      continue;
    auto again =
        tests::read_archive(http::write_archive(found->facts, found->state, 0));
    PRAETOR_ASSERT(again && again->state == found->state);
  }
  // No mutation would find a header that matches the key.
  const std::string key(32, 'k');
  auto source = http::encrypt_backup(key, [] { return std::string(); });
  auto head = (*source)()->substr(0, 80);
  for (auto file : {head, head.substr(0, 16), std::string()}) {
    file += bytes;
    auto read = [&](auto offset, auto count) {
      return file.substr(offset, count);
    };
    if (auto reader = http::backup_reader::open(read, {key}))
      PRAETOR_ASSERT(reader->part(0).has_value() != reader->is_encrypted());
  }
  if (auto step = http::parse_transfer_step(bytes))
    PRAETOR_ASSERT(http::parse_transfer_step(encode_transfer_step(*step)) ==
                   step);
  return 0;
}
