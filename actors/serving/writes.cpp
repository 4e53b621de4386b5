// Commands for the log, and what access control answers beside its records.

#include "actors/acl/explain_access.hpp"
#include "actors/base/log_line.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "actors/serving/admission.hpp"
#include "actors/serving/execution.hpp"
#include "actors/serving/home.hpp"
#include "actors/serving/oidc_logins.hpp"
#include "actors/serving/secondary/acl_writes.hpp"
#include "actors/writes/first_mesh_write.hpp"
#include "actors/writes/mesh_writes.hpp"
#include "actors/writes/submit.hpp"
#include "http/records/acl/render_acl.hpp"
#include "http/records/acl/templated_policies.hpp"
#include "http/warning_header.hpp"
#include "protocol/base/duration.hpp"
#include "protocol/base/errors.hpp"
#include "protocol/model/acl/builtin_policies.hpp"
#include "protocol/model/acl/session_owner.hpp"
#include "protocol/model/command_traits.hpp"
#include "protocol/model/local_definitions.hpp"
#include "storage/state/kv/tree_reads.hpp"
#include "storage/state/migration/mirrored_hosts.hpp"
#include "storage/state/migration/record.hpp"

namespace praetor::actors {
namespace {

// The marker of a binding rule depends on the type of its auth method.
void mark(model::command& command, const storage::acl_table& acl) {
  auto* change = std::get_if<model::acl_change>(&command);
  auto* put = change ? std::get_if<model::acl_binding_rule_put>(&change->what)
                     : nullptr;
  if (!put)
    return;
  auto old = acl.binding_rule(put->rule.id);
  auto method = acl.auth_method(old ? old->auth_method : put->rule.auth_method);
  *put = model::put_rule(std::move(put->rule), method ? method->type : "",
                         put->must_exist);
}

// Shows a record that was written just now.
void show_written(const open_request& to, const serving_parts& with,
                  const http::read_action& asked) {
  auto show = [=, &with](const read_index_reply& reply) {
    // After `no_leader`, a client would repeat the write.
    if (reply.failure.code != errc::ok)
      return refuse(to, fail(errc::in_doubt,
                             "the write was applied, but this server is "
                             "behind and cannot return its result"));
    auto newest = with.readers->newest();
    to.answer(with.readers->answer(asked, *newest));
  };
  if (is_fresh(with, asked.options))
    return show({{errc::ok, {}}, {}});
  await_read_index(to, with, read_mode::lease, std::move(show));
}

constexpr const char* unmatched_prefix_warning =
    "a key with this prefix does not exist, so nothing was deleted";

// Empty unless the command is a recursive delete.
std::string deleted_prefix(const model::command& command) {
  auto* operation = std::get_if<model::kv_operation>(&command);
  return operation && operation->verb == model::kv_verb::remove_tree
             ? operation->key
             : std::string();
}

// Before the delete at `index`, the state has its keys, and afterwards their
// tombstone. A follower that lags further behind cannot know.
bool has_deleted_nothing(const storage::state& state, const std::string& prefix,
                         modify_index index) {
  return state.applied + 1 >= index &&
         std::ranges::all_of(state.shards, [&](const auto& shard) {
           return shard.newest_entry(prefix) == 0 &&
                  shard.newest_tombstone(prefix) < index;
         });
}

// The last step of a write: only here does its outcome become HTTP.
void conclude_write(const open_request& to,
                    const http::write_response_spec& spec,
                    const model::outcome& outcome,
                    const std::string& warning = {}) {
  bool warns = !warning.empty() && outcome.failure.code == errc::ok &&
               outcome.failures.empty();
  if (warns && warning != unmatched_prefix_warning)
    log::warn("agent.server: invalid setting: {}", warning);
  if (to.take_outcome(outcome))
    return;
  auto response = http::render(spec, outcome);
  to.answer(warns ? http::with_warnings(response, {warning}) : response);
}

struct acl_service {
  const open_request& to;
  const serving_parts& with;
  const http::acl_action& asked;

