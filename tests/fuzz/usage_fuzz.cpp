// The usage that another node reports, and an operator's rate limit.

#include "http/records/operator/client_limits.hpp"
#include "http/records/operator/client_usage.hpp"

using namespace praetor;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data,
                                      std::size_t size) {
  constexpr std::size_t rows_max = 4;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  (void)http::host_limit_id(text);
  if (auto limit = http::read_client_limit(text))
    PRAETOR_ASSERT(limit->ttl > span{});
  if (auto rows = http::read_node_usage(text, rows_max))
    PRAETOR_ASSERT(http::read_node_usage(
        http::write_node_usage(*rows, "cpu", rows_max), rows_max));
  return 0;
}
