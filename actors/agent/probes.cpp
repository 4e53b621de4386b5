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
    : loop_(on) {
  set_rules(*rules);
}

void loop_probes::set_rules(probes::probe_rules rules) {
  for (auto* set : {&of_files_, &of_others_}) {
    rules.refuses_metadata = set == &of_others_;
    set->rules = std::make_shared<probes::probe_rules>(rules);
    set->tcp = std::make_shared<probes::tcp_probe_means>();
    set->tcp->rules = set->rules;
    if (set->prober)
      set->prober->set_rules(set->rules);
  }
}

void loop_probes::reload(const agent_config& config) {
  probes::forget_trust();
  loop_.post([this, fresh = *make_probe_rules(config)]() mutable {
    // These two change with a restart only.
    fresh.allowed = of_files_.rules->allowed;
    fresh.redirect_other_hosts = of_files_.rules->redirect_other_hosts;
    set_rules(std::move(fresh));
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
  auto& with = rules.may_call_metadata ? of_files_ : of_others_;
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
                                   then, with.tcp);
  if (kind == "h2ping")
    return probes::start_tcp_probe(
        raw,
        {definition.h2ping, rules.timeout,
         tls_if(definition.h2ping_use_tls, definition), true},
        then, with.tcp);
  if (kind == "udp")
    return probes::start_udp_probe(
        raw, {definition.udp, rules.timeout, with.rules}, then);
  return start_by_curl(with, definition, rules, then);
}

probes::probe loop_probes::start_by_curl(
    probe_set& with, const model::check_definition& definition,
    const health::settings& rules, probes::probe_callback done) {
  if (!with.prober)
    with.prober =
        std::make_unique<probes::http_prober>(loop_.raw(), with.rules);
  std::string_view kind = model::kind_of(definition);
  if (kind == "grpc")
    return with.prober->start_grpc({definition.grpc, definition.grpc_use_tls,
                                    tls_of(definition), rules.timeout},
                                   std::move(done));
  if (kind == "docker")
    return with.prober->start_docker({definition.docker_container_id,
                                      definition.args, rules.timeout,
                                      rules.output_max_size},
                                     std::move(done));
  PRAETOR_ASSERT(kind == "http");
  probes::http_probe_options options{
      definition.http, definition.method,    definition.header,
      definition.body, tls_of(definition),   !definition.disable_redirects,
      rules.timeout,   rules.output_max_size};
  options.expected = {definition.expect_status, definition.expect_body};
  return with.prober->start(std::move(options), std::move(done));
}

} // namespace praetor::actors
