#include "actors/node/enroll.hpp"

#include "actors/acl/tokens_file.hpp"
#include "actors/base/log_line.hpp"
#include "actors/base/random.hpp"
#include "actors/base/wall_clock.hpp"
#include "actors/config/identity_files.hpp"
#include "actors/config/identity_settings.hpp"
#include "actors/config/node_settings.hpp"
#include "actors/enrollment/admission.hpp"
#include "actors/enrollment/rejoin.hpp"
#include "actors/enrollment/secrets.hpp"
#include "actors/gossip/auto_join.hpp"
#include "actors/messages/auto_config_interfaces.hpp"
#include "actors/node/auto_config_client.hpp"
#include "actors/node/founding.hpp"
#include "actors/node/identity.hpp"
#include "actors/offline/consul_folder.hpp"
#include "actors/runtime/caf/error_text.hpp"
#include "actors/transport/link_tls.hpp"
#include "http/cloud/throttle.hpp"
#include "http/pki/agent_certificates.hpp"
#include "http/pki/generated_tokens.hpp"
#include "http/pki/host_certificates.hpp"
#include "protocol/base/prng.hpp"
#include "storage/disk/posix_disk.hpp"

#include <caf/actor_system.hpp>
#include <caf/scoped_actor.hpp>

#include <algorithm>
#include <filesystem>

namespace praetor::actors {
namespace {

using identity_result = result<model::host_identity>;

/// Saves the result of `create`, unless the directory has an identity.
status create_identity(
    const agent_config& config,
    const std::function<identity_result(model::host_request)>& create) {
  if (config.dev_mode || config.data_dir.empty())
    return bad_input("an enrolled host needs a data_dir, and cannot use -dev");
  if (load_host_identity(config.data_dir))
    return {};
  if (auto ok = model::check_host_name(config.node_name); !ok)
    return ok;
  if (auto ok = claim_data_dir(config.data_dir); !ok)
    return ok;
  auto lock = storage::directory_lock::take(config.data_dir);
  if (!lock)
    return lock.failure();
  // Another process may have finished before this one got the lock.
  if (auto saved = load_host_identity(config.data_dir);
      saved || saved.failure().code != errc::not_found)
    return saved ? status() : saved.failure();
  auto credential = ensure_host_credential(config.data_dir);
  if (!credential)
    return credential.failure();
  auto request = make_host_request(config, *credential);
  request.node = config.node_name;
  auto identity = create(std::move(request));
  if (!identity)
    return identity.failure();
  if (auto settings = host_defaults(*identity, config.data_dir); !settings)
    return settings.failure();
  return save_host_identity(config.data_dir, *identity);
}

identity_result found_cluster(agent_config config, span certificate_ttl,
                              model::host_request request) {
  if (config.primary_datacenter != config.datacenter)
    return bad_input("primary_datacenter: a secondary datacenter cannot use "
                     "enrollment; configure it by hand");
  auto ca = http::make_agent_ca(wall_seconds());
  if (!ca)
    return ca.failure();
  auto gossip_key = make_secret_bytes(32);
  if (!gossip_key)
    return gossip_key.failure();
  request.role = model::host_role::server;
  config.acl.enabled = true;
  config.acl.default_policy = "deny";
  model::host_identity identity;
  identity.trust = make_cluster_trust(*ca, *gossip_key, certificate_ttl);
  identity.host = make_host_record(request, config.datacenter);
  identity.settings = encode_host_settings(config, identity.host);
  identity.is_founding = true;
  return identity;
}

constexpr span join_call_timeout = std::chrono::seconds(30);

struct join_attempts {
  std::vector<std::string> addresses;
  int default_port = 0;
  model::host_request request;
  agent_events* events = nullptr;
  caf::actor_system* system = nullptr;
  io::carrier* carrier = nullptr;
  http::cloud::lookup_throttle throttle;
  span call_timeout = join_call_timeout;
  bool rejects_foreign = true;
  founding_session* founding = nullptr;
  std::map<std::string, std::string> logged; // the last error, by address

  // A failure of the connection is `errc::io`.
  identity_result call(const std::string& address) const {
    auto stamped = request;
    stamped.clock = wall_now();
    remote_request message;
    message.body = encode_host_request(stamped);
    remote_reply reply;
    const caf::scoped_actor self(*system);
    self->request(carrier->reach(address, enrollment_server_name,
                                 io::priority::control),
                  call_timeout, at::call::value, message)
        .receive([&](const remote_reply& received) { reply = received; },
                 [&](const caf::error& cause) {
                   reply.failure =
                       fail(errc::io, request_error_text(*system, cause));
                 });
    if (founding != nullptr)
      founding->record(address, reply);
    if (reply.failure.code != errc::ok)
      return reply.failure;
    return model::decode_host_identity(reply.body);
  }

