// Any bytes as what an agent kept: a service, a check, members; or as what an
// event says: what is accepted must come back the same from its own bytes.

#include "http/pattern.hpp"
#include "protocol/base/assert.hpp"
#include "protocol/model/known_members.hpp"
#include "protocol/model/local_codec.hpp"
#include "protocol/model/user_event.hpp"

#include <cstddef>
#include <cstdint>
#include <string_view>

using namespace praetor;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data,
                                      std::size_t size) {
  std::string_view bytes(reinterpret_cast<const char*>(data), size);
  if (auto found = model::decode_local_service(bytes)) {
    auto again = model::decode_local_service(model::encode_local(*found));
    PRAETOR_ASSERT(again && *again == *found);
  }
  if (auto found = model::decode_local_check(bytes)) {
    auto again = model::decode_local_check(model::encode_local(*found));
    PRAETOR_ASSERT(again && *again == *found);
  }
  if (auto found = model::decode_local_expiries(bytes)) {
    auto again = model::decode_local_expiries(model::encode_local(*found));
    PRAETOR_ASSERT(again && *again == *found);
  }
  if (auto found = model::decode_local_results(bytes)) {
    auto again = model::decode_local_results(model::encode_local(*found));
    PRAETOR_ASSERT(again && *again == *found);
  }
  if (auto found = model::decode_known_members(bytes)) {
    auto again = model::decode_known_members(model::encode(*found));
    PRAETOR_ASSERT(again && *again == *found);
  }
  if (auto found = model::decode_event(1, "e", bytes)) {
    auto again = model::decode_event(1, "e", model::encode_content(*found));
    PRAETOR_ASSERT(again && *again == *found);
    model::service own;
    own.id = "web";
    own.tags = {"a"};
    (void)model::concerns(*found, "node", {&own}, http::compile_pattern);
  }
  return 0;
}
