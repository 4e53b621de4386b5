// Tells the log, `doctor` and the client about definitions that are accepted
// but probably wrong, and about those that the servers have refused.

#include "actors/agent/agent.hpp"
#include "actors/base/log_line.hpp"
#include "actors/messages/job_board.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "http/replies.hpp"
#include "http/warning_header.hpp"
#include "protocol/base/strings.hpp"
#include "protocol/model/local_definitions.hpp"

namespace praetor::actors {
namespace {

constexpr job_kind definitions_job{
    .name = "definitions",
    .problem = "A service or check is not registered as defined",
    .advice = "Correct the definition. If it is in a file, reload the agent "
              "(systemctl reload praetor, or SIGHUP).",
    .grace = {}};

// A reload must also work while the servers are slow or unreachable.
constexpr span reload_wait_max = std::chrono::seconds(3);

http::rendered_ptr warn_registrant(std::vector<std::string> warnings,
                                   bool is_logged) {
  std::erase(warnings, "");
  if (is_logged)
    for (const auto& warning : warnings)
      log::warn("agent: {}", warning);
  return http::with_warnings(http::empty_reply(200), warnings);
}

bool has_file_definitions(const model::local_state& local) {
  auto is_from_files = [](const auto& entry) {
    return entry.second.from_files;
  };
  return std::ranges::any_of(local.services, is_from_files) ||
         std::ranges::any_of(local.checks, is_from_files);
}

bool has_synced_files(const agent_state& state) {
  return state.has_compared_files && state.syncs_in_progress == 0 &&
         !state.is_carrying_out;
}

void add_sync_warnings(const agent_state& state,
                       std::vector<std::string>& warnings) {
  if (state.has_compared_files) {
    for (const auto& record : state.blocked)
      warnings.push_back(
          "ACLs deny the sync of " + record +
          (record == agent::node_sync_text
               ? "; the agent token needs node:write"
               : "; its definition needs a token with service:write, or with "
                 "node:write for a check of the node"));
    if (!state.sync_error.empty())
      warnings.push_back("failed to sync with the catalog: " +
                         state.sync_error);
  }
  if (!has_synced_files(state))
    warnings.emplace_back("no server has confirmed the services and checks "
                          "yet; the agent keeps trying");
}

void await_reload_sync(agent_ptr self, pending_reload reload) {
  auto& state = self->state;
  const auto ticket = state.next_ticket++;
  state.reloads.emplace(ticket, std::move(reload));
  if (!state.core.has_leader() || has_synced_files(state) ||
      !has_file_definitions(state.local))
    answer_reload(state, ticket);
  else
    state.context->time->remind(self, reload_wait_max, at::reload::value,
                                ticket);
}

} // namespace

void report_definitions(agent_state& state) {
  auto warnings = state.file_warnings;
  std::ranges::move(check_warnings(state.local), std::back_inserter(warnings));
  const std::set<std::string_view> known(state.warnings.begin(),
                                         state.warnings.end());
  for (const auto& warning : warnings)
    if (!known.contains(warning))
      log::warn("agent: {}", warning);
  auto& jobs = state.context->published->jobs;
  if (warnings.empty())
    jobs.succeed(definitions_job);
  else if (warnings.size() == 1)
    jobs.fail(definitions_job, warnings.front());
  else
    jobs.fail(definitions_job,
              fmt::format("{} (the agent's log has {} more)", warnings.front(),
                          warnings.size() - 1));
  state.warnings = std::move(warnings);
}

http::rendered_ptr
review_registration(const agent_state& state,
                    const model::service_definition& definition) {
  const auto& service = definition.service;
  const auto& id = service.id.empty() ? service.name : service.id;
  std::vector<std::string> warnings{model::dns_name_warning(service.name)};
  for (std::size_t i = 0; i < definition.checks.size(); ++i)
    warnings.push_back(
        taken_id_warning(state.local, id, check_id_of(definition, i)));
  // Some programs repeat their registration every few seconds.
  return warn_registrant(std::move(warnings),
                         !state.local.services.contains(id));
}

http::rendered_ptr
review_registration(const agent_state& state,
                    const model::check_definition& definition) {
  const auto& id = definition.id.empty() ? definition.name : definition.id;
  return warn_registrant(
      {taken_id_warning(state.local, definition.service_id, id)},
      state.local.find_check(definition.service_id, id) == nullptr);
}

http::rendered_ptr review_removal(const agent_state& state,
                                  const std::string& check_id) {
  return warn_registrant({removal_warning(state.local, check_id)}, true);
}

agent_reply reload_files(agent_ptr self) {
  auto needs_restart = self->state.context->on_reload();
  if (!needs_restart)
    return answer_now(self,
                      http::error_reply(500, needs_restart.failure().text));
  auto response = std::make_shared<http::rendered>(*http::empty_reply(200));
  if (!needs_restart->empty())
    response->headers.push_back(
        {"X-Praetor-Restart-Required", join_with(*needs_restart, ", ")});
  apply_reloaded_config(self);
  auto promise = answer_later(self);
  // The new definitions are in this actor's mailbox, so queue up behind them.
  request(self, caf::actor_cast<agent_actor>(self->ctrl()), at::call::value,
          http::agent_action{http::agent::told{response}})
      .then(
          [=](const http::rendered_ptr& echoed) {
            await_reload_sync(self, {promise, echoed});
          },
          [=](caf::error& why) mutable { promise.deliver(why); });
  return promise;
}

void answer_synced_reloads(agent_state& state) {
  while (!state.reloads.empty() && has_synced_files(state))
    answer_reload(state, state.reloads.begin()->first);
}

void answer_reload(agent_state& state, std::uint64_t ticket) {
  auto entry = state.reloads.extract(ticket);
  if (entry.empty())
    return;
  auto warnings = state.warnings;
  if (has_file_definitions(state.local))
    add_sync_warnings(state, warnings);
  std::ranges::move(dns_name_warnings(state.local),
                    std::back_inserter(warnings));
  auto& [promise, response] = entry.mapped();
  promise.deliver(http::with_warnings(response, warnings));
}

} // namespace praetor::actors
