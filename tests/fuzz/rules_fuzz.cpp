// Rules of access control in HCL or JSON, to be translated. What comes out
// must be rules again, and mean the same when it is translated once more.

#include "http/json/hcl.hpp"
#include "protocol/hcl/hcl.hpp"
#include "protocol/model/acl/acl_rules.hpp"

#include <cstddef>
#include <cstdint>

using namespace praetor;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data,
                                      std::size_t size) {
  auto once =
      model::translate_acl_rules({reinterpret_cast<const char*>(data), size});
  if (!once)
    return 0;
  PRAETOR_ASSERT(parse_hcl(*once).has_value());
  auto meant = http::parse_hcl(*once);
  if (!meant)
    return 0; // a number that is none: rules do not look into them
  auto twice = model::translate_acl_rules(*once);
  PRAETOR_ASSERT(twice.has_value());
  auto again = http::parse_hcl(*twice);
  PRAETOR_ASSERT(again.has_value());
  PRAETOR_ASSERT(*meant == *again);
  return 0;
}
