#include "actors/config/runnable.hpp"

#include "http/pattern.hpp"
#include "http/records/decode.hpp"
#include "http/records/definitions/later_records.hpp"
#include "protocol/health/check.hpp"
#include "protocol/health/expectations.hpp"
#include "protocol/model/limit_checks.hpp"
#include "protocol/model/local_definitions.hpp"
#include "protocol/model/local_tags.hpp"
#include "protocol/model/mesh/sidecar.hpp"
#include "protocol/model/metadata.hpp"
#include "protocol/model/stored_types.hpp"

#include <algorithm>

namespace praetor::actors {
namespace {

std::string check_fault(const model::check_definition& definition,
                        const agent_config& config) {
  if (auto ok = validate_check(definition); !ok)
    return "Check is not valid: " + ok.failure().text;
  if (auto ok = model::check_limits(definition); !ok)
    return ok.failure().text;
  if (auto ok = script_permit_of(config).check(definition, true); !ok)
    return ok.failure().text;
  std::string kind = model::kind_of(definition);
  if (!is_known_check_kind(kind))
    return "kind \"" + kind + "\" is not supported by this version of praetor";
  return {};
}

std::string service_fault(const model::service_definition& definition,
                          const agent_config& config) {
  if (definition.service.name.empty())
    return "Service name missing";
  auto sidecar = read_sidecar(definition);
  if (!sidecar)
    return sidecar.failure().text;
  auto ok = model::check_limits(definition);
  if (ok && *sidecar)
    ok = model::check_limits(**sidecar);
  if (!ok)
    return ok.failure().text;
  auto checks = definition.checks;
  if (*sidecar)
    std::ranges::copy((*sidecar)->checks, std::back_inserter(checks));
  for (auto& check : checks)
    if (auto fault = check_fault(check, config); !fault.empty())
      return fault;
  return {};
}

// A sidecar reaches a service without a port through the service's socket.
void inherit_socket_path(const model::service& owner, model::service& sidecar) {
  if (owner.socket_path.empty() || owner.port != 0 ||
      sidecar.proxy->local_port != 0 ||
      !sidecar.proxy->later_json.decode().local_socket_path.empty())
    return;
  std::string fault; // every string is a valid value
  http::take_later("LocalServiceSocketPath",
                   boost::json::value(owner.socket_path),
                   &sidecar.proxy.edit()->later_json, fault);
}

} // namespace

model::script_permit script_permit_of(const agent_config& config) {
  auto& policy = config.checks_policy;
  return {.for_files = policy.enable_scripts || policy.enable_local_scripts,
          .for_api = policy.enable_scripts};
}

status validate_check(const model::check_definition& definition) {
  if (auto ok = health::validate(definition);
      !ok || definition.expect_body.empty())
    return ok;
  auto pattern = health::compile_expect_body(definition.expect_body,
                                             http::compile_body_pattern);
  return pattern ? status() : pattern.failure();
}

bool is_known_check_kind(std::string_view kind) {
  for (auto known : {"ttl", "http", "tcp", "udp", "grpc", "h2ping", "script",
                     "docker", "os_service", "alias"})
    if (kind == known)
      return true;
  return false;
}

status check_definitions(const agent_config& config) {
  for (auto& one : config.services) {
    for (auto& check : one.checks)
      if (auto ok = validate_check(check); !ok)
        return fail(errc::bad_input,
                    "Failed to validate checks for service \"" +
                        one.service.name + "\": " + ok.failure().text);
    if (auto fault = service_fault(one, config); !fault.empty())
      return fail(errc::bad_input, "Failed to register service \"" +
                                       one.service.name + "\": " + fault);
  }
  for (auto& one : config.checks) {
    auto fault = one.id.empty() && one.name.empty()
                     ? std::string("CheckID missing")
                     : check_fault(one, config);
    if (auto ok = model::require_tagged_service(one); !ok)
      fault = ok.failure().text;
    if (!fault.empty())
      return fail(errc::bad_input, "Failed to register check '" +
                                       (one.name.empty() ? one.id : one.name) +
                                       "': " + fault);
  }
  return {};
}

status check_access(const agent_config& config) {
  auto& acl = config.acl;
  if (acl.default_policy != "allow" && acl.default_policy != "deny")
    return fail(errc::bad_input,
                "Unsupported default ACL policy: " + acl.default_policy +
                    "; acl.default_policy must be \"allow\" or \"deny\"");
  for (auto* known : {"allow", "deny", "extend-cache", "async-cache"})
    if (acl.down_policy == known)
      return {};
  return fail(errc::bad_input,
              "Unsupported down ACL policy: " + acl.down_policy);
}

result<optional_definition>
read_sidecar(const model::service_definition& owner) {
  if (owner.sidecar_json.empty())
    return optional_definition();
  auto given = http::read_agent_service(owner.sidecar_json);
  if (!given)
    return given.failure();
  auto faults = model::sidecar_faults(*given);
  if (!faults.empty())
    return fail(errc::bad_input, model::joined_faults(faults));
  inherit_socket_path(owner.service, given->service);
  if (auto fault = model::metadata_fault(given->service); !fault.empty())
    return fail(errc::conflict,
                "Bad request: Invalid SidecarService: " + fault);
  if (!model::weights_fault(given->service.weights).empty())
    given->service.weights = {}; // as the catalogue takes them
  for (auto& check : given->checks)
    if (auto ok = validate_check(check); !ok)
      return fail(errc::conflict,
                  "Bad request: Invalid check in sidecar_service: " +
                      ok.failure().text);
  return optional_definition(*std::move(given));
}

std::vector<model::service_definition>
with_sidecars(const agent_config& config, model::local_state known,
              std::vector<model::service_definition> services,
              std::vector<std::string>& warnings) {
  const model::sidecar_ports ports{config.ports.sidecar_min,
                                   config.ports.sidecar_max};
  for (std::size_t i = 0, count = services.size(); i < count; ++i) {
    auto block = read_sidecar(services[i]);
    if (block && !*block)
      continue;
    auto sidecar = block ? model::make_sidecar(services[i], **std::move(block),
                                               ports, known)
                         : block.failure();
    if (!sidecar) {
      warnings.push_back("failed to register the sidecar of service \"" +
                         services[i].service.name +
                         "\": " + sidecar.failure().text);
      continue;
    }
    // Its port is taken for those after it.
    known.services[sidecar->service.id] = {*sidecar, true};
    services.push_back(*std::move(sidecar));
  }
  return services;
}

std::vector<std::string> definition_warnings(const agent_config& config) {
  model::local_state local(config.node_name, script_permit_of(config));
  std::vector<std::string> warnings;
  local.set_definitions(with_sidecars(config, local, config.services, warnings),
                        config.checks, warnings);
  for (const auto& more : {check_warnings(local), dns_name_warnings(local)})
    std::ranges::copy(more, std::back_inserter(warnings));
  return warnings;
}

} // namespace praetor::actors
