#include "actors/migration/preconditions.hpp"

#include "actors/config/config.hpp"
#include "actors/migration/joinable.hpp"
#include "actors/runtime/blocking_worker.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "http/json/members.hpp"
#include "http/json/read.hpp"
#include "http/records/migration/consul_catalog.hpp"
#include "http/records/migration/operator_records.hpp"
#include "http/records/migration/server_settings.hpp"
#include "storage/state/catalog/member_catalog.hpp"
#include "storage/state/migration/commands.hpp"
#include "storage/state/migration/mirrored_hosts.hpp"

namespace praetor::actors {
namespace {

constexpr span optional_probe_timeout = std::chrono::seconds(2);

struct consul_probe {
  std::string address;
  std::string path;
  std::function<status(std::string_view body)> check;
  bool is_optional = false;              // a failed request is ignored
  span timeout = optional_probe_timeout; // of an optional request
};

// Runs the probes in order, until one fails.
struct consul_probes {
  caf::scheduled_actor* self;
  consul_client_actor client;
  model::consul_connection consul;
  precondition_handler done;
  std::vector<consul_probe> probes;
  const char* error_prefix = "failed to use ";

  void run(std::size_t next = 0) const {
    if (next == probes.size())
      return done({errc::ok, {}});
    auto server = std::make_shared<model::consul_connection>(consul);
    server->addresses = {probes[next].address};
    consul_request call{.target = probes[next].path, .connection = server};
    if (probes[next].is_optional)
      call.timeout = probes[next].timeout;
    request(self, client, at::call::value, call)
        .then(
            [*this, next](const consul_response& response) {
              on_response(next, response);
            },
            [done = done](caf::error&) {
              done(fail(errc::unavailable, "the agent is shutting down"));
            });
  }

