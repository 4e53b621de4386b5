#include "actors/agent/mesh.hpp"

#include "actors/base/log_line.hpp"
#include "actors/base/random.hpp"
#include "actors/config/node_settings.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "http/pki/intermediate.hpp"
#include "http/json/write.hpp"
#include "http/records/permissions.hpp"
#include "http/replies.hpp"
#include "protocol/base/blake2b.hpp"
#include "protocol/base/wall_time.hpp"
#include "storage/state/mesh_reads.hpp"

namespace praetor::actors {
namespace {

using http::error_reply;
using http::rendered_ptr;

constexpr std::uint64_t ms_per_second = 1000;

rendered_ptr with_cache(const rendered_ptr& answer, bool hit) {
  auto out = std::make_shared<http::rendered>(*answer);
  out->headers.push_back({"X-Cache", hit ? "HIT" : "MISS"});
  if (hit)
    out->headers.push_back({"Age", "0"});
  return out;
}

rendered_ptr render_leaf(const std::string& service,
                         const agent_mesh::leaf& leaf, bool pretty, bool hit) {
  std::string body;
  http::json_writer json(body, pretty);
  json.begin_object();
  json.field("SerialNumber", leaf.what.serial);
  json.field("CertPEM", leaf.what.certificate);
  json.field("PrivateKeyPEM", leaf.what.key);
  json.field("Service", service);
  json.field("ServiceURI", leaf.what.uri);
  json.field("ValidAfter", format_time(leaf.what.valid_after));
  json.field("ValidBefore", format_time(leaf.what.valid_before));
  json.field("CreateIndex", leaf.index);
  json.field("ModifyIndex", leaf.index);
  json.end_object();
  auto answer = std::make_shared<http::rendered>(
      *http::json_reply(std::move(body), pretty));
  answer->headers.push_back({"X-Consul-Index", std::to_string(leaf.index)});
  return with_cache(answer, hit);
}

// Renewed in good time: clients may be slow to take the new one.
std::uint64_t renewal_ms(const http::issued_leaf& leaf) {
  auto life = leaf.valid_before - leaf.valid_after;
  return static_cast<std::uint64_t>(leaf.valid_after + life * 2 / 3) *
         ms_per_second;
}

struct leaf_found {
  const agent_mesh::leaf* leaf;
  bool is_new;
};

// Clients outside the mesh call an ingress gateway by names of DNS.
std::vector<std::string> ingress_hosts(const agent_state& state,
                                       const std::string& service) {
  auto newest = state.parts->readers->newest();
  auto* entry = storage::mesh_of(*newest).body<model::ingress_gateway>(
      model::entry_kind::ingress_gateway, service);
  if (!entry || !entry->listeners)
    return {};
  auto& config = state.parts->facts->config;
  auto domain =
      config.domain.substr(0, config.domain.find_last_not_of('.') + 1);
  std::vector<std::string> out = {
      "*.ingress." + domain, "*.ingress." + config.datacenter + "." + domain};
  for (auto& listener : *entry->listeners)
    if (listener.services)
      for (auto& one : *listener.services)
        if (one.hosts)
          for (auto& host : *one.hosts)
            if (host != "*")
              out.push_back(host.substr(0, host.find(':')));
  return out;
}

// The certificate that counts now, made if need be.
result<leaf_found> find_leaf(agent_ptr self, const std::string& service) {
  auto& state = self->state;
  auto& mesh = *state.mesh;
  auto authority = authority_of(state);
  auto* root = authority ? authority->active() : nullptr;
  if (!root)
    return fail(errc::unavailable, "CA is uninitialized and unable to sign "
                                   "certificates yet: no root certificate");
  auto& datacenter = state.parts->facts->config.datacenter;
  if (service.find('/') != service.npos)
    return fail(errc::bad_input,
                "SPIFFE ID is not in the expected format: spiffe://" +
                    authority->trust_domain() + "/ns/default/dc/" + datacenter +
                    "/svc/" + service);
  auto found = mesh.leaves.find(service);
  // Until this datacenter can sign by a new root, the old one does.
  bool can_sign = !root->private_key.empty();
  auto hosts = ingress_hosts(state, service);
  if (found != mesh.leaves.end() &&
      ((found->second.root == root->id && found->second.hosts == hosts) ||
       !can_sign) &&
      state.parts->wall_ms() < found->second.renew_ms)
    return leaf_found{&found->second, false};
  if (!can_sign)
    return fail(errc::unavailable, http::no_intermediate_text);
  auto settings = http::read_authority_settings(authority->config_json);
  if (!settings)
    return settings.failure();
  auto made = http::issue_leaf({*authority, datacenter, service,
                                settings->leaf_ttl, seconds_now(state), hosts});
  if (!made)
    return made.failure();
  if (found == mesh.leaves.end() && mesh.leaves.size() >= leaves_max)
    mesh.leaves.erase(mesh.leaves.begin());
  auto& leaf = mesh.leaves[service];
  auto newest = state.parts->readers->newest();
  leaf.index = std::max(leaf.index + 1, storage::newest_index(*newest));
  leaf.what = *std::move(made);
  leaf.root = root->id;
  leaf.hosts = std::move(hosts);
  leaf.renew_ms = renewal_ms(leaf.what);
  return leaf_found{&leaf, true};
}

rendered_ptr mesh_refusal(const error& why) {
  return error_reply(500, why.text);
}

// A cluster that has just begun has no authority for a moment.
bool may_pass(const result<leaf_found>& found) {
  return found.failure().code == errc::unavailable;
}

void look_at_leaves(agent_ptr self) {
  auto& mesh = *self->state.mesh;
  for (auto next = mesh.leaf_waiters.begin();
       next != mesh.leaf_waiters.end();) {
    auto& one = next->second;
    auto found = find_leaf(self, one.asked.service);
    if (found ? found->leaf->index <= one.asked.index : may_pass(found)) {
      ++next;
      continue;
    }
    self->state.parts->time->cancel(one.timer);
    one.promise.deliver(found ? render_leaf(one.asked.service, *found->leaf,
                                            one.pretty, !found->is_new)
                              : mesh_refusal(found.failure()));
    next = mesh.leaf_waiters.erase(next);
  }
}

// The command that configures the authority so. A new root is made for a new
// key, and where there is none yet.
result<model::authority_set>
plan_authority(const agent_state& state,
               const http::agent::set_authority& asked) {
  if (asked.provider != "consul")
    return fail(errc::bad_input, "could not initialize provider: unknown CA "
                                 "provider \"" +
                                     asked.provider + "\"");
  auto settings = http::read_authority_settings(asked.config_json);
  if (!settings)
    return settings.failure();
  auto old = authority_of(state);
  model::authority_set command;
  auto wanted = wanted_cluster_id(state.parts->facts->config.connect);
  command.cluster_id = old              ? old->cluster_id
                       : wanted.empty() ? make_uuid()
                                        : wanted;
  command.provider = asked.provider;
  command.config_json = asked.config_json;
  command.without_cross_signing = asked.without_cross_signing;
  command.index = old ? old->modified : 0;
  auto* root = old ? old->active() : nullptr;
  if (root) {
    auto before = http::read_authority_settings(old->config_json);
    if (before && before->private_key == settings->private_key &&
        before->root_certificate == settings->root_certificate)
      return command;
  }
  http::root_request request;
  request.settings = *std::move(settings);
  request.cluster_id = command.cluster_id;
  auto newest = state.parts->readers->newest();
  request.serial = storage::newest_index(*newest) + 1;
  request.now = seconds_now(state);
  request.before = asked.without_cross_signing ? nullptr : root;
  auto made = http::issue_root(request);
  if (!made)
    return made.failure();
  command.root.push_back(*std::move(made));
  return command;
}

// The roots of a secondary datacenter come from the primary.
result<model::authority_set>
plan_without_root(const http::agent::set_authority& asked) {
  model::authority_set command;
  command.cluster_id = make_uuid();
  command.provider = asked.provider;
  command.config_json = asked.config_json;
  return command;
}

void begin_authority(agent_ptr self) {
  auto& state = self->state;
  auto& connect = state.parts->facts->config.connect;
  if (!connect.enabled || authority_of(state))
    return;
  http::agent::set_authority asked;
  asked.provider = connect.ca_provider.empty() ? "consul" : connect.ca_provider;
  asked.config_json = http::complete_authority_config(connect.ca_config_json);
  auto command = is_primary(state) ? plan_authority(state, asked)
                                   : plan_without_root(asked);
  if (!command)
    return log::error("connect: failed to initialize the CA: {}",
                      command.failure().text);
  propose_change(self, *command, [](const model::outcome& done) {
    if (done.failure.code != errc::ok)
      log::warn("connect: failed to store the initial CA configuration: {}",
                done.failure.text);
    else if (done.accepted)
      log::info("connect: initialized CA with provider: provider=consul");
  });
}

void begin_entries(agent_ptr self) {
  auto& state = self->state;
  if (!is_primary(state))
    return;
  auto newest = state.parts->readers->newest();
  for (auto& json : state.parts->facts->config.config_entries) {
    auto entry = http::read_config_entry(json);
    if (!entry || storage::mesh_of(*newest).find(kind_of(*entry), entry->name))
      continue;
    auto name =
        std::string(model::name_of(kind_of(*entry))) + "/" + entry->name;
    propose_change(self, model::config_put{*std::move(entry), true, 0},
                   [name](const model::outcome& done) {
                     if (done.failure.code != errc::ok)
                       log::error("agent.server: Failed to apply "
                                  "configuration entry {}: {}",
                                  name, done.failure.text);
                   });
  }
}

} // namespace

std::int64_t seconds_now(const agent_state& state) {
  return static_cast<std::int64_t>(state.parts->wall_ms() / ms_per_second);
}

model::mesh_authority_ptr authority_of(const agent_state& state) {
  auto newest = state.parts->readers->newest();
  return storage::mesh_of(*newest).authority();
}

bool is_primary(const agent_state& state) {
  auto& config = state.parts->facts->config;
  return config.primary_datacenter == config.datacenter;
}

agent_reply give_leaf(agent_ptr self,
                      const http::agent::leaf_certificate& asked, bool pretty) {
  auto& mesh = *self->state.mesh;
  auto found = find_leaf(self, asked.service);
  bool is_full = mesh.leaf_waiters.size() >= leaf_waiters_max;
  if (!found && (is_full || !may_pass(found)))
    return answer_now(self, mesh_refusal(found.failure()));
  if (found &&
      (is_full || asked.index == 0 || found->leaf->index > asked.index))
    return answer_now(
        self, render_leaf(asked.service, *found->leaf, pretty, !found->is_new));
  auto& parts = *self->state.parts;
  auto wait =
      found ? asked.wait : parts.facts->config.performance.rpc_hold_timeout;
  auto promise = answer_later(self);
  auto ticket = self->state.next_ticket++;
  auto timer = parts.time->remind(self, wait, at::expire::value, ticket);
  mesh.leaf_waiters.emplace(
      ticket, agent_mesh::leaf_waiter{promise, asked, pretty, timer});
  look_at_mesh_later(self);
  return promise;
}

agent_reply authorize(agent_ptr self, const http::agent::authorize& asked,
                      bool pretty) {
  auto& state = self->state;
  auto& config = state.parts->facts->config;
  auto newest = state.parts->readers->newest();
  auto decides = storage::decisive_intention(
      *newest, {asked.source_namespace, asked.source},
      {model::default_namespace, asked.target});
  bool denies = asked.denies_by_default || intentions_deny_by_default(config);
  // A JWT that an intention requires is verified nowhere.
  bool allowed = decides ? decides->action == "allow" &&
                               !http::requires_jwt(decides->token_json)
                         : !denies;
  bool follows_acls = config.default_intention_policy.empty() &&
                      denies == intentions_deny_by_default(config);
  std::string reason = decides ? "Matched intention: " + describe(*decides)
                       : !follows_acls ? "Default intention policy"
                       : !config.acl.enabled
                           ? "ACLs disabled, access is allowed by default"
                           : "Default behavior configured by ACLs";
  std::string body;
  http::json_writer json(body, pretty);
  json.begin_object();
  json.field("Authorized", allowed);
  json.field("Reason", reason);
  json.end_object();
  auto& before = state.mesh->authorized;
  if (before.size() >= leaves_max)
    before.clear();
  bool hit = !before.insert(blake2b_256(asked.target)).second;
  return answer_now(self,
                    with_cache(http::json_reply(std::move(body), pretty), hit));
}

agent_reply set_authority(agent_ptr self,
                          const http::agent::set_authority& asked) {
  if (!is_primary(self->state))
    return answer_now(self,
                      error_reply(500, "the CA configuration can only be "
                                       "changed in the primary datacenter"));
  auto command = plan_authority(self->state, asked);
  if (!command)
    return answer_now(self, mesh_refusal(command.failure()));
  auto promise = answer_later(self);
  propose_change(self, *command, [promise](const model::outcome& done) mutable {
    if (done.failure.code != errc::ok)
      promise.deliver(
          error_reply(http::status_of(done.failure.code), done.failure.text));
    else if (!done.accepted)
      promise.deliver(
          error_reply(500, "failed to update the CA configuration: it was "
                           "modified concurrently; retry the request"));
    else
      promise.deliver(http::empty_reply(200));
  });
  return promise;
}

void propose_change(agent_ptr self, const model::mesh_change& change,
                    std::function<void(const model::outcome&)> done) {
  auto& readers = *self->state.parts->readers;
  if (readers.has_older_servers() && is_of_later_release(change)) {
    model::outcome refused;
    refused.failure =
        fail(errc::unavailable, "this change requires all servers to be "
                                "upgraded; see 'praetor operator features'");
    return done(refused);
  }
  auto bytes = std::make_shared<const std::string>(
      model::encode(model::mesh_command{model::encode_change(change)}));
  request(self, self->state.parts->cluster, at::propose::value,
          proposal{std::move(bytes)})
      .then(done, [done](caf::error&) {
        model::outcome lost;
        lost.failure =
            fail(errc::in_doubt, "the agent's RPC client has stopped; the "
                                 "write may or may not have been applied");
        done(lost);
      });
}

void begin_mesh(agent_ptr self) {
  if (!self->state.parts->facts->config.server)
    return;
  begin_authority(self);
  begin_entries(self);
}

void look_at_mesh_later(agent_ptr self) {
  auto& state = self->state;
  auto& mesh = *state.mesh;
  bool on_server = state.parts->facts->config.server;
  bool looks =
      !mesh.leaf_waiters.empty() || (on_server && needs_defaults(state));
  if (mesh.look_ticket != 0 || !looks)
    return;
  mesh.look_ticket = state.next_ticket++;
  state.parts->time->remind(
      self, authority_of(state) ? mesh_look_interval : authority_look_interval,
      at::expire::value, mesh.look_ticket);
}

bool end_mesh_wait(agent_ptr self, std::uint64_t ticket) {
  auto& mesh = *self->state.mesh;
  if (ticket == mesh.look_ticket) {
    mesh.look_ticket = 0;
    look_at_leaves(self);
    follow_defaults(self);
    look_at_mesh_later(self);
    return true;
  }
  auto found = mesh.leaf_waiters.find(ticket);
  if (found == mesh.leaf_waiters.end())
    return end_primary_wait(self, ticket);
  auto one = std::move(found->second);
  mesh.leaf_waiters.erase(found);
  auto leaf = find_leaf(self, one.asked.service);
  one.promise.deliver(
      leaf ? render_leaf(one.asked.service, *leaf->leaf, one.pretty, true)
           : mesh_refusal(leaf.failure()));
  return true;
}

} // namespace praetor::actors
