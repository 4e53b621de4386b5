#include "protocol/doctor/federation_diagnosis.hpp"

#include "protocol/doctor/diagnosis.hpp"

namespace praetor::health {

void judge_federation(const federation_facts& facts,
                      std::vector<finding>& findings) {
  auto report = [&](severity level, const std::string& problem,
                    const char* advice) {
    findings.push_back({.level = level,
                        .check = "federation",
                        .what = problem,
                        .advice = advice});
  };
  for (const auto& server : facts.direct_servers)
    report(
        severity::warning,
        "Server " + server +
            " does not federate through mesh gateways, but other servers do.",
        "Set connect.enable_mesh_gateway_wan_federation on all servers, and "
        "check their startup warnings.");
  if (facts.lacks_own_state)
    report(severity::error,
           "The primary datacenter has not recorded the mesh gateways of this "
           "datacenter.",
           "Check primary_gateways and 'praetor operator features'. The leader "
           "logs the cause.");
  for (const auto& datacenter : facts.without_gateway)
    report(severity::error,
           "Datacenter " + datacenter +
               " has no healthy mesh gateway that exposes its servers.",
           "Start one there: praetor connect envoy -gateway=mesh -register "
           "-expose-servers");
  for (const auto& datacenter : facts.unreachable)
    report(severity::error,
           "Datacenter " + datacenter +
               " is unreachable through the mesh gateways.",
           "Check the WAN addresses of its gateways, and that each server's "
           "certificate is valid for NODE.server.DATACENTER.DOMAIN.");
}

} // namespace praetor::health
