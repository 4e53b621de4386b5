#include "actors/backup/snapshot_archiver.hpp"

#include "http/records/acl/encode_acl.hpp"
#include "http/records/mesh/encode_mesh.hpp"
#include "http/records/operator/render_restore.hpp"
#include "http/replies.hpp"
#include "storage/state/restore/record_restore.hpp"

namespace praetor::actors {
namespace {

struct record_version_writer {
  http::json_writer& json;
  const storage::acl_table& acl;

  void operator()(std::monostate /*absent*/) const { json.null(); }
  void operator()(const model::acl_policy& policy) const {
    http::write_acl_policy(json, policy);
  }
  void operator()(const model::acl_role& role) const {
    std::map<std::string, std::string> names;
    for (const auto& id : role.grants.policies)
      if (auto policy = acl.policy(id))
        names[id] = policy->name;
    http::write_acl_role(json, role, std::move(names));
  }
  // The history never reveals a private key.
  void operator()(const model::config_entry& entry) const {
    if (model::kind_of(entry) == model::entry_kind::inline_certificate)
      json.raw("{}");
    else
      http::write(json, entry);
  }
  void operator()(const model::intention_list& intentions) const {
    http::write_intentions_entry(json, intentions);
  }
};

const char* record_restore_action(const storage::record_restore& plan) {
  if (!plan.command)
    return "none";
  if (std::holds_alternative<std::monostate>(plan.earlier))
    return "delete";
  return std::holds_alternative<std::monostate>(plan.current) ? "create"
                                                              : "update";
}

http::rendered_ptr render_record_restore(const http::key_restore_action& action,
                                         const storage::record_restore& plan,
                                         const storage::state& before) {
  std::string body;
  http::json_writer json(body, action.pretty);
  json.begin_object();
  json.field("PreviousIndex", storage::newest_index(before));
  json.field("DryRun", action.asked.is_dry_run);
  json.field("Action", record_restore_action(plan));
  json.key("Before");
  std::visit(record_version_writer{json, before.acl}, plan.current);
  json.key("After");
  std::visit(record_version_writer{json, before.acl}, plan.earlier);
  json.key("Warnings");
  json.begin_array();
  for (const auto& warning : plan.warnings)
    json.string(warning);
  json.end_array();
  json.end_object();
  return http::json_reply(std::move(body), action.pretty);
}

// Checks and completes the command as a client's write, so that a dry run fails
// alike and a role links to the templates of today.
status rehearse_record_restore(storage::state state, model::command& command,
                               model::feature_set features) {
  auto write = admit(command, {command_origin::api, state, features});
  if (!write)
    return write.failure();
  state.journal = {};
  model::change_set changes;
  auto outcome = storage::apply(state, state.applied + 1, command, changes);
  return outcome.failure.code == errc::ok ? status()
                                          : bad_input(outcome.failure.text);
}

} // namespace

caf::typed_response_promise<http::rendered_ptr>
restore_record(snapshot_archiver_ptr self, const keys_request& request) {
  auto promise = self->make_response_promise<http::rendered_ptr>();
  const auto& action = *request.asked;
  const auto now = request.source->newest().shared();
  auto plan = storage::plan_record_restore(*now, action.asked, request.who);
  if (plan && plan->command)
    if (auto ok = rehearse_record_restore(
            *now, *plan->command,
            self->state.parts.cluster_state->gossip.features());
        !ok)
      plan = ok.failure();
  auto response = plan ? render_record_restore(action, *plan, *now)
                       : http::render_restore_failure(plan.failure());
  if (!plan || !plan->command || action.asked.is_dry_run) {
    promise.deliver(response);
    return promise;
  }
  submit_restore(self, *std::move(plan->command), request.when,
                 [promise, response](const model::outcome& outcome) mutable {
                   if (outcome.failure.code != errc::ok)
                     response = http::render_restore_failure(outcome.failure);
                   else if (!outcome.accepted)
                     response = http::error_reply(
                         409, "another client changed the record; try again");
                   promise.deliver(response);
                 });
  return promise;
}

} // namespace praetor::actors
