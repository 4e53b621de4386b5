#include "actors/leader/acl_housekeeper.hpp"

#include "protocol/model/acl/builtin_policies.hpp"
#include "storage/state/migration/record.hpp"

#include "actors/base/log_line.hpp"
#include "actors/messages/common_jobs.hpp"
#include "actors/writes/submit.hpp"
#include "protocol/model/acl/acl_custom_template.hpp"

#include <algorithm>
#include <utility>

namespace praetor::actors {
namespace {

// Checked again and again, because a restored state may lack these records.
bool has_begun(const acl_housekeeper_state& state,
               const storage::acl_table& acl) {
  return acl.policy(model::management_policy_id) &&
         acl.token_of_secret(model::anonymous_secret) &&
         (state.master_secret.empty() ||
          acl.token_of_secret(state.master_secret));
}

// `acl_begin` cannot set this description, because stored logs must replay to
// the same state.
std::optional<model::acl_token_put>
plan_management_description(const acl_housekeeper_state& state,
                            const storage::acl_table& acl) {
  auto token = acl.token_of_secret(state.master_secret);
  if (!token || token->description != "Master Token" ||
      token->modified != token->created)
    return std::nullopt;
  model::acl_token_put update;
  update.how = model::acl_token_put::kind::update;
  update.now = state.wall();
  update.token.accessor = token->accessor;
  update.token.type = token->type;
  update.token.description = "Initial Management Token";
  update.policies.push_back({model::management_policy_id, {}});
  return update;
}

std::optional<model::acl_token_put>
plan_open_discovery(const acl_housekeeper_state& state,
                    const storage::acl_table& acl) {
  constexpr const char* dns_template = "builtin/dns";
  auto token = acl.token(model::anonymous_token_id);
  if (!state.has_open_discovery || !token ||
      std::ranges::count(token->grants.templates, dns_template,
                         &model::templated_policy::name) > 0)
    return std::nullopt;
  model::acl_token_put update;
  update.how = model::acl_token_put::kind::update;
  update.now = state.wall();
  update.token = *token;
  for (const auto& id : std::exchange(update.token.grants.policies, {}))
    if (acl.policy(id))
      update.policies.push_back({id, {}});
  for (const auto& id : std::exchange(update.token.roles, {}))
    if (acl.role(id))
      update.roles.push_back({id, {}});
  update.token.grants.templates.push_back(
      {.name = dns_template,
       .id = std::string(model::find_policy_template(dns_template)->id)});
  return update;
}

void look(acl_housekeeper_ptr self);

void propose(acl_housekeeper_ptr self, model::command what) {
  self->state.proposes = true;
  submit(
      self, self->state.cluster,
      admit(std::move(what), command_origin::server, *self->state.readers),
      [=](const model::outcome& done) {
        self->state.proposes = false;
        if (done.failure.code == errc::ok)
          return look(self);
        self->state.readers->jobs.fail(leader_write_job,
                                       "ACLs: " + done.failure.text, "acl");
        log::warn("agent.server.acl: failed to apply an ACL change: {}",
                  done.failure.text);
      },
      [=](caf::error&) { self->state.proposes = false; });
}

model::acl_change expire_tokens(wall_ns now) {
  return {
      model::acl_remove{model::acl_remove::kind::expired_tokens, {}, {}, now}};
}

void maintain_secondary(acl_housekeeper_ptr self, const storage::acl_table& acl,
                        wall_ns now) {
  const auto& state = self->state;
  if (acl.owns_logins() && acl.has_expired(now))
    return propose(self, expire_tokens(now));
  // If replication is enabled later, this must not pass for a new datacenter.
  if (!state.replicates && acl.login_home() == model::login_home::undecided)
    propose(self,
            model::login_home_set{model::login_home_set::kind::use_primary});
}

void look(acl_housekeeper_ptr self) {
  auto& state = self->state;
  if (!state.leads || state.proposes)
    return;
  auto newest = state.readers->state.newest();
  // During a migration, Consul maintains the ACLs.
  if (storage::is_fenced(*newest))
    return;
  auto now = state.wall();
  if (state.is_secondary)
    return maintain_secondary(self, newest->acl, now);
  if (std::exchange(state.is_management_token_new, false))
    if (auto update = plan_management_description(state, newest->acl))
      return propose(self, model::acl_change{*std::move(update)});
  if (!has_begun(state, newest->acl)) {
    state.is_management_token_new =
        !state.master_secret.empty() &&
        !newest->acl.token_of_secret(state.master_secret);
    log::info("agent.server: initializing acls");
    propose(self, model::acl_change{model::acl_begin{
                      state.master_secret, state.master_accessor, now}});
  } else if (!newest->acl.policy(model::read_only_policy_id)) {
    propose(self,
            model::acl_change{model::put_policy(
                *model::builtin_policy(model::read_only_policy_id), false)});
  } else if (newest->acl.has_expired(now)) {
    propose(self, expire_tokens(now));
  } else if (newest->enrollment &&
             !newest->acl.policy(model::viewer_policy_id)) {
    propose(self, model::acl_change{model::put_policy(
                      *model::builtin_policy(model::viewer_policy_id), false)});
  } else if (auto update = plan_open_discovery(state, newest->acl)) {
    propose(self, model::acl_change{*std::move(update)});
  }
}

constexpr job_kind template_audit_job{
    .name = "acl-templates",
    .problem = "A policy template does not isolate its values",
    .advice = "It remains in effect. Change its rules with 'praetor acl "
              "templated-policy update'; see docs/reference/acl.md.",
    .grace = {},
    .is_leader_only = true};

// Stored, restored and replicated templates may not have been checked when they
// were written. Each call checks a bounded amount of new text.
void audit_templates(acl_housekeeper_state& state) {
  auto newest = state.readers->state.newest();
  auto previous = std::exchange(state.audited, {});
  std::size_t bytes = 0;
  std::string findings;
  for (const auto& record : newest->acl.custom_templates()) {
    if (auto known = previous.extract(record)) {
      state.audited.insert(std::move(known));
    } else if (bytes < model::template_bytes_max / 4) {
      bytes += record->rules.size();
      auto parsed = model::custom_template::parse(record->rules);
      state.audited[record] =
          parsed ? parsed->check_isolation() : parsed.failure();
    } else {
      continue;
    }
    if (const auto& ok = state.audited.at(record); !ok)
      findings +=
          findings.empty()
              ? fmt::format("template \"{}\": {}", template_name_of(*record),
                            ok.failure().text)
              : fmt::format("; also \"{}\"", template_name_of(*record));
  }
  if (findings.empty())
    state.readers->jobs.succeed(template_audit_job);
  else
    state.readers->jobs.fail(template_audit_job, findings);
}

void tick(acl_housekeeper_ptr self) {
  self->state.ticks = self->state.leads;
  if (!self->state.leads)
    return;
  if (!self->state.is_secondary)
    audit_templates(self->state);
  look(self);
  self->state.time->remind(self, token_reap_interval, at::tick::value);
}

} // namespace

acl_housekeeper_actor::behavior_type
acl_housekeeper(acl_housekeeper_ptr self,
                std::shared_ptr<acl_housekeeper_parts> parts) {
  static_cast<acl_housekeeper_parts&>(self->state) = std::move(*parts);
  PRAETOR_ASSERT(self->state.time && self->state.cluster &&
                 self->state.readers);
  return {
      [=](at::lead, bool leads) {
        self->state.leads = leads;
        if (leads && !self->state.ticks)
          tick(self);
      },
      [=](at::tick) { tick(self); },
  };
}

} // namespace praetor::actors
