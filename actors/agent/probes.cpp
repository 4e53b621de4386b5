#include "actors/agent/probes.hpp"

#include "actors/net/tls_trust.hpp"
#include "actors/probes/process.hpp"
#include "actors/probes/udp_probe.hpp"
#include "actors/probes/unit_probe.hpp"

#include <cstdlib>

namespace praetor::actors {

namespace probes = praetor::io;

namespace {

probes::tls_options tls_of(const model::check_definition& definition) {
  return {definition.tls_skip_verify, definition.tls_server_name};
}

std::optional<probes::tls_options>
tls_if(bool wanted, const model::check_definition& definition) {
  return wanted ? std::optional(tls_of(definition)) : std::nullopt;
}

} // namespace

probes::probe_rules_ptr make_probe_rules(const agent_config& config) {
  auto rules = std::make_shared<probes::probe_rules>();
  auto& policy = config.checks_policy;
  rules->allowed = network_list(policy.allowed_cidrs);
  rules->redirect_other_hosts = policy.redirect_other_hosts;
  auto& tls = config.tls;
  if (tls.use_for_checks) {
    rules->ca_file = tls.rpc.ca_file;
    rules->ca_path = tls.rpc.ca_path;
    rules->cert_file = tls.rpc.cert_file;
    rules->key_file = tls.rpc.key_file;
    rules->server_name = tls.server_name;
  }
  return rules;
}

loop_probes::loop_probes(io::loop& on, probes::probe_rules_ptr rules)
    : loop_(on), rules_(std::move(rules)),
      tcp_(std::make_shared<probes::tcp_probe_means>()) {
  tcp_->rules = rules_;
}

void loop_probes::reload(const agent_config& config) {
  probes::forget_trust();
  loop_.post([this, fresh = *make_probe_rules(config)]() mutable {
    // These two change with a restart only.
    fresh.allowed = rules_->allowed;
    fresh.redirect_other_hosts = rules_->redirect_other_hosts;
    rules_ = std::make_shared<probes::probe_rules>(std::move(fresh));
    tcp_ = std::make_shared<probes::tcp_probe_means>();
    tcp_->rules = rules_;
    if (prober_)
      prober_->set_rules(rules_);
  });
}

probes::probe loop_probes::start(const model::check_definition& definition,
                                 const health::settings& rules,
                                 probes::probe_callback done) {
  PRAETOR_ASSERT(loop_.on_thread());
  auto then = [done = std::move(done),
               on = &loop_](health::probe_result found) {
    done(std::move(found));
    on->drain();
  };
  auto* raw = loop_.raw();
  std::string_view kind = model::kind_of(definition);
  if (kind == "script")
    return probes::start_process(
        raw, {definition.args, rules.timeout, rules.output_max_size}, then);
  if (kind == "os_service")
    return probes::start_unit_probe(raw, {definition.os_service, rules.timeout},
                                    then);
  if (kind == "tcp")
    return probes::start_tcp_probe(raw,
                                   {definition.tcp, rules.timeout,
                                    tls_if(definition.tcp_use_tls, definition),
                                    false},
                                   then, tcp_);
  if (kind == "h2ping")
    return probes::start_tcp_probe(
        raw,
        {definition.h2ping, rules.timeout,
         tls_if(definition.h2ping_use_tls, definition), true},
        then, tcp_);
  if (kind == "udp")
    return probes::start_udp_probe(raw, {definition.udp, rules.timeout, rules_},
                                   then);
  return start_by_curl(definition, rules, then);
}

probes::probe
loop_probes::start_by_curl(const model::check_definition& definition,
                           const health::settings& rules,
                           probes::probe_callback done) {
  if (!prober_)
    prober_ = std::make_unique<probes::http_prober>(loop_.raw(), rules_);
  std::string_view kind = model::kind_of(definition);
  if (kind == "grpc")
    return prober_->start_grpc({definition.grpc, definition.grpc_use_tls,
                                tls_of(definition), rules.timeout},
                               std::move(done));
  if (kind == "docker")
    return prober_->start_docker({definition.docker_container_id,
                                  definition.args, rules.timeout,
                                  rules.output_max_size},
                                 std::move(done));
  PRAETOR_ASSERT(kind == "http");
  probes::http_probe_options options{
      definition.http, definition.method,    definition.header,
      definition.body, tls_of(definition),   !definition.disable_redirects,
      rules.timeout,   rules.output_max_size};
  options.expected = {definition.expect_status, definition.expect_body};
  return prober_->start(std::move(options), std::move(done));
}

} // namespace praetor::actors
