#include "actors/leader/acl_housekeeper.hpp"

#include "protocol/model/acl/builtin_policies.hpp"
#include "storage/state/migration/record.hpp"

#include "actors/base/log_line.hpp"
#include "actors/writes/submit.hpp"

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

void look(acl_housekeeper_ptr self);

void propose(acl_housekeeper_ptr self, model::acl_change what) {
  self->state.proposes = true;
  submit(
      self, self->state.cluster,
      admit(std::move(what), command_origin::server, *self->state.readers),
      [=](const model::outcome& done) {
        self->state.proposes = false;
        if (done.failure.code != errc::ok)
          return log::warn(
              "agent.server.acl: failed to apply an ACL change: {}",
              done.failure.text);
        look(self);
      },
      [=](caf::error&) { self->state.proposes = false; });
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
  if (!has_begun(state, newest->acl)) {
    log::info("agent.server: initializing acls");
    propose(self, {model::acl_begin{state.master_secret, state.master_accessor,
                                    now}});
  } else if (!newest->acl.policy(model::read_only_policy_id) &&
             !state.readers->gossip.has_older_servers()) {
    // Clusters that an earlier release began get it as well.
    propose(self,
            {model::put_policy(
                *model::builtin_policy(model::read_only_policy_id), false)});
  } else if (newest->acl.has_expired(now)) {
    propose(self, {model::acl_remove{
                      model::acl_remove::kind::expired_tokens, {}, {}, now}});
  }
}

void tick(acl_housekeeper_ptr self) {
  self->state.ticks = self->state.leads;
  if (!self->state.leads)
    return;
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
