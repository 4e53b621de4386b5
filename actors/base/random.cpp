#include "actors/base/random.hpp"

#include <cstdio>
#include <openssl/rand.h>
#include <random>
#include <utility>
#include <vector>

namespace praetor::actors {
namespace {

thread_local prng* simulated_entropy = nullptr;

} // namespace

prng* replace_entropy(prng* generator) {
  return std::exchange(simulated_entropy, generator);
}

std::uint64_t random_seed() {
  if (simulated_entropy != nullptr)
    return simulated_entropy->next();
  std::random_device device;
  return (std::uint64_t{device()} << 32) | device();
}

std::string make_uuid() {
  auto high = (random_seed() & ~0xF000ull) | 0x4000ull;
  auto low = (random_seed() & ~(3ull << 62)) | (2ull << 62);
  char text[37];
  std::snprintf(text, sizeof text, "%08llx-%04llx-%04llx-%04llx-%012llx",
                static_cast<unsigned long long>(high >> 32),
                static_cast<unsigned long long>((high >> 16) & 0xFFFF),
                static_cast<unsigned long long>(high & 0xFFFF),
                static_cast<unsigned long long>(low >> 48),
                static_cast<unsigned long long>(low & 0xFFFFFFFFFFFFull));
  return text;
}

result<std::string> make_secret_bytes(std::size_t count) {
  std::vector<unsigned char> bytes(count);
  if (RAND_priv_bytes(bytes.data(), static_cast<int>(count)) != 1)
    return fail(errc::io, "failed to generate random bytes");
  return std::string(bytes.begin(), bytes.end());
}

} // namespace praetor::actors