  status pause(span duration) const {
    auto event = events->wait(duration);
    if (event == agent_event::interrupt || event == agent_event::terminate)
      return fail(errc::conflict, "interrupted by a signal");
    return {};
  }

  // Another cluster may have taken over an address, so a foreign server ends
  // the attempts only if none of the token's cluster responds.
  identity_result try_each_server() {
    auto failure = fail(errc::io, "no server address was found");
    std::string foreign;
    auto servers = join_addresses(
        discover_join_addresses(addresses, "LAN", throttle), default_port);
    if (founding != nullptr)
      founding->begin_round(servers, request);
    for (const auto& address : servers) {
      auto identity = call(address);
      if (identity || is_join_rejection(identity.failure()))
        return identity;
      const auto& cause = identity.failure();
      if (std::exchange(logged[address], cause.text) != cause.text)
        log::warn("agent.enrollment: failed to join: addr={} error=\"{}\"",
                  address, cause.text);
      if (auto last = carrier->last_failure(address);
          last && last->cause == error_cause::foreign_ca)
        foreign = address;
      // A temporary failure of another server is a reason to try again.
      if (failure.code == errc::io ||
          (failure.code == disputed_expiry && cause.code != errc::io))
        failure = cause;
      if (auto ok = pause({}); !ok)
        return ok.failure();
    }
    if (!rejects_foreign || foreign.empty() || failure.code != errc::io)
      return failure;
    return fail(
        errc::denied,
        "the join token belongs to a different cluster: the server at " +
            foreign +
            " has a foreign CA, which does not match the hash in the "
            "token. The token's secret was not sent");
  }

