// Every reader of JSON over the same bytes, and the writer over what they
// yield. A body that one endpoint refuses is the best test of another.

#include "http/auth/jwt_check.hpp"
#include "http/auth/oidc_provider.hpp"
#include "http/auth/service_accounts.hpp"
#include "http/json/read.hpp"
#include "http/json/write.hpp"
#include "http/records/decode.hpp"
#include "http/records/mesh/decode_mesh.hpp"
#include "http/records/mesh/mesh_checks.hpp"
#include "http/records/migration/consul_files.hpp"
#include "http/records/remote_exec.hpp"
#include "protocol/base/assert.hpp"
#include "protocol/model/mesh/mesh_change.hpp"

#include <cstddef>
#include <cstdint>
#include <string_view>

using namespace praetor;

namespace {

// What we write we can read, and it stays the same.
void check_round_trip(const boost::json::value& value) {
  auto once = http::canonical_json(value);
  auto parsed = http::parse_json(once);
  if (!parsed) // grown beyond a limit by escapes
    return;
  PRAETOR_ASSERT(http::canonical_json(*parsed) == once);
  std::string pretty;
  http::json_writer json(pretty, true);
  json.raw(once);
  parsed = http::parse_json(pretty);
  if (!parsed) // grown by its blanks
    return;
  PRAETOR_ASSERT(http::canonical_json(*parsed) == once);
}

void write_service(const model::service& service) {
  std::string out;
  http::json_writer json(out, true);
  json.begin_array();
  http::write_agent_service(json, service, "0123");
  http::write_catalog_service(json, {}, service);
  http::write_node_service(json, service);
  http::write_stored_service(json, service);
  json.end_array();
  PRAETOR_ASSERT(http::parse_json(out) || out.size() > (1u << 20));
}

} // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data,
                                      std::size_t size) {
  std::string_view body(reinterpret_cast<const char*>(data), size);
  if (auto value = http::parse_json(body))
    check_round_trip(*value);
  // What other services say of a login.
  (void)http::read_key_set(body);
  (void)http::read_oidc_settings(body);
  (void)http::read_oidc_provider({}, {200, std::string(body)});
  (void)http::verify_oidc_state({}, http::encode_base64url(body), "", 0);
  auto login = http::make_account_check({"https://a", "b", "c"}, "e30.e30.e30");
  if (login->begin())
    (void)login->on_answer({200, std::string(body)});
  if (auto job = http::read_exec_job(body))
    PRAETOR_ASSERT(!job->command.empty() || !job->args.empty() ||
                   !job->script.empty());
  if (auto place = http::read_exec_place(body))
    PRAETOR_ASSERT(!place->session.empty());
  if (auto definition = http::read_agent_service(body))
    write_service(definition->service);
  if (auto definition = http::read_catalog_registration(body)) {
    std::string out;
    http::json_writer json(out);
    json.begin_array();
    http::write(json, definition->node);
    for (auto& check : definition->checks)
      http::write(json, check);
    json.end_array();
    PRAETOR_ASSERT(http::parse_json(out) || out.size() > (1u << 20));
    if (definition->service)
      write_service(*definition->service);
  }
  if (auto entry = http::read_config_entry(body)) {
    (void)http::validate_entry(*entry);
    auto stored = model::decode_entry(model::encode_entry(*entry));
    PRAETOR_ASSERT(stored && *stored == *entry);
  }
  (void)http::read_service_intentions(body);
  (void)http::read_agent_check(body);
  if (auto service = http::decode_service_file(body))
    (void)http::encode_service_file(*service);
  if (auto check = http::decode_check_file(body))
    (void)http::encode_check_file(*check, "node");
  (void)http::decode_check_state_file(body);
  (void)http::read_check_update(body);
  (void)http::read_catalog_deregistration(body);
  (void)http::read_session(body);
  (void)http::read_transaction(body);
  (void)http::read_coordinate_update(body);
  (void)http::decode_base64(body);
  return 0;
}
