#include "actors/dns/dns_responder.hpp"

#include "actors/acl/ask_rights.hpp"
#include "actors/base/wall_clock.hpp"
#include "actors/dns/dns_aliases.hpp"
#include "actors/dns/dns_clients.hpp"
#include "actors/dns/dns_isolation.hpp"
#include "actors/dns/dns_permitted.hpp"
#include "actors/dns/dns_prepared.hpp"
#include "actors/dns/dns_store.hpp"
#include "actors/metrics/metrics.hpp"
#include "actors/raft/read_modes.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "actors/serving/prepared_queries.hpp"
#include "dns/recursion.hpp"
#include "http/pattern.hpp"
#include "protocol/base/ascii.hpp"
#include "protocol/base/duration.hpp"
#include "storage/state/mesh/mesh_reads.hpp"
#include "storage/state/peering/table.hpp"
#include "storage/state/prepared/query_run.hpp"

#include <algorithm>

namespace praetor::actors {

std::shared_ptr<const model::node> dns_view::node(std::string_view name) const {
  return state_->catalog.node(name);
}

std::shared_ptr<const dns::service_entries>
dns_view::service(std::string_view name) const {
  return memory_.instances(*state_, name);
}

std::shared_ptr<const dns::service_entries>
dns_view::connect(std::string_view name) const {
  auto gateways = storage::gateway_instances(
      *state_, model::entry_kind::terminating_gateway, std::string(name));
  return memory_.instances(*state_, name, {},
                           gateways.empty() ? dns_list::proxies
                                            : dns_list::proxies_and_gateways);
}

std::shared_ptr<const dns::service_entries>
dns_view::ingress(std::string_view name) const {
  return memory_.instances(*state_, name, {}, dns_list::ingress_gateways);
}

std::string dns_view::virtual_ip(std::string_view name) const {
  auto record = storage::mesh_of(*state_).virtual_ips.find(name);
  return record ? record->automatic : std::string();
}

std::vector<std::shared_ptr<const model::node>>
dns_view::nodes_at(std::string_view ip) const {
  return state_->catalog.nodes_at(ip);
}

std::vector<std::string> dns_view::services_at(std::string_view ip) const {
  std::vector<std::string> found;
  state_->catalog.each_instance_at(ip, [&](auto& instance) {
    found.push_back(instance->name);
    return true;
  });
  return found;
}

bool dns_view::has_leader() const {
  was_asked_ = true;
  auto& source = memory_.source();
  // A restarted server may have replayed its log without a leader.
  return source.raft.had_leader() ||
         (source.raft.recovered_index() > 0 && source.can_serve_stale_reads());
}

bool dns_view::has_datacenter(std::string_view name) const {
  was_asked_ = true; // an agent without a state knows only its own
  auto all = memory_.source().gossip.datacenters();
  return std::any_of(all->begin(), all->end(), [&](auto& one) {
    return equals_ignoring_case(one, name);
  });
}

namespace {

// The catalogue for one query, filtered by the rights of its token.
class question_view {
public:
  // `who` is null where access control is off.
  question_view(dns_memory& memory, held_state state, const model::rights& who)
      : all_(memory, std::move(state)), is_filtered_(who != nullptr) {
    if (who)
      permitted_.emplace(all_, who);
  }
  question_view(const question_view&) = delete; // one part refers to the other

  const dns::catalogue_view& catalogue() const {
    if (permitted_)
      return *permitted_;
    return all_;
  }
  const held_state& state() const { return all_.state(); }
  bool is_filtered() const { return is_filtered_; }
  bool was_asked() const { return all_.was_asked(); }

private:
  dns_view all_;
  std::optional<permitted_view> permitted_;
  bool is_filtered_;
};

// A query, and what was fetched for it so far.
struct pending {
  pending(const dns_question& question, std::shared_ptr<const dns::settings> by,
          dns_memory& memory, held_state state, const model::rights& who)
      : from(question), rules(std::move(by)),
        view(memory, std::move(state), who) {}