  void on_response(std::size_t position,
                   const consul_response& response) const {
    const auto& probe = probes[position];
    status checked;
    if (response.is_ok())
      checked = probe.check(*response.body);
    else if (!probe.is_optional)
      checked = bad_input(response.error_text());
    if (!checked)
      return done(bad_input(error_prefix + probe.address + ": " +
                            checked.failure().text));
    run(position + 1);
  }
};

status check_server_identity(const agent_config& config,
                             std::string_view self) {
  return http::check_consul_server(
      self, config.datacenter,
      config.acl.enabled ? config.acl.default_policy : "");
}

// `servers` collects the gossip addresses that earlier responses listed.
status check_consul_members(const storage::state& local,
                            std::set<std::string>& servers,
                            std::string_view body) {
  auto members = http::read_consul_members(body);
  if (!members)
    return members.failure();
  bool shares_server = servers.empty();
  bool is_known = false;
  for (const auto& [name, member] : *members) {
    if (member.is_server)
      shares_server |= !servers.insert(to_text(member.address)).second;
    is_known |= migration_side(local.catalog, name) == "consul";
    if (member.status == gossip::member_status::alive &&
        storage::server_instance(local.catalog, name) &&
        migration_side(local.catalog, name) == "praetor")
      return bad_input("Consul also has an agent named \"" + member.name +
                       "\"; give praetor's server another node name");
  }
  if (!shares_server)
    return bad_input("it is not in the same cluster as the other addresses");
  auto is_copy = [&](const auto& node) {
    return migration_side(local.catalog, node->name) == "consul";
  };
  if (local.migration && !is_known &&
      std::ranges::any_of(local.catalog.nodes(), is_copy))
    return bad_input("it is not in the cluster that is being migrated; to "
                     "change clusters, run 'praetor migrate finish' first");
  return {};
}

status check_single_datacenter(std::string_view body) {
  if (auto names = http::parse_json(body);
      names && http::items_of(*names).size() > 1)
    return bad_input("it is federated with other datacenters, which hosts on "
                     "praetor cannot reach; use -force if they do not need to");
  return {};
}

status check_no_fence(std::string_view body) {
  if (body.find('"' + std::string(model::consul_fence_name) + '"') ==
      std::string_view::npos)
    return {};
  return bad_input(
      "an earlier cut-over has fenced it, so its data is outdated; "
      "use -force to lift the fence only if that praetor cluster is gone");
}

// Adds the checks that Consul's hosts could join this server.
void add_join_probes(consul_probes& all, const agent_config& config) {
  // Consul waits for the keys of every member, and fails if one is silent.
  constexpr span keyring_timeout = std::chrono::seconds(20);
  const auto address = all.consul.addresses.front();
  auto own = join_requirements_of(config);
  auto agent = std::make_shared<std::string>();
  all.probes.push_back({address, "/v1/agent/self", [=](std::string_view body) {
                          *agent = body;
                          return http::check_join_security(own, body);
                        }});
  all.probes.push_back({address, "/v1/agent/members",
                        std::bind_front(http::check_join_networks, own)});
  if (!own.gossip_keys.empty())
    all.probes.push_back({address, "/v1/operator/keyring?local-only=true",
                          std::bind_front(http::check_join_keys, own), true,
                          keyring_timeout});
  if (!config.tls.rpc.verify_incoming && !config.tls.verify_outgoing)
    return;
  all.done = [=, self = all.self, tls = config.tls,
              done = all.done](const error& failure) {
    if (failure.code != errc::ok)
      return done(failure);
    auto worker = std::make_shared<blocking_worker>();
    worker->run<bool>(
        self,
        [=]() -> result<bool> {
          auto ok = check_consul_ca(tls, *agent);
          return ok ? result<bool>(true) : ok.failure();
        },
        [=, worker = worker](const result<bool>& ok) {
          done(ok ? failure : named("Consul at " + address, ok.failure()));
        });
  };
}

} // namespace

void check_start_preconditions(caf::scheduled_actor* self,
                               const migration_server_context& context,
                               const http::migration_action& start,
                               const precondition_handler& done) {
  auto local = context.shared->state.newest().shared();
  // Replacing the credentials must work whatever else has changed.
  bool is_strict = !local->migration && !start.force;
  auto compare = [=, &context](const error& failure) {
    if (failure.code != errc::ok)
      return done(failure);
    check_server_settings(self, context, *start.consul,
                          [=](const error& difference) {
                            done(is_strict ? difference : failure);
                          });
  };
  consul_probes all{self, context.consul, *start.consul, compare, {}};
  const auto& config = *context.config;
  const auto& first = start.consul->addresses.front();
  for (const auto& address : start.consul->addresses)
    all.probes.push_back(
        {address, "/v1/agent/self", [&config](std::string_view body) {
           return check_server_identity(config, body);
         }});
  if (config.acl.enabled)
    all.probes.push_back(
        {first, "/v1/acl/token/self", http::check_management_token});
  auto servers = std::make_shared<std::set<std::string>>();
  for (const auto& address : start.consul->addresses)
    all.probes.push_back(
        {address, "/v1/agent/members", [=](std::string_view body) {
           return check_consul_members(*local, *servers, body);
         }});
  if (is_strict) {
    all.probes.push_back(
        {first, "/v1/catalog/datacenters", check_single_datacenter});
    all.probes.push_back(
        {first,
         config.acl.enabled
             ? "/v1/acl/policies"
             : std::string("/v1/catalog/node/") + model::consul_fence_name,
         check_no_fence});
  }
  all.run();
}

void find_join_obstacle(caf::scheduled_actor* self,
                        const migration_server_context& context,
                        const model::consul_connection& consul,
                        const precondition_handler& done) {
  if (context.config->tls.enrollment.is_applied)
    return done(bad_input(
        "Consul's hosts cannot join enrolled servers, which manage their own "
        "CA and gossip key; enroll every host with an empty data directory, or "
        "run 'praetor migrate finish' and start servers with Consul's "
        "settings instead of 'praetor cluster init'"));
  consul_probes all{self, context.consul, consul, done, {}};
  all.error_prefix = "Consul at ";
  add_join_probes(all, *context.current_config());
  all.run();
}

void check_server_settings(caf::scheduled_actor* self,
                           const migration_server_context& context,
                           const model::consul_connection& consul,
                           const precondition_handler& done) {
  auto found = std::make_shared<std::map<std::string, bool>>(); // is blocking
  auto has_response = std::make_shared<bool>(false);
  auto compare = [=, &context](std::string_view body) {
    *has_response = true;
    if (auto same = check_server_identity(*context.config, body); !same)
      found->emplace("Consul has changed: " + same.failure().text, true);
    for (const auto& [text, is_blocking] :
         http::compare_server_settings(body, context.own_settings()))
      found->emplace(text, is_blocking);
    return status();
  };
  const precondition_handler conclude = [=, &context](const error& failure) {
    if (!*has_response) {
      std::string text = "failed to read the settings of any Consul server "
                         "from /v1/agent/self";
      if (auto record = context.record())
        text += storage::unreachable_consul_advice(*record);
      return done(fail(errc::unavailable, text));
    }
    std::string blockers;
    context.progress->setting_differences.clear();
    for (const auto& [text, is_blocking] : *found) {
      context.progress->setting_differences.push_back(text);
      if (is_blocking)
        blockers += text + "; ";
    }
    done(blockers.empty()
             ? failure
             : fail(errc::conflict,
                    blockers + "give all of praetor's servers Consul's "
                               "settings, or use -force"));
  };
  consul_probes all{self, context.consul, consul, conclude, {}};
  for (const auto& address : consul.addresses)
    all.probes.push_back({address, "/v1/agent/self", compare, true});
  all.run();
}

} // namespace praetor::actors
