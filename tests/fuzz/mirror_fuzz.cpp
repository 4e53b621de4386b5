// Any bytes as Consul's responses to the catalog mirror: the first line is a
// node, and the rest is a list. Decoded records must be safe to plan and send.

#include "http/records/migration/consul_catalog.hpp"

#include <cstddef>
#include <cstdint>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data,
                                      std::size_t size) {
  using namespace praetor;
  std::string_view bytes(reinterpret_cast<const char*>(data), size);
  auto node = bytes.substr(0, bytes.find('\n'));
  auto list = bytes.substr(node.size());
  (void)http::read_consul_nodes(list);
  (void)http::read_node_versions(list);
  (void)http::read_service_versions(list);
  (void)http::read_consul_members(list);
  auto records = http::read_consul_node("db", node, list);
  if (!records)
    return 0;
  model::mirror_input input;
  input.praetor = *records;
  if (auto field = http::read_rejected_field(node); !field.empty())
    input.unknown_fields = {field};
  for (const auto& step : model::plan_mirror(input).writes)
    if (const auto* change = std::get_if<model::catalog_register>(&step.change))
      PRAETOR_ASSERT(!http::consul_request_body(*change).empty());
  return 0;
}
