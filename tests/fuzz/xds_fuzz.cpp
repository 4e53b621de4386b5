// Any bytes as requests of a proxy, in both dialects, as its connection, and as
// the JSON of an escape hatch or the format of an access log.

#include "http/grpc_connection.hpp"
#include "http/json/read.hpp"
#include "http/xds/conversation.hpp"
#include "http/xds/extensions/extension.hpp"
#include "http/xds/format_string.hpp"
#include "http/xds/from_json.hpp"
#include "http/xds/jwt/provider.hpp"
#include "http/xds/jwt/requirement.hpp"
#include "http/xds/rate_limits.hpp"
#include "http/xds/responses.hpp"
#include "protocol/base/assert.hpp"

#include <cstddef>
#include <cstdint>

namespace {

using namespace praetor;
using namespace praetor::http;

void talk(xds::dialect spoken, std::string_view bytes) {
  auto said = xds::read_request(spoken, bytes);
  if (!said)
    return;
  xds::conversation server(spoken);
  auto all = std::make_shared<xds::resource_set>();
  for (auto& one : *all)
    one["a"] = xds::make_resource(protobuf::message().string(1, "a"));
  server.offer(all);
  server.take(*said);
  server.take_output();
  server.take(*said);
  server.offer(std::make_shared<xds::resource_set>());
  for (auto& one : server.take_output())
    PRAETOR_ASSERT(!one.empty());
}

void convert(std::string_view bytes) {
  auto given = parse_json(bytes);
  if (!given)
    return;
  (void)xds::jwt::read_provider("idp",
                                xds::read_entry<model::jwt_provider>(bytes));
  (void)xds::jwt::read_requirement(
      model::stored_requirement{std::string(bytes)}.decode());
  auto defaults = xds::read_entry<model::service_defaults>(bytes);
  (void)xds::read_instance_limits(defaults.rate_limits, {});
  (void)xds::settings_in(defaults);
  (void)xds::read_chain(bytes);
  (void)xds::read_permissions(bytes);
  (void)xds::read_registration(bytes);
  (void)xds::read_peers(bytes);
  auto listed = xds::read_entry<model::proxy_defaults>(
                    R"({"EnvoyExtensions":[)" + std::string(bytes) + "]}")
                    .extensions;
  (void)xds::extensions::check_written(listed);
  listed.resize(1);
  if (auto extension = xds::extensions::read_extension(listed[0])) {
    protobuf::message resource;
    for (auto& patch : extension->patches)
      resource = patched(resource.bytes(), patch);
  }
  for (auto* type : {"Listener", "Cluster", "Tracing"})
    if (auto made = xds::from_json(type, *given)) {
      protobuf::reader fields(made->bytes());
      while (fields.next()) {
      }
      PRAETOR_ASSERT(!fields.failed());
    }
}

} // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data,
                                      std::size_t size) {
  std::string_view bytes(reinterpret_cast<const char*>(data), size);
  talk(xds::dialect::world, bytes);
  talk(xds::dialect::delta, bytes);
  convert(bytes);
  (void)xds::format_string_fault(bytes);
  grpc_connection connection;
  if (auto events = connection.receive(bytes))
    for (auto& one : *events)
      connection.finish(one.call, grpc_code::unimplemented, one.bytes);
  (void)connection.take_output();
  return 0;
}
