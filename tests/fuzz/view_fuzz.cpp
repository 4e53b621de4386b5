// Any bytes as a server's reply to the fetch of a view: as a delta, and as
// records for DNS. The two halves of the input must also survive a round trip.

#include "http/records/catalog/decode_instances.hpp"
#include "protocol/base/byte_delta.hpp"

#include <cstddef>
#include <cstdint>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data,
                                      std::size_t size) {
  std::string_view input(reinterpret_cast<const char*>(data), size);
  (void)praetor::http::read_dns_entries(input);
  (void)praetor::apply_delta(input, input);
  auto base = input.substr(0, size / 2);
  auto target = input.substr(size / 2);
  PRAETOR_ASSERT(
      praetor::apply_delta(base, praetor::make_delta(base, target)) == target);
  return 0;
}
