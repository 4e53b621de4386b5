// Which of the servers in the gossip pool a client agent uses, and what it does
// when they belong to another generation (protocol/agent/cluster_choice.hpp).

#include "actors/base/log_line.hpp"
#include "actors/lookups/servers/server_client.hpp"
#include "protocol/base/uuid.hpp"

namespace praetor::actors {
namespace {

using agent::cluster_verdict;
using agent::service_level;
using pool_server = server_client_state::server;

constexpr job_kind other_cluster_job{
    .name = "other-cluster",
    .problem = "The servers are a different cluster than before",
    .advice = "If the servers have lost their data, restore a backup: praetor "
              "snapshot restore FILE. If you have replaced them on purpose, "
              "confirm it: praetor kv put praetor/cluster-confirmed",
    .grace = {},
    .expiry = std::chrono::hours(24)};

// A cluster of generation zero gains its ID at some time after the agent's
// start, and a restore or a confirmation is not announced.
constexpr span cluster_check_interval_min = std::chrono::milliseconds(500);
constexpr span cluster_check_interval_max = std::chrono::minutes(2);
constexpr span open_change_interval = std::chrono::seconds(5);

bool is_strict(const server_client_state& state) {
  return state.store->settings().outage.reject_other_cluster;
}

// A server has no tag for a moment after its start, and an agent that knows no
// ID cannot judge a tag.
bool may_be_own(const server_client_state& state, const pool_server& server) {
  const auto key = state.outage.cluster.key();
  return server.is_member && server.key() != superseded_key &&
         (!key || server.key() == key ||
          (!server.shown_key && (server.tagged_key == 0 || key == 0)));
}

bool has_own_server(const server_client_state& state) {
  return std::ranges::any_of(state.servers, [&](const auto& entry) {
    return may_be_own(state, entry.second);
  });
}

// The joins of an agent that starts report the servers one by one.
std::optional<span> leaderless_time(const server_client_state& state) {
  const auto now = state.time->now();
  const auto& outage = state.outage;
  if (!outage.suspends_syncs &&
      (has_own_server(state) || now < outage.join_deadline))
    return std::nullopt;
  return now - outage.leaderless_since.value_or(now);
}

// Indexes of different logs cannot be compared.
void enter_generation(server_client_ptr self, const model::generation_id& id,
                      modify_index applied, cluster_verdict verdict) {
  auto& state = self->state;
  log::warn("agent.client: changing to the servers of another generation: "
            "cluster_id={} generation={}",
            number_to_hex(id.cluster), number_to_hex(id.generation));
  if (verdict == cluster_verdict::replacement)
    state.store->clear();
  state.floor = applied;
  state.store->forget_indexes(state.floor);
  state.outage.cluster_check_interval = {};
  agent::selector_output others;
  for (const auto& [other, server] : state.servers)
    if (server.key() != id.key())
      others.abandoned.push_back(other);
  leave_servers(self, others);
}

void report_change(server_client_state& state, cluster_verdict verdict,
                   bool was_open) {
  const auto& cluster = state.outage.cluster;
  if (!cluster.has_open_change()) {
    state.readers->jobs.forget(other_cluster_job);
    if (was_open)
      log::info("agent.client: the cluster was restored or confirmed");
    return;
  }
  if (verdict == cluster_verdict::unused)
    return;
  const auto* effect = cluster.is_rejecting()
                           ? "the agent treats the new cluster as an outage"
                           : "the agent serves the data of the new cluster";
  auto job = other_cluster_job;
  if (cluster.is_rejecting())
    job.level = health::severity::error;
  if (verdict != cluster_verdict::own)
    state.readers->jobs.fail(job, effect);
  if (!was_open)
    log::error("agent.client: {}, and {}. {}", job.problem, effect, job.advice);
}

// The agent's generation had a leader at that time.
void note_rivals(server_client_state& state, instant led_at) {
  auto& cluster = state.outage.cluster;
  auto note = [&](std::uint64_t key, instant since) {
    if (since <= led_at && key != cluster.key() && key != superseded_key)
      cluster.note_rival(key);
  };
  for (const auto& [id, server] : state.servers)
    if (server.is_member)
      note(server.key(), server.tagged_at);
  for (const auto& [key, since] : state.outage.unconfirmed_keys)
    note(key, since);
}

void publish_rivals(const server_client_state& state) {
  state.readers->enrollment.rival_generations.store(
      std::make_shared<const std::vector<std::uint64_t>>(
          state.outage.cluster.rivals()));
}

// Returns whether the agent may use the server.
bool accepts_cluster(server_client_ptr self, const agent::shown_cluster& shown,
                     const server_status& status, instant sent_at) {
  auto& state = self->state;
  auto& cluster = state.outage.cluster;
  const bool was_open = cluster.has_open_change();
  const auto verdict =
      cluster.observe(shown, leaderless_time(state), is_strict(state));
  const bool has_moved = verdict >= cluster_verdict::successor;
  if (has_moved)
    enter_generation(self, shown.identity.id, status.applied, verdict);
  if (verdict == cluster_verdict::own && shown.has_leader && status.is_current)
    note_rivals(state, sent_at);
  report_change(state, verdict, was_open);
  // Anti-entropy then repeats what the servers have lost or denied.
  if (has_moved || (was_open && !cluster.has_open_change()))
    notify_listeners(self);
  return verdict == cluster_verdict::own || has_moved;
}

void plan_cluster_check(server_client_ptr self) {
  auto& state = self->state;
  auto& outage = state.outage;
  if (outage.cluster_check_timer && outage.cluster_check_interval > span{})
    return;
  if (outage.cluster_check_timer)
    state.time->cancel(*outage.cluster_check_timer);
  outage.cluster_check_interval =
      std::clamp(2 * outage.cluster_check_interval, cluster_check_interval_min,
                 outage.cluster.has_open_change() ? open_change_interval
                                                  : cluster_check_interval_max);
  outage.cluster_check_timer =
      state.time->remind(self, outage.cluster_check_interval, at::renew::value);
}

// The selector is content with the replacement, so it does not probe these.
void probe_former_servers(server_client_ptr self) {
  const auto former = self->state.outage.cluster.former_key();
  for (const auto& [id, server] : self->state.servers)
    if (former && server.is_member && server.key() == former)
      probe_status(self, id, false,
                   [self, id = id,
                    sent_at = self->state.time->now()](server_status status) {
                     verify_cluster(self, id, sent_at, status);
                     run_selector(self);
                   });
}

// A server that gossip has dropped may still have requests.
void forget_former_members(server_client_state& state) {
  std::erase_if(state.servers, [&](const auto& entry) {
    return !entry.second.is_member && entry.second.watch_count == 0 &&
           std::ranges::none_of(state.attempts, [&](const auto& sent) {
             return sent.second.server == entry.first;
           });
  });
}

// Returns whether the server may have another generation than before.
bool update_member(pool_server& server, const server_record& record,
                   instant now) {
  const bool is_new =
      std::exchange(server.address, record.address) != record.address ||
      !server.is_member;
  if (is_new)
    server.cluster = nullptr;
  server.tag = tag_of_server(record.name, record.datacenter);
  server.datacenter = tag_of_server({}, record.datacenter);
  const auto key = record.generation_key;
  if ((std::exchange(server.tagged_key, key) == key ||
       server.shown_key == key) &&
      !is_new)
    return false;
  server.shown_key.reset();
  server.tagged_at = now;
  server.proven_until = {};
  return true;
}

// Returns whether the selector has got a new server.
bool list_servers(server_client_ptr self, bool is_news) {
  auto& state = self->state;
  const bool lists_all = state.outage.suspends_syncs || !has_own_server(state);
  bool has_new_server = false;
  std::vector<node_id> ids;
  leadership addresses;
  for (auto& [id, server] : state.servers) {
    const bool is_listed =
        lists_all ? server.is_member : may_be_own(state, server);
    if (std::exchange(server.is_listed, is_listed) != is_listed) {
      is_news = true;
      has_new_server = has_new_server || is_listed;
    }
    if (!is_listed)
      continue;
    ids.push_back(id);
    addresses.peer_addresses.push_back(server.address);
  }
  if (!is_news)
    return false;
  const bool had_servers = state.selector.has_servers();
  forget_former_members(state);
  state.selector.set_agents(state.readers->gossip.lan_members);
  state.selector.set_servers(ids, state.time->now());
  state.readers->raft.set_leadership(std::move(addresses));
  if (had_servers == ids.empty())
    notify_listeners(self);
  return has_new_server;
}

} // namespace

void on_server_list(server_client_ptr self, const server_list& known) {
  auto& state = self->state;
  bool has_new_server = false;
  for (const auto& record : known.servers)
    has_new_server |=
        update_member(state.servers[record.id], record, state.time->now());
  for (auto& [id, server] : state.servers)
    server.is_member =
        std::ranges::count(known.servers, id, &server_record::id) > 0;
  auto& unconfirmed = state.outage.unconfirmed_keys;
  std::erase_if(unconfirmed, [&](const auto& entry) {
    return std::ranges::count(known.unconfirmed_keys, entry.first) == 0;
  });
  for (const auto key : known.unconfirmed_keys)
    unconfirmed.try_emplace(key, state.time->now());
  publish_rivals(state);
  if (list_servers(self, true) || has_new_server)
    check_new_servers(self);
  else
    check_servers(self);
  probe_former_servers(self);
}

bool select_servers(server_client_ptr self) {
  return std::exchange(self->state.outage.must_select_servers, false) &&
         list_servers(self, false);
}

bool is_unproven(server_client_state& state) {
  const auto key = state.outage.cluster.key();
  return key && state.selector.has_servers() &&
         (state.chosen().key() != key ||
          (is_strict(state) &&
           state.time->now() >= state.chosen().proven_until));
}

std::optional<expected_generation> expected_at(const server_client_state& state,
                                               const pool_server& server) {
  const auto key = state.outage.cluster.key();
  if (!key)
    return std::nullopt;
  return {{server.datacenter, *key}};
}

void verify_cluster(server_client_ptr self, const node_id& id, instant sent_at,
                    server_status& status) {
  auto& state = self->state;
  auto& outage = state.outage;
  const auto found = state.servers.find(id);
  if (found == state.servers.end())
    return;
  auto& server = found->second;
  const auto former_key = outage.cluster.key();
  if (status.is_superseded) {
    server.shown_key = superseded_key;
    outage.cluster.note_superseded();
  } else if (status.cluster) {
    server.shown_key = status.cluster->identity.id.key();
  }
  if (status.cluster ? !accepts_cluster(self, *status.cluster, status, sent_at)
                     : outage.cluster.key().has_value())
    status.level = service_level::none;
  server.proven_until = status.level == service_level::none
                            ? instant{}
                            : state.time->now() + proof_lifetime;
  outage.must_select_servers = true;
  plan_cluster_check(self);
  publish_rivals(state);
  state.store->set_cluster(outage.cluster);
  outage.has_new_generation |= outage.cluster.key() != former_key;
  if (outage.has_new_generation)
    save_answers(self);
  save_soon(self);
}

void on_cluster_check_due(server_client_ptr self) {
  self->state.outage.cluster_check_timer.reset();
  check_servers(self);
  probe_former_servers(self);
}

} // namespace praetor::actors
