#include "protocol/base/blake2b.hpp"

#include "protocol/base/assert.hpp"

#include <sodium/core.h>
#include <sodium/crypto_generichash_blake2b.h>

namespace praetor {

std::string blake2b_256(std::string_view text) {
  // This selects the code for the processor. All variants give the same digest.
  [[maybe_unused]] static const int initialized = sodium_init();
  std::string digest(crypto_generichash_blake2b_BYTES, '\0');
  const int failure = crypto_generichash_blake2b(
      reinterpret_cast<unsigned char*>(digest.data()), digest.size(),
      reinterpret_cast<const unsigned char*>(text.data()), text.size(), nullptr,
      0);
  PRAETOR_ASSERT(failure == 0); // only wrong sizes fail
  return digest;
}

} // namespace praetor
