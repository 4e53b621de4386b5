// Any bytes as the answers of a Docker engine, and as where it is.

#include "actors/probes/docker_engine.hpp"
#include "protocol/base/assert.hpp"

#include <cstddef>
#include <cstdint>

using namespace praetor::io;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data,
                                      std::size_t size) {
  std::string text(reinterpret_cast<const char*>(data), size);
  if (auto id = read_exec_id(text))
    (void)exec_start_path(*id);
  (void)read_exit_code(text);
  (void)find_docker(text, "1", text);
  // However it is cut, the text is the same.
  docker_output whole;
  docker_output cut;
  auto expected = whole.append(text);
  expected += whole.end();
  std::string found;
  for (auto& byte : text)
    found += cut.append({&byte, 1});
  PRAETOR_ASSERT(found + cut.end() == expected);
  return 0;
}
