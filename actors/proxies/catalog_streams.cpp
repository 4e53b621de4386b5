#include "actors/proxies/catalog_streams.hpp"

#include "actors/proxies/stream.hpp"
#include "http/records/mesh/escape_hatches.hpp"
#include "http/xds/sharing.hpp"
#include "protocol/base/errors.hpp"
#include "protocol/model/acl/denial.hpp"
#include "protocol/model/discovery/zones.hpp"
#include "storage/state/catalog/member_catalog.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace praetor::actors {
namespace {

constexpr int reviews_per_slice = 128;
constexpr span stream_sweep_interval = std::chrono::seconds(1);
// A control plane registers a pod within seconds of its start.
constexpr span registration_wait_max = std::chrono::seconds(30);

constexpr const char* evacuation_text =
    "this server is leaving or cannot follow the leader; try another server";
constexpr const char* share_exceeded_text =
    "this server has too many xDS streams open; try another server";

constexpr job_kind xds_registration_job{
    .name = "xds-registration",
    .problem = "A proxy is waiting for its catalog registration",
    .advice = "Register the proxy, or correct its node name and service ID.",
    .grace = {},
    .expiry = std::chrono::seconds(10)};

// A pod that terminates logs out, so one rejection is normal.
constexpr job_kind xds_token_job{
    .name = "xds-token",
    .problem = "A proxy without an agent gets no configuration",
    .advice =
        "Restart the proxy with a token that has service:write on its service.",
    .level = health::severity::error,
    .expiry = std::chrono::seconds(45),
    .must_recur = true};

constexpr job_kind xds_escape_hatch_job{
    .name = "xds-escape-hatch",
    .problem = "A proxy without an agent gets no configuration",
    .advice = "Register the proxy without its escape hatches.",
    .level = health::severity::error,
    .grace = {},
    .expiry = std::chrono::seconds(45)};

constexpr job_kind xds_balance_job{
    .name = "xds-balance",
    .problem = "Proxies do not move to other servers",
    .advice = "Enable the gRPC port on all servers, and give the proxies all "
              "their addresses.",
    .expiry = std::chrono::seconds(10)};

http::xds::server_situation situation_of(const shared_state& node,
                                         const storage::catalog_table& catalog,
                                         instant now) {
  auto raft = node.raft.current_leadership();
  http::xds::server_situation found{
      .servers = raft->peer_addresses.size(),
      .healthy_servers = 0,
      .is_isolated = !raft->leader_known || node.is_lagging_follower() ||
                     (!node.raft.is_current(now) && !node.raft.is_backlogged()),
      .is_leaving = node.shutdown.is_leaving() || node.shutdown.is_draining()};
  for (const auto& [kind, count] : catalog.usage().mesh_instances)
    found.proxies += kind == "connect-native" ? 0 : count;
  catalog.each_instance(storage::server_service, [&](const auto& server) {
    auto check = storage::member_check(catalog, server->node);
    if (check && check->status == model::check_status::passing)
      ++found.healthy_servers;
    return found.healthy_servers < found.servers;
  });
  return found;
}

} // namespace

catalog_streams::catalog_streams(const catalog_proxies_parts& parts,
                                 token_pool& tokens, effects act)
    : parts_(&parts), services_(parts.services),
      jobs_(&services_->readers->source().jobs), tokens_(&tokens),
      act_(std::move(act)), groups_(act_.subscribe, act_.open_charge) {}

bool catalog_streams::add(stream_key key, const catalog_subscription& client) {
  streams_.emplace(key, stream{key, client, client.node + "/" + client.proxy,
                               services_->time->now()});
  update_balance();
  if (balance_.is_evacuating())
    close(key, http::grpc_code::resource_exhausted, evacuation_text);
  return !balance_.is_evacuating();
}

void catalog_streams::on_resolved(stream_key key) {
  if (auto found = streams_.find(key); found != streams_.end()) {
    found->second.resolve_at = services_->time->now() + proxy_check_interval;
    review(found->second);
  }
}

void catalog_streams::close(stream_key key, http::grpc_code code,
                            const std::string& cause) {
  if (auto found = streams_.find(key); found != streams_.end())
    act_.send(found->second.client.session,
              {.call = key.second, .code = code, .cause = cause});
  remove(key);
}

void catalog_streams::remove(stream_key key) {
  auto entry = streams_.extract(key);
  if (!entry)
    return;
  auto& closed = entry.mapped();
  if (closed.token)
    tokens_->remove(*closed.token);
  if (closed.group) {
    groups_.leave(key, *closed.group);
    admitted_.erase(admitted_.find(closed.name));
  }
  if (above_share_.erase(key) > 0 || duplicates_.erase(key) > 0 ||
      !closed.group || !admitted_.contains(closed.name))
    return;
  // A proxy may reconnect before this server sees its old stream close.
  auto successor = std::ranges::find_if(duplicates_, [&](stream_key other) {
    return streams_.at(other).name == closed.name;
  });
  if (successor != duplicates_.end())
    duplicates_.erase(successor);
}

