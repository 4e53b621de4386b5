// Any bytes as a server's reply to the fetch of a view: as a patch, a delta, or
// JSON for DNS. The two halves of the input must also survive a round trip.

#include "http/records/render_records.hpp"
#include "protocol/base/byte_delta.hpp"
#include "storage/state/views/record_patch.hpp"

#include <cstddef>
#include <cstdint>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data,
                                      std::size_t size) {
  std::string_view input(reinterpret_cast<const char*>(data), size);
  (void)praetor::apply_delta(input, input);
  praetor::storage::record_pool pool;
  if (auto records = pool.apply(nullptr, input)) {
    pool.replace(nullptr, *records);
    (void)praetor::http::render_records(**records);
    (void)make_patch_for_inventory(input, praetor::storage::as_list(**records));
    pool.replace(*records, nullptr);
    PRAETOR_ASSERT(pool.weight() == 0);
  }
  auto base = input.substr(0, size / 2);
  auto target = input.substr(size / 2);
  PRAETOR_ASSERT(
      praetor::apply_delta(base, praetor::make_delta(base, target)) == target);
  return 0;
}
