// Any bytes as the Docker engine's responses about containers.

#include "actors/agent/docker/responses.hpp"
#include "actors/probes/docker_engine.hpp"
#include "protocol/docker/labels.hpp"
#include "protocol/docker/saved_state.hpp"
#include "protocol/health/wording.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data,
                                      std::size_t size) {
  using namespace praetor;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  (void)io::negotiate_docker_version(text);
  (void)docker::decode_saved_state(text);
  (void)docker::decode_listing(text);
  (void)docker::decode_event(text);
  auto container = docker::decode_container(text);
  if (!container)
    return 0;
  auto services =
      docker::services_of("id", *container, {"n", "10.0.0.1", size % 2 == 0});
  if (!services)
    return 0;
  // Labels run no program, and probe nothing but their own instance.
  for (const auto& [definition, has_default_id, warning] : *services) {
    const auto& instance = definition.service;
    const auto origin =
        health::join_host_port(instance.address, std::to_string(instance.port));
    for (const auto& check : definition.checks) {
      PRAETOR_ASSERT(check.args.empty());
      PRAETOR_ASSERT(check.http.empty() ||
                     check.http.starts_with("http://" + origin + "/") ||
                     check.http.starts_with("https://" + origin + "/"));
    }
  }
  return 0;
}