// -- reviewing one stream -----------------------------------------------------

// Any client can name any proxy, so only one without a stream is reported.
void catalog_streams::deny(stream& open, http::grpc_code code,
                           const error& cause) {
  auto state = services_->readers->newest();
  auto record = state->catalog.service(open.client.node, open.client.proxy);
  if (record && !record->kind.empty())
    if (auto name = record->node + "/" + record->id; !admitted_.contains(name))
      jobs_->fail(xds_token_job,
                  "the ACL token of " + name + " was rejected: " + cause.text,
                  name);
  act_.audit(open.client,
             record ? model::connect_target(*record) : open.client.proxy);
  close(open.key, code, cause.text);
}

bool catalog_streams::renew_token(stream& open) {
  auto token = tokens_->add(open.client.token);
  if (!token) {
    deny(open, http::grpc_code::unauthenticated, token.failure());
    return false;
  }
  if (auto previous = std::exchange(open.token, *token))
    tokens_->remove(*previous);
  return true;
}

bool catalog_streams::authorize(stream& open) {
  using model::access;
  using model::resource;
  const auto& rights = open.token->rights;
  if (!rights)
    return true;
  status allowed;
  // Such a token may neither wait nor find out which proxies exist.
  if (!rights->allows_any_service_write())
    allowed = lacks_permission(*rights, resource::service, access::write,
                               "any service");
  else if (const auto& proxy = open.record)
    allowed = require_stored(*rights, resource::service,
                             model::connect_target(*proxy), access::write,
                             "the service of this proxy");
  if (!allowed) {
    deny(open, http::grpc_code::permission_denied, allowed.failure());
    return false;
  }
  if (open.record && http::has_escape_hatch(*open.record->proxy)) {
    jobs_->fail(xds_escape_hatch_job,
                open.name + ": " + http::catalog_escape_hatch_text);
    close(open.key, http::grpc_code::invalid_argument,
          http::catalog_escape_hatch_text);
    return false;
  }
  return true;
}

bool catalog_streams::admit(stream& open) {
  using verdict = http::xds::stream_balance::verdict;
  update_balance();
  open.name = open.record->node + "/" + open.record->id; // one spelling
  auto now = services_->time->now();
  // Many streams for one proxy must not displace other proxies.
  const bool is_duplicate = admitted_.contains(open.name);
  auto outcome = balance_.admit(open.name,
                                admitted_.size() - above_share_.size() -
                                    (is_duplicate ? 0 : duplicates_.size()),
                                now);
  if (outcome == verdict::rejected) {
    services_->measured->count("xds.server.stream_redirected", now);
    close(open.key, http::grpc_code::resource_exhausted, share_exceeded_text);
    return false;
  }
  if (outcome == verdict::above_share)
    above_share_.insert(open.key);
  else if (is_duplicate)
    duplicates_.insert(open.key);
  admitted_.insert(open.name);
  act_.send(open.client.session, {.call = open.key.second});
  jobs_->succeed(xds_token_job, open.name);
  return true;
}

void catalog_streams::regroup(stream& open) {
  auto common =
      open.needs_own_plan ? std::nullopt : http::xds::common_part(*open.record);
  auto site = parts_->site;
  site.envoy_version = open.client.envoy_version;
  site.address = common ? "" : open.node->address;
  site.location = locality_of(*open.record, locality_of(*open.node));
  // Each stream in the group keeps the record alive, so its address is unique.
  auto key =
      common ? "+" + http::xds::sharing_key(*common)
             : fmt::format("{}/{}", fmt::ptr(open.record.get()), site.address);
  key += storage::joined({"", site.location.region, site.location.zone});
  auto& group =
      groups_.join(open.key, *open.token, key, common ? *common : *open.record,
                   site, open.client.account);
  if (auto* previous = std::exchange(open.group, &group);
      previous && previous != &group)
    groups_.leave(open.key, *previous);
  open.is_shared = common.has_value();
  open.sent = nullptr;
}

void catalog_streams::deliver(stream& open) {
  if (open.is_shared && open.group->is_current &&
      open.group->plan->content.is_instance_specific) {
    open.needs_own_plan = true;
    regroup(open);
  }
  const auto& group = *open.group;
  // The denial of a shared query names the accessor ID of another proxy's
  // token.
  if (group.refusal)
    return close(open.key, refusal_code(*group.refusal),
                 without_accessor(group.refusal->body()));
  if (group.is_current && std::exchange(open.sent, group.plan) != group.plan)
    act_.send(open.client.session,
              {open.key.second, group.plan,
               open.is_shared ? open.record->address : ""});
}