  // Whoever shows credentials needs no token.
  void operator()(const http::acl::login& x) const {
    if (!send_home(to, with, asked))
      log_in(to, with, x, asked.pretty);
  }

  void operator()(const http::acl::oidc_methods&) const {
    list_oidc_methods(to, with, asked.pretty);
  }

  void operator()(const http::acl::own_rules& x) const {
    auto& token = asked.options.token;
    auto newest = with.readers->newest();
    auto tell = [&](std::string rules, std::optional<span> lifetime) {
      auto out =
          std::make_shared<http::rendered>(*http::text_reply(std::move(rules)));
      auto [accessor, user] = with.access->identify(token, *newest);
      out->headers.push_back({accessor_header, accessor});
      if (!user.empty())
        out->headers.push_back({user_header, user});
      if (auto stored = newest->acl.token_of_secret(token);
          stored && stored->local)
        out->headers.push_back({local_token_header, "1"});
      if (lifetime)
        out->headers.push_back({lifetime_header, format_duration(*lifetime)});
      // This makes the agent look for a server that has a leader.
      const http::read_source leaderless{.leader_known = false};
      to.answer(out, replica_age(with) > span{} ? &leaderless : nullptr);
    };
    if (!with.access->is_known_here(token)) {
      auto told = with.access->told_rules(token);
      return told ? tell(*told, with.access->lifetime_of(token))
                  : refuse(to, told.failure());
    }
    auto now = wall_now();
    auto rules = storage::rules_of(newest->acl, token, x.datacenter, now,
                                   with.access->rules().datacenter);
    if (!rules)
      return refuse(to, rules.failure());
    const auto& settings = with.access->rules();
    tell(settings.pool->compile(*rules, settings.allows_by_default)->text(),
         rules->expires == 0 ? std::nullopt
                             : std::optional(span(rules->expires - now)));
  }

  void operator()(const http::acl::authorize& x) const {
    auto who = rights_of(with, asked.options.token);
    if (!who)
      return refuse(to, who.failure());
    to.answer(http::render_authorizations(**who, x.wanted, asked.pretty));
  }

  void operator()(const http::acl::translate& x) const {
    if (may_read())
      to.answer(http::render_translation(x.rules));
  }

  void operator()(const http::acl::templates& x) const {
    if (!may_read())
      return;
    auto stored = with.readers->newest().shared()->acl.custom_templates();
    to.answer(http::render_templates(x, stored, asked.pretty));
  }

  void operator()(const http::acl::explain& x) const {
    if (may_read())
      to.answer(explain_access(x, asked, with.readers->newest().shared()->acl,
                               with.access->rules(), to.acl_datacenter()));
  }

  void operator()(const http::acl::replication&) const {
    auto show = [to = to,
                 pretty = asked.pretty](const http::acl_replication& what) {
      to.answer(http::render_replication(what, pretty));
    };
    if (!with.acl_copier)
      return show({});
    request(to.actor(), with.acl_copier, at::report::value, true)
        .then(if_awaited<http::acl_replication>(to, show), answer_failure(to));
  }