  dns_question from;
  std::shared_ptr<const dns::settings> rules;
  question_view view;
  dns::prepared_result prepared;
  dns::supplement more;
  std::size_t unresolved = 0; // names that a recursor is asked for
};
using pending_ptr = std::shared_ptr<pending>;

void ask_again(dns_responder_ptr self, const pending_ptr& job);

// The token whose rights count. Forwarded and gRPC queries bring theirs.
std::string token_for(const dns_responder_state& state,
                      const dns_question& question) {
  if (question.rules || !question.token.empty() || !state.help.tokens)
    return question.token;
  return dns_secret(*state.help.tokens->now());
}

// Null: access control is off. An unknown token may read nothing.
model::rights rights_for(const dns_responder_state& state,
                         const std::string& token, const held_state& now) {
  if (!state.help.access)
    return nullptr;
  auto who = state.help.access->rights_of(token, *now);
  if (who)
    return *who;
  // Cached selections are keyed by the ID of their authorizer.
  static const auto deny_all =
      std::make_shared<const model::authorizer>(model::acl_rules(), false);
  return deny_all;
}

// A query that another datacenter forwarded is not forwarded to a third one.
bool is_foreign(const pending& job, const dns_responder_state& state) {
  return !equals_ignoring_case(job.rules->datacenter, state.rules->datacenter);
}

std::string remote_dns_token(const dns_responder_state& state,
                             const std::string& token) {
  const auto& access = state.help.access;
  return access ? access->for_other_datacenter(token) : token;
}

// `done` gets an empty response after a failure.
void send_host_query(dns_responder_ptr self, const pending& job,
                     const dns::host_query& query,
                     const std::function<void(std::string)>& done) {
  auto& state = self->state;
  if (!query.datacenter.empty()) {
    auto lease = acquire_forward(state, job.from);
    if (!state.help.datacenters || is_foreign(job, state) || !lease)
      return done({});
    request(
        self, state.help.datacenters, at::resolve::value, query.datacenter,
        remote_question{query.packet, job.from.via, *job.rules,
                        remote_dns_token(state, token_for(state, job.from))})
        .then([done,
               lease](const remote_packet& response) { done(response.bytes); },
              [done](caf::error&) { done({}); });
    return;
  }
  resolve_host(state, job.from.client, query.packet, done);
}

// Looks up the host names that instances have instead of addresses. The
// responder outlives the loop that calls back.
void resolve(dns_responder_ptr self, const pending_ptr& job,
             const dns::outcome& missing) {
  job->unresolved = missing.names.size();
  for (std::size_t i = 0; i < missing.names.size(); ++i)
    send_host_query(self, *job, missing.queries[i],
                    [self, job, name = missing.names[i]](std::string response) {
                      job->more.resolved[name] = std::move(response);
                      if (--job->unresolved == 0)
                        ask_again(self, job);
                    });
}

// -- prepared queries --------------------------------------------------------

void take_prepared(dns_responder_ptr self, const pending_ptr& job,
                   const model::query_found& found) {
  auto& out = job->prepared;
  out.service = found.query.wanted.service;
  out.datacenter = found.datacenter;
  out.peer = found.peer;
  if (auto& ttl = found.query.dns_ttl; !ttl.empty())
    if (auto parsed = parse_duration(ttl))
      out.ttl = *parsed;
  if (!out.filter)
    out.entries = std::make_shared<dns::service_entries>(found.entries);
  job->more.prepared = &out;
  ask_again(self, job);
}

void fail_prepared(dns_responder_ptr self, const pending_ptr& job,
                   dns::prepared_result::kind why) {
  job->prepared.what = why;
  job->more.prepared = &job->prepared;
  ask_again(self, job);
}

// Where nothing is found, other datacenters may be asked.
void execute(dns_responder_ptr self, const pending_ptr& job,
             const std::string& name) {
  auto& state = self->state;
  using result_kind = dns::prepared_result::kind;
  model::query_run asked;
  asked.name = name;
  asked.agent = job->rules->node_name;
  auto& now = job->view.state();
  auto query = storage::explain(*now, name, http::compile_pattern);
  if (!query)
    return fail_prepared(self, job,
                         query.failure().code == errc::not_found
                             ? result_kind::unknown
                             : result_kind::failed);
  model::rights who;
  if (job->view.is_filtered()) {
    if (query->token.empty())
      query->token = token_for(state, job->from);
    who = rights_for(state, query->token, now);
  }
  model::query_found found;
  found.query = *std::move(query);
  found.datacenter = state.rules->datacenter;
  found.peer = found.query.wanted.peer;
  if (auto local =
          prepare_instances(*state.memory, *now, found.query, asked, who)) {
    job->prepared = *std::move(local);
    return take_prepared(self, job, found);
  }
  storage::fail_over_to_peers(*now, found, asked, state.chance, who.get());
  if (!state.help.datacenters || !needs_failover(found))
    return take_prepared(self, job, found);
  auto lease = acquire_forward(state, job->from);
  if (!lease)
    return send_failure(state, job->from);
  found.query.token = remote_dns_token(state, found.query.token);
  fail_over(
      self, state.help.datacenters, std::move(found), asked,
      [self, job, lease](const model::query_found& all) {
        take_prepared(self, job, all);
      },
      [=](caf::error&) { fail_prepared(self, job, result_kind::failed); });
}

// -- other datacenters -------------------------------------------------------

// The whole packet is answered there, by the rules of here. A packet that
// came from elsewhere to be answered here looks at our view as another one.
void ask_datacenter(dns_responder_ptr self, const pending_ptr& job,
                    const dns::outcome& found) {
  auto& state = self->state;
  auto& where = found.datacenter;
  if (equals_ignoring_case(where, state.rules->datacenter)) {
    if (found.what == dns::outcome::kind::prepared)
      return execute(self, job, found.names[0]);
    job->more.elsewhere = &job->view.catalogue();
    job->more.datacenter = where;
    return ask_again(self, job);
  }
  if (!state.help.datacenters || is_foreign(*job, state))
    return;
  auto lease = acquire_forward(state, job->from);
  if (!lease)
    return send_failure(state, job->from);
  request(self, state.help.datacenters, at::resolve::value, where,
          forwarded_query(state, job->from, *job->rules,
                          remote_dns_token(state, token_for(state, job->from))))
      .then(
          [self, job, lease](const remote_packet& given) {
            if (given.bytes.empty())
              send_failure(self->state, job->from);
            else
              relay_response(self->state, job->from, given.bytes);
          },
          [=](caf::error&) { send_failure(self->state, job->from); });
}

// Fetches what the answer lacks, or sends it.
void act_on(dns_responder_ptr self, const pending_ptr& job,
            dns::outcome found) {
  switch (found.what) {
  case dns::outcome::kind::reply:
    return job->from.from->send(std::move(found.bytes));
  case dns::outcome::kind::prepared:
    PRAETOR_ASSERT(!job->more.prepared);
    if (!found.datacenter.empty())
      return ask_datacenter(self, job, found);
    return execute(self, job, found.names[0]);
  case dns::outcome::kind::recurse:
    return recurse(self->state, job->from);
  case dns::outcome::kind::resolve:
    PRAETOR_ASSERT(job->more.resolved.empty());
    return resolve(self, job, found);
  case dns::outcome::kind::elsewhere:
    return ask_datacenter(self, job, found);
  case dns::outcome::kind::drop:
    return;
  }
}

void ask_again(dns_responder_ptr self, const pending_ptr& job) {
  act_on(self, job,
         dns::answer(*job->from.packet, job->from.via, *job->rules,
                     job->view.catalogue(), self->state.chance, job->more));
}

// Whether the state here may be older than the settings allow.
bool is_too_old(const dns_responder_state& state, const held_state& now,
                bool can_serve_stale) {
  auto& help = state.help;
  if (!help.freshness || !help.cluster || !help.time)
    return false;
  auto& wanted = *help.freshness;
  bool allows_stale = wanted.allow_stale || wanted.use_cache;
  if (help.servers)
    return !allows_stale;
  auto& source = state.memory->source();
  auto time = help.time->now();
  if (!can_serve_stale)
    return true;
  if (allows_stale && source.raft.age(time) <= wanted.max_stale)
    return false;
  return !source.raft.lease_covers(time, now->applied);
}

void count_if_stale(const dns_helpers& help, const raft_status& raft) {
  constexpr span threshold = std::chrono::seconds(5); // as Consul
  if (help.measured && help.time && !raft.is_leader() &&
      help.time->now() - raft.last_current() > threshold)
    help.measured->count("dns.stale_queries", help.time->now());
}

void reply_to(dns_responder_ptr self, const dns_question& question,
              bool is_fresh);

// Answers once the state here has all that the leader's had when it was asked.
void catch_up(dns_responder_ptr self, const dns_question& question) {
  auto lease = acquire_forward(self->state, question);
  if (!lease)
    return send_failure(self->state, question);
  const auto mode = self->state.help.servers ? read_mode::lease
                                             : unless_lagging(read_mode::lease);
  request(self, self->state.help.cluster, at::read::value, mode)
      .then(
          [self, question, lease](const read_index_reply& given) {
            if (given.failure.code == errc::ok)
              reply_to(self, question, true);
            else if (given.failure == follower_lags())
              reply_to(self, question, false);
            else
              relay_server_response(self->state, question, {});
          },
          [=](caf::error&) { send_failure(self->state, question); });
}

void reply_as_client(dns_responder_ptr self, const dns_question& question,
                     bool is_fresh) {
  auto& state = self->state;
  const auto token = token_for(state, question);
  const auto need = answer_from_store(state, question, token);
  if (need.what == service_need::nothing)
    return;
  state.has_forwarded = need.what != service_need::records;
  if (!is_fresh && is_too_old(state, state.memory->newest(), true))
    catch_up(self, question);
  else
    meet_need(self, question, token, need);
}

void reply_to(dns_responder_ptr self, const dns_question& question,
              bool is_fresh) {
  auto& state = self->state;
  auto& rules = question.rules ? question.rules : state.rules;
  if (state.help.servers)
    return reply_as_client(self, question, is_fresh);
  // Checked first, because the state may catch up while the answer is built.
  const bool can_serve_stale = state.memory->source().can_serve_stale_reads();
  auto now = state.memory->newest();
  model::rights who;
  if (state.help.access)
    who = rights_for(state, token_for(state, question), now);
  question_view view(*state.memory, now, who);
  // Most answers need nothing else.
  auto found = dns::answer(*question.packet, question.via, *rules,
                           view.catalogue(), state.chance);
  if (found.what == dns::outcome::kind::drop)
    return;
  bool is_reply = found.what == dns::outcome::kind::reply;
  if (is_reply && !view.was_asked())
    return question.from->send(std::move(found.bytes));
  if (found.what != dns::outcome::kind::recurse) {
    if (defers_to_other_nameserver(state, question) &&
        !state.memory->source().raft.is_current(state.help.time->now()))
      return send_failure(state, question);
    if (state.help.cluster && state.memory->source().is_lagging_follower())
      return ask_server(self, state.help.cluster, question);
    if (!is_fresh && is_too_old(state, now, can_serve_stale))
      return catch_up(self, question);
    count_if_stale(state.help, state.memory->source().raft);
  }
  if (is_reply)
    return question.from->send(std::move(found.bytes));
  act_on(self,
         std::make_shared<pending>(question, rules, *state.memory,
                                   std::move(now), who),
         std::move(found));
}

void on_question(dns_responder_ptr self, const dns_question& question) {
  auto& help = self->state.help;
  if (!help.access || help.servers)
    return reply_to(self, question, false);
  ask_rights(self, {help.access, {}, help.datacenters},
             token_for(self->state, question),
             [=] { reply_to(self, question, false); });
}

} // namespace

void ask_server(dns_responder_ptr self, const cluster_client_actor& by,
                const dns_question& question) {
  auto& state = self->state;
  auto lease = acquire_forward(state, question);
  if (!lease)
    return send_failure(state, question);
  state.has_forwarded = true;
  // A relayed query keeps the domain, zone and TTLs of its client agent.
  const auto& rules = question.rules ? question.rules : state.rules;
  auto query =
      forwarded_query(state, question, *rules, token_for(state, question));
  query.rules.has_recursors &= !may_need_recursor(state, question);
  auto relay = [&state, question, lease](const std::string& response) {
    relay_server_response(state, question, response);
  };
  request(self, by, at::resolve::value, std::move(query))
      .then([relay](const remote_packet& reply) { relay(reply.bytes); },
            [relay](caf::error&) { relay({}); });
}

dns_responder_actor::behavior_type
dns_responder(dns_responder_ptr self,
              std::shared_ptr<const dns::settings> rules,
              std::shared_ptr<shared_state> readers, std::uint64_t seed,
              dns_helpers help) {
  self->state.rules = std::move(rules);
  self->state.memory = std::make_unique<dns_memory>(
      readers, [] { return static_cast<std::uint32_t>(wall_seconds()); });
  self->state.chance = prng(seed);
  self->state.help = std::move(help);
  return {
      [=](at::received, const dns_question& question) {
        auto& help = self->state.help;
        if (help.measured && help.time)
          admit_dns_query(self,
                          timed_query(question, *help.measured, *help.time),
                          on_question);
        else
          admit_dns_query(self, question, on_question);
      },
      [=](at::reload, const std::shared_ptr<const dns::settings>& rules) {
        self->state.rules = rules;
      },
      [=](at::reload, const std::shared_ptr<const dns_freshness>& wanted) {
        self->state.help.freshness = wanted;
      },
  };
}

} // namespace praetor::actors