void catalog_streams::review(stream& open) {
  const bool has_new_token = !open.token || !tokens_->is_current(*open.token);
  if (has_new_token && !renew_token(open))
    return;
  auto state = services_->readers->newest();
  auto record = state->catalog.service(open.client.node, open.client.proxy);
  if (!record && open.record)
    return close(open.key, http::grpc_code::not_found,
                 "the proxy " + open.name + " was deregistered");
  auto node = record ? state->catalog.node(record->node) : nullptr;
  if (has_new_token || record != open.record ||
      (node && (node->address != open.node->address ||
                node->later_json != open.node->later_json))) {
    auto previous = std::exchange(open.record, record); // outlives its group
    open.node = node;
    if (!authorize(open) || !record || (!open.group && !admit(open)))
      return;
    regroup(open);
  }
  if (open.group)
    deliver(open);
}

// -- changes ------------------------------------------------------------------

void catalog_streams::notify(const plan_group* group) {
  if (!group || (!group->is_current && !group->refusal))
    return;
  // A review may remove its stream from the group, and so destroy the group.
  std::vector<stream*> outdated;
  for (auto key : group->members)
    if (auto& open = streams_.at(key);
        group->refusal || open.sent != group->plan)
      outdated.push_back(&open);
  for (auto* open : outdated)
    review(*open);
}

void catalog_streams::learn(const feed_news& news) {
  notify(groups_.learn(news));
}

void catalog_streams::sweep(stream& open) {
  if (!open.token)
    return;
  auto now = services_->time->now();
  if (!open.record && now - open.opened_at >= registration_wait_max)
    jobs_->fail(xds_registration_job, open.name + " is not in the catalog");
  if (now < open.resolve_at || !services_->access ||
      !services_->access->must_ask(open.client.token))
    return review(open);
  open.resolve_at = instant::max();
  act_.resolve(open.key, std::string(open.client.token));
}

void catalog_streams::work() {
  if (groups_.has_queued())
    notify(groups_.plan_next());
  if (!sweep_)
    return;
  auto next = streams_.lower_bound(*sweep_);
  for (int i = 0; i < reviews_per_slice && next != streams_.end(); ++i)
    sweep((next++)->second);
  sweep_ = next == streams_.end() ? std::nullopt : std::optional(next->first);
}

void catalog_streams::update_balance() {
  auto state = services_->readers->newest();
  auto situation = situation_of(services_->readers->source(), state->catalog,
                                services_->time->now());
  if (!parts_->balances_streams)
    situation.healthy_servers = 1; // whose share is unlimited
  balance_.update(situation, services_->time->now());
  // These streams may have somewhere to go now, or may fit the new share.
  const bool ends_exemptions =
      std::exchange(healthy_servers_, situation.healthy_servers) !=
          situation.healthy_servers ||
      admitted_.size() <= balance_.share();
  if (!ends_exemptions || above_share_.empty())
    return;
  above_share_.clear();
  duplicates_.clear();
  std::set<std::string_view> names;
  for (const auto& [key, open] : streams_)
    if (open.group && !names.insert(open.name).second)
      duplicates_.insert(key);
}

void catalog_streams::drain() {
  const bool takes_all = balance_.is_evacuating();
  auto count = balance_.to_drain(
      takes_all ? streams_.size() : admitted_.size() - above_share_.size());
  for (auto next = streams_.begin(); count > 0 && next != streams_.end();) {
    const auto& open = (next++)->second;
    const bool is_next = duplicates_.empty()
                             ? open.group && !above_share_.contains(open.key)
                             : duplicates_.contains(open.key);
    if (!takes_all && !is_next)
      continue;
    --count;
    services_->measured->count("xds.server.streamDrained",
                               services_->time->now());
    close(open.key, http::grpc_code::resource_exhausted,
          takes_all ? evacuation_text : share_exceeded_text);
  }
}

void catalog_streams::tick() {
  update_balance();
  drain();
  parts_->board->set_catalog_load({admitted_.size(),
                                   streams_.size() - admitted_.size(),
                                   groups_.size(), balance_.share()});
  if (!above_share_.empty())
    jobs_->fail(xds_balance_job,
                fmt::format("{} xDS streams exceed this server's share of {}",
                            admitted_.size(), balance_.share()));
  auto now = services_->time->now();
  auto state = services_->readers->newest();
  const std::array<std::uint64_t, 4> versions{
      state->catalog.services_changed(), state->catalog.nodes_changed(),
      state->restored,
      services_->access ? services_->access->version(*state) : 0};
  if (sweep_ || (versions == swept_versions_ && now < sweep_due_))
    return;
  swept_versions_ = versions;
  sweep_due_ = now + stream_sweep_interval;
  sweep_ = stream_key{};
  balance_.forget_old_rejections(now);
}

} // namespace praetor::actors
