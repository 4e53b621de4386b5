// The agent's checks: which may be, and who probes them.

#include "actors/agent/agent.hpp"

#include "actors/acl/agent_access.hpp"
#include "actors/base/log_line.hpp"
#include "actors/config/runnable.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "protocol/model/local_definitions.hpp"

namespace praetor::actors {

std::string check_fault(const model::check_definition& definition) {
  if (auto ok = validate_check(definition); !ok)
    return "Invalid check: " + ok.failure().text;
  std::string kind = model::kind_of(definition);
  if (is_known_check_kind(kind))
    return {};
  return "Invalid check: kind \"" + kind +
         "\" is not supported by this version of praetor";
}

health::limits check_limits(const agent_state& state) {
  auto& policy = state.context->config().checks_policy;
  return {policy.output_max_size, {policy.flap_limit, policy.flap_window}};
}

void stop_checker(agent_ptr self, const std::string& id) {
  auto found = self->state.checkers.find(id);
  if (found == self->state.checkers.end())
    return;
  self->send(found->second.actor, at::stop::value);
  self->state.checkers.erase(found);
  self->state.holds.forget(id);
  apply_holds(self);
}

namespace {

// Registrations beyond this rate spread their first probes.
constexpr health::probe_rate first_probe_rate{8,
                                              std::chrono::milliseconds(100)};

bool may_probe_at_once(agent_state& state, std::size_t batch_size) {
  return state.context->config().checks_policy.early_probes &&
         state.first_probes &&
         std::cmp_less_equal(batch_size, first_probe_rate.burst) &&
         state.first_probes->take(first_probe_rate, state.context->time->now());
}

std::shared_ptr<listener_watch> make_listener_watch(agent_ptr self) {
  const auto& context = *self->state.context;
  if (!context.listeners || !context.config().checks_policy.early_probes)
    return nullptr;
  return std::make_shared<listener_watch>(
      context.listeners,
      std::shared_ptr<job_board>(context.published, &context.published->jobs),
      [self, time = context.time](span delay) {
        time->remind(self, delay, at::watch::value);
      });
}

const std::shared_ptr<const checker_means>& means_of_checkers(agent_ptr self) {
  auto& state = self->state;
  if (!state.means) {
    auto& context = *state.context;
    state.means = std::make_shared<const checker_means>(checker_means{
        self, context.time, context.start_probe, check_limits(state),
        &client_memory(), make_listener_watch(self)});
  }
  return state.means;
}

// A new checker would forget its schedule, its count of failures and the time
// since which the check is critical. A registration does restart a TTL.
bool is_probed_unchanged(const agent_state& state, const std::string& id) {
  auto running = state.checkers.find(id);
  auto check = state.local.checks.find(id);
  return running != state.checkers.end() && check != state.local.checks.end() &&
         check->second.definition.kind() != "ttl" &&
         running->second.is_from_files == check->second.from_files &&
         model::is_same_check(running->second.definition, as_probed(state, id));
}

} // namespace

void start_checker(agent_ptr self, const std::string& id,
                   std::size_t batch_size) {
  if (is_probed_unchanged(self->state, id))
    return;
  stop_checker(self, id);
  auto& state = self->state;
  if (state.is_stopping)
    return;
  auto found = state.local.checks.find(id);
  if (found == state.local.checks.end())
    return;
  auto kind = found->second.definition.kind();
  if (kind.empty() || kind == "alias")
    return; // maintenance and aliases are not probed
  health_checker_parts made{means_of_checkers(self), as_probed(state, id)};
  // Files may give a check any first state, which is shown until its probe
  // has found a real one.
  auto& status = found->second.own_status();
  made.status = model::check_status::is_known(status) ? status : "";
  made.output = found->second.own_output();
  made.client = state.memory.owner_of(made.definition.open());
  made.seed = state.rng.next();
  made.is_from_files = found->second.from_files;
  if (kind == "ttl")
    made.ttl_left = state.core.resume_ttl(id, state.context->wall_ms());
  else
    made.probes_at_once = may_probe_at_once(state, batch_size);
  if (!found->second.has_result)
    made.prompt_among = state.local.checks.size();
  auto actor = io::spawn_small(self->system(), state.context->loop,
                               health_checker, made);
  state.checkers.emplace(id, running_checker{std::move(actor), made.definition,
                                             made.is_from_files});
}

void on_report(agent_ptr self, const check_report& news) {
  auto found = self->state.local.checks.find(news.id);
  if (found == self->state.local.checks.end())
    return;
  review_report(self, found->second, news);
  auto before = found->second.own_status();
  // A check is critical before its first probe, which may find that it is. For
  // a tag check, that is no problem.
  if (found->second.is_tag_check()) {
    if (before != news.status)
      log::info("agent: Tag check is now {}: check={}", news.status, news.id);
  } else if (before != news.status ||
             (news.status != model::check_status::passing && !news.is_repeated))
    log::write(news.status == model::check_status::passing ? log::level::info
                                                           : log::level::warn,
               "agent: Check is now {}: check={}", news.status, news.id);
  self->state.core.on_status(news.id, news.status, news.output, 0,
                             news.is_unconfirmed);
  carry_out(self);
}

namespace {

// The token that has registered a check is the best sign of whose it is. Among
// those of one token, the check that has the ID comes first.
template <class Request>
const model::local_check* choose_check(const model::local_state& local,
                                       const http::agent_action& action,
                                       Request call) {
  const model::local_check* first = nullptr;
  for (const auto* check : checks_declared_as(local, std::string(call.id))) {
    call.id = check->record.id;
    if ((std::is_same_v<Request, http::agent::update_check> &&
         check->definition.kind() != "ttl") ||
        (action.who && refuse(*action.who, call, local)))
      continue;
    auto token = check->definition.open().token;
    if (auto owner = local.services.find(check->record.service_id);
        token.empty() && owner != local.services.end())
      token = owner->second.definition.token;
    if (token == action.token)
      return check;
    if (first == nullptr)
      first = check;
  }
  return first;
}

} // namespace

std::optional<http::agent::request>
resolve_shared_check(agent_ptr self, const http::agent_action& action) {
  const auto& local = self->state.local;
  if (local.copied_checks.empty())
    return std::nullopt;
  if (const auto* removal =
          std::get_if<http::agent::deregister_check>(&action.request)) {
    const auto* chosen = choose_check(local, action, *removal);
    if (chosen == nullptr)
      return std::nullopt;
    return http::agent::deregister_check{chosen->record.id};
  }
  const auto* report = std::get_if<http::agent::update_check>(&action.request);
  if (report == nullptr || model::declared_check_id(report->id) != report->id)
    return std::nullopt;
  const auto* chosen = choose_check(local, action, *report);
  if (chosen == nullptr)
    return std::nullopt;
  auto addressed_to = [&](const model::local_check& check) {
    auto copy = action;
    std::get<http::agent::update_check>(copy.request).id = check.record.id;
    return copy;
  };
  // A report speaks for one instance. Only the removal of a check, or a stop,
  // can make these requests fail.
  for (const auto* check : checks_declared_as(local, report->id))
    if (check != chosen && check->definition.kind() == "ttl" &&
        check->record.service_id == chosen->record.service_id)
      request(self, caf::actor_cast<agent_actor>(self->ctrl()), at::call::value,
              addressed_to(*check))
          .then([](const http::rendered_ptr&) {}, [](caf::error&) {});
  return addressed_to(*chosen).request;
}

} // namespace praetor::actors