  // Whether the client may read access control; it is told when it may not.
  bool may_read() const {
    auto who = rights_of(with, asked.options.token);
    if (!who)
      refuse(to, who.failure());
    else if (!(*who)->allows(model::resource::acl, model::access::read))
      refuse(to, lacks_permission(**who, model::resource::acl,
                                  model::access::read));
    else
      return true;
    return false;
  }
};

result<proposal> admit_api_write(const open_request& to,
                                 const serving_parts& with,
                                 http::write_action& write,
                                 const model::rights& who) {
  auto newest = with.readers->newest();
  if (auto* batch = std::get_if<model::transaction>(&write.command))
    if (auto ok = storage::bound_tree_reads(*newest, *batch, who.get()); !ok)
      return ok.failure();
  if (std::holds_alternative<model::acl_change>(write.command))
    storage::assign_datacenter(write.command, newest->acl, to.acl_datacenter());
  return admit(write.command, {command_origin::api, *newest,
                               with.readers->source().gossip.features(),
                               stamp_of(to, with, write.token)});
}

// A leader proposes to its own Raft peer. If that has just handed over, the
// `leader_client` takes the write to the next leader.
void propose(const open_request& to, const serving_parts& with, proposal write,
             outcome_handler done) {
  if (write.needs_leader_check || !with.raft ||
      !with.readers->source().raft.is_leader())
    return submit(to.actor(), with.cluster, std::move(write), std::move(done),
                  answer_failure(to));
  outcome_handler retry = [to, &with, write, done = std::move(done)](
                              const model::outcome& outcome) {
    if (outcome.failure.code != errc::no_leader)
      return done(outcome);
    submit(to.actor(), with.cluster, write, done, answer_failure(to));
  };
  submit(to.actor(), with.raft, std::move(write), std::move(retry),
         answer_failure(to));
}

// An agent warns about its own services. Registrars repeat their requests, so
// only a new instance causes a warning about its name.
std::string warning_of(const serving_parts& with,
                       const http::write_action& write) {
  auto warning = write_warning(write.command);
  const auto* put = std::get_if<model::catalog_register>(&write.command);
  if (!warning.empty() || write.is_from_agent || !put || !put->service)
    return warning;
  warning = model::dns_name_warning(put->service->name);
  if (!warning.empty() && with.readers->newest().shared()->catalog.service(
                              put->node.name, put->service->id))
    warning.clear();
  return warning;
}

} // namespace

model::stamp stamp_of(const open_request& to, const serving_parts& with,
                      const std::string& secret) {
  if (!with.wall)
    return {};
  return {with.wall(),
          std::make_shared<const model::author>(author_of(to, with, secret))};
}

void send_write(const open_request& to, const serving_parts& with,
                http::write_action&& asked, const model::rights& who) {
  to.begin_write();
  auto lease = admit_write(with, asked.command, to.account());
  if (!lease)
    return refuse(to, lease.failure());
  std::shared_ptr<http::write_action> migrating;
  if (auto newest = with.readers->newest().shared(); newest->migration) {
    // A moved agent may sync before the leader has seen it join.
    if (auto ok = storage::check_mirrored_hosts(newest->catalog, asked.command);
        !ok && !asked.is_from_agent)
      return to.answer(http::error_reply(409, ok.failure().text));
    if (send_home(to, with, asked))
      return;
    migrating = std::make_shared<http::write_action>(asked);
  }
  auto write = admit_api_write(to, with, asked, who);
  // A rollback may have begun since `send_home` read the state.
  if (!write && migrating && write.failure() == storage::fenced_write())
    return execute(to, with, std::move(*migrating));
  if (!write && write.failure().cause == error_cause::invalid_template)
    return to.answer(http::error_reply(400, write.failure().text));
  if (!write)
    return conclude_write(to, asked.response, {.failure = write.failure()});
  auto followed = write->followed = leave_for_log(to, with);
  auto* metric = traits_of(asked.command).request_timer;
  auto began = with.time->now();
  auto done = [=, &with, spec = std::move(asked.response),
               pending = *std::move(lease),
               prefix = deleted_prefix(asked.command),
               warning =
                   warning_of(with, asked)](const model::outcome& outcome) {
    come_back(to, with, followed, outcome);
    auto now = with.time->now();
    if (with.readers->source().raft.is_leader()) // it times forwarded ones too
      with.measured->time(metric, now - began, now);
    if (spec.shows && outcome.failure.code == errc::ok)
      return show_written(to, with, *spec.shows);
    if (!prefix.empty() && has_deleted_nothing(*with.readers->newest().shared(),
                                               prefix, outcome.index))
      return conclude_write(to, spec, outcome, unmatched_prefix_warning);
    if (!who || outcome.results.empty())
      return conclude_write(to, spec, outcome, warning);
    auto seen = outcome;
    permitted(*who, seen.results);
    conclude_write(to, spec, seen, warning);
  };
  outcome_handler awaited = if_awaited<model::outcome>(
      to, migrating ? retry_if_fenced(to, with, migrating, std::move(done))
                    : outcome_handler(std::move(done)));
  if (with.node_context->connect)
    awaited =
        after_virtual_ips(to.actor(), with.cluster, with.readers->source(),
                          asked.command, std::move(awaited));
  propose(to, with, *std::move(write), std::move(awaited));
}

void execute(const open_request& to, const serving_parts& with,
             http::write_action&& asked) {
  if (!with.access && !depends_on_mesh_state(asked.command))
    return send_write(to, with, std::move(asked));
  // Consul also knows the tokens that the replica does not have yet.
  if (send_home(to, with, asked))
    return to.begin_write();
  auto kept = std::make_shared<http::write_action>(std::move(asked));
  if (!with.access) // a follower may not have the current config entries yet
    return when_fresh(to, with, {},
                      [=, &with] { send_write(to, with, std::move(*kept)); });
  with_rights(to, with, kept->token, [=, &with](const model::rights& who) {
    to.begin_write();
    auto newest = with.readers->newest();
    if (auto no = storage::refused(
            *newest, *who, kept->command,
            {.is_from_agent = kept->is_from_agent,
             .has_open_discovery = with.access->rules().has_open_discovery}))
      return conclude_write(to, kept->response, *no);
    if (auto* create = std::get_if<model::session_create>(&kept->command))
      kept->response.session_id = create->session.id =
          with_session_owner(create->session.id, *who);
    if (!std::holds_alternative<model::acl_change>(kept->command))
      return send_write(to, with, std::move(*kept), who);
    mark(kept->command, newest->acl);
    prepare_federated_write(to, with, kept, [=, &with] {
      with_sources(to, with, std::move(*kept),
                   [=, &with](http::write_action&& checked) {
                     send_write(to, with, std::move(checked), who);
                   });
    });
  });
}

void execute(const open_request& to, const serving_parts& with,
             http::key_restore_action&& asked) {
  auto kept =
      std::make_shared<const http::key_restore_action>(std::move(asked));
  auto& token = kept->options.token;
  with_rights(to, with, token, [=, &with](const model::rights& who) {
    when_fresh(to, with, {}, [=, &with] {
      if (reject_before_cutover(to, with, "restoring keys"))
        return;
      keys_request what{kept, with.readers->snapshots(), who,
                        stamp_of(to, with, kept->options.token)};
      auto done = [to](const http::rendered_ptr& made) { to.answer(made); };
      request(to.actor(), with.snapshot_archiver, at::install::value,
              std::move(what))
          .then(if_awaited<http::rendered_ptr>(to, done), answer_failure(to));
    });
  });
}

void execute(const open_request& to, const serving_parts& with,
             http::acl_action&& asked) {
  if (!with.access)
    return to.answer(http::error_reply(401, "ACL support disabled"));
  auto kept = std::make_shared<http::acl_action>(std::move(asked));
  auto run = [=, &with] {
    std::visit(acl_service{to, with, *kept}, kept->request);
  };
  // Agents authorize their own API with these rules, which needs no leader.
  const bool is_leaderless =
      std::holds_alternative<http::acl::own_rules>(kept->request) &&
      replica_age(with) > span{} &&
      with.readers->source().can_serve_stale_reads();
  const auto& token = kept->options.token;
  if (is_leaderless && has_lost_quorum(with) &&
      with.access->is_known_here(token) && !rights_of(with, token))
    return refuse(to, no_leader()); // the token may be newer than this state
  when_known(to, with, token, [=, &with] {
    is_leaderless ? run() : when_fresh(to, with, {}, run);
  });
}

} // namespace praetor::actors