  identity_result retry(span timeout) {
    const span delay_max = std::chrono::seconds(founding != nullptr ? 1 : 5);
    const auto start = std::chrono::steady_clock::now();
    prng jitter(random_seed());
    for (span delay = std::chrono::milliseconds(250);;
         delay = std::min(delay * 2, delay_max)) {
      auto identity = try_each_server();
      if (identity || is_join_rejection(identity.failure()) ||
          identity.failure().code == disputed_expiry)
        return identity;
      if (founding != nullptr) {
        auto elected = founding->end_round();
        if (elected)
          return identity; // the caller creates the cluster instead
        identity = fail(errc::timed_out, elected.failure().text);
      }
      if (timeout > span{} &&
          std::chrono::steady_clock::now() - start > timeout)
        return named("timed out", identity.failure());
      auto percent = 50 + static_cast<int>(jitter.below(100));
      if (auto ok = pause(delay * percent / 100); !ok)
        return ok.failure();
    }
  }
};

identity_result
call_token_servers(agent_config config, const model::join_token& token,
                   agent_events& events,
                   const std::function<identity_result(join_attempts&)>& run,
                   founding_session* founding = nullptr) {
  auto tls = std::make_shared<io::link_tls>(config.domain);
  carrier_user listen;
  if (founding != nullptr) {
    if (auto ok = founding->configure(*tls); !ok)
      return ok.failure();
    listen = std::bind_front(&founding_session::listen, founding);
    config.tls.enrollment.enabled = true;
  }
  if (auto ok = tls->trust_only(token.ca_pin, config.tls.rpc); !ok)
    return ok.failure();
  if (auto saved = load_host_identity(config.data_dir))
    tls->set_revoked_servers(saved->revoked_servers);
  join_attempts attempts;
  attempts.addresses = token.addresses;
  std::ranges::copy(configured_servers(config),
                    std::back_inserter(attempts.addresses));
  attempts.default_port = config.ports.server;
  attempts.events = &events;
  attempts.founding = founding;
  config.server = founding != nullptr; // whether the carrier listens
  identity_result identity(std::in_place);
  auto use = [&](auto& system, auto& carrier) {
    attempts.system = &system;
    attempts.carrier = &carrier;
    identity = run(attempts);
  };
  if (auto ok = with_early_carrier(config, tls, use, listen); !ok)
    return ok.failure();
  return identity;
}

identity_result request_identity(const agent_config& config,
                                 const model::join_token& token,
                                 join_attempts& attempts, span timeout,
                                 model::host_request request) {
  auto csr = http::make_signing_request();
  if (!csr)
    return csr.failure();
  auto node_id = find_node_id(config);
  if (!node_id)
    return node_id.failure();
  request.signing_request = csr->request;
  request.join_secret = token.secret;
  request.role = token.role;
  request.node_id = *node_id;
  request.agent_token = agent_secret(first_tokens(config));
  if (config.datacenter != agent_config().datacenter)
    request.datacenter = config.datacenter;
  attempts.request = std::move(request);
  attempts.call_timeout = join_call_timeout;
  attempts.rejects_foreign = attempts.founding == nullptr;
  auto identity = attempts.retry(timeout);
  if (identity) {
    identity->key = csr->key;
    identity->token_addresses = token.addresses;
    identity->is_founding = false;
  }
  return identity;
}

identity_result join_or_found(const agent_config& config,
                              const model::join_token& token,
                              agent_events& events, span timeout,
                              const model::host_request& request) {
  std::shared_ptr<founding_session> founding;
  if (token.founding && !config.non_voting_server)
    founding = std::make_shared<founding_session>(
        config, token.secret, token.founding->servers, request.credential);
  auto join = [&](join_attempts& attempts) {
    return request_identity(config, token, attempts, timeout, request);
  };
  auto identity =
      call_token_servers(config, token, events, join, founding.get());
  if (!founding || !founding->has_won())
    return identity;
  identity =
      found_cluster(config, model::host_certificate_ttl_default, request);
  if (identity)
    if (auto ok = http::bind_to_tokens(*identity, token); !ok)
      return ok.failure();
  return identity;
}

identity_result query_token_servers(join_attempts& attempts,
                                    const model::host_request& request) {
  attempts.request = request;
  attempts.call_timeout = std::chrono::seconds(3);
  attempts.rejects_foreign = false;
  // The join fails unless the cluster ID is confirmed, so that outlasts an
  // election.
  return request.cluster_id.empty() ? attempts.try_each_server()
                                    : attempts.retry(std::chrono::seconds(5));
}

// The agent may still be running, which matters only if the identity changes.
status repeat_enrollment(const agent_config& config, model::join_token token,
                         agent_events& events, span timeout,
                         const model::host_identity& saved) {
  auto credential = load_host_credential(config.data_dir);
  if (!credential)
    return credential.failure();
  auto lock = storage::directory_lock::take(config.data_dir);
  auto not_locked = [&] {
    return fail(lock.failure().code, lock.failure().text,
                error_cause::data_dir_in_use);
  };
  // Servers that are down must not delay the start of a stopped agent.
  const bool may_be_unknown =
      http::join_token_id(token.secret) == saved.host.join_token_id &&
      saved.host.role == model::host_role::client &&
      (!lock || is_host_unknown(config.data_dir));
  if (may_be_unknown)
    token.ca_pin = saved.trust.authorities.front().pin;
  auto rejoin = [&](join_attempts& attempts) {
    rejoin_calls calls;
    calls.query = std::bind_front(query_token_servers, std::ref(attempts));
    calls.enroll = [&]() -> identity_result {
      if (!lock && may_be_unknown) // for the next call, after the agent's stop
        if (auto ok = set_host_unknown(config.data_dir, true); !ok)
          return ok.failure();
      if (!lock)
        return not_locked();
      auto request = make_host_request(config, *credential);
      request.node = saved.host.node;
      return request_identity(config, token, attempts, timeout, request);
    };
    return may_be_unknown ? rejoin_as_unknown(saved, *credential, calls)
                          : rejoin_cluster(saved, *credential, token, calls);
  };
  auto identity = call_token_servers(config, token, events, rejoin);
  if (!identity)
    return identity.failure();
  if (*identity == saved)
    return {};
  if (!lock)
    return not_locked();
  if (auto settings = host_defaults(*identity, config.data_dir); !settings)
    return settings.failure();
  return save_host_identity(config.data_dir, *identity);
}

} // namespace

status init_cluster(const agent_config& config, span certificate_ttl) {
  if (auto ok = model::check_certificate_ttl(certificate_ttl); !ok)
    return ok;
  if (auto ok = check_no_server_runs(config); !ok)
    return ok;
  return create_identity(config, [&](model::host_request request) {
    return found_cluster(config, certificate_ttl, std::move(request));
  });
}

status join_cluster(const agent_config& config, const model::join_token& token,
                    agent_events& events, span timeout) {
  if (auto identity = load_host_identity(config.data_dir))
    return repeat_enrollment(config, token, events, timeout, *identity);
  if (config.server && token.role == model::host_role::client)
    return fail(errc::denied, "a client token cannot enroll a server; create a "
                              "token with -role=server");
  std::error_code ignored;
  if (config.bootstrap &&
      !std::filesystem::exists(config.data_dir + "/raft", ignored))
    return bad_input("bootstrap would create a second cluster; remove it");
  return create_identity(config, [&](const model::host_request& request) {
    return join_or_found(config, token, events, timeout, request);
  });
}

} // namespace praetor::actors
