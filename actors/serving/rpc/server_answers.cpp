// Records the servers' responses in the saved answers, and decides when to
// write them to the data directory.

#include "actors/runtime/caf/ask.hpp"
#include "actors/serving/rpc/server_client.hpp"
#include "actors/serving/views/other_tokens.hpp"
#include "actors/serving/views/view_protocol.hpp"
#include "dns/recursion.hpp"

namespace praetor::actors {
namespace {

// Lets one write cover the requests of an application that is starting.
constexpr span answer_save_delay = std::chrono::seconds(1);
// After a crash, an unchanged response seems older by up to this time.
constexpr span answer_age_interval = std::chrono::minutes(5);

bool is_difference(const remote_reply& reply) {
  return reply.content_type == view_protocol::patch_type ||
         !header_of(reply, view_protocol::delta_header).empty();
}

using token_grants = std::vector<std::pair<std::string, token_grant>>;

token_grants grants_of_other_tokens(const remote_request& request,
                                    const remote_reply& reply) {
  token_grants grants;
  const auto reports = token_reports_in(reply);
  if (reports.empty())
    return grants;
  auto tokens = other_tokens_in(request.headers);
  for (std::size_t i = 0; i < std::min(tokens.size(), reports.size()); ++i)
    if (const auto& rights = reports[i].rights)
      grants.emplace_back(std::move(tokens[i].secret),
                          token_grant{*rights, reports[i].lifetime});
  return grants;
}

// The first view that can apply a difference saves the result for all tokens.
struct late_answer {
  std::shared_ptr<saved_answers> answers; // null once it is saved
  saved_request request;
  answer_origin origin;
  token_grants others;

  void save(const remote_reply& whole) {
    const auto store = std::exchange(answers, nullptr);
    if (!store)
      return;
    store->put_late(request, whole, origin);
    for (auto& [token, grant] : others) {
      request.client = client_of(token, {});
      request.token = std::move(token);
      origin.grant = grant;
      store->put_late(request, whole, origin);
    }
  }
};

} // namespace

bool accept_state_index(server_client_ptr self, modify_index min_index,
                        std::optional<modify_index> state_index) {
  auto& state = self->state;
  if (state.saved && state_index && *state_index < min_index) {
    auto& cluster = state.outage.cluster;
    check_servers(self, true);
    if (cluster.needs_proof() && *state_index < cluster.known().applied) {
      for (auto& [id, server] : state.servers)
        server.proven_until = {};
      return false;
    }
    state.saved->forget_indexes();
  }
  state.floor.observe(min_index, state_index);
  return true;
}

void remember_reply(server_client_ptr self, const remote_request& request,
                    const std::optional<saved_request>& saved,
                    remote_reply& reply, modify_index state_index) {
  auto& state = self->state;
  const answer_origin origin{state.time->now(), state_index, take_grant(reply)};
  if (reply.status == 200 && (state_index > 0 || !is_read(request)))
    state.selector.on_success(origin.received_at);
  // Another server may have a leader, and thus newer data.
  if (reply.status == 200 && reply.is_read && !reply.source.leader_known &&
      state_index > 0)
    check_servers(self);
  save_soon(self);
  auto others = grants_of_other_tokens(request, reply);
  // Other tokens get only a patch, which means that their grants are unchanged.
  if (reply.content_type != view_protocol::patch_type)
    for (const auto& [token, grant] : std::exchange(others, {}))
      state.saved->note_grant(token, grant, origin.received_at);
  if (saved && !is_difference(reply)) {
    state.saved->put(*saved, reply, origin);
    return;
  }
  if (origin.grant)
    state.saved->note_grant(
        std::string(forwarded_header(request, "X-Consul-Token")), *origin.grant,
        origin.received_at);
  if (saved)
    reply.save_result =
        std::bind_front(&late_answer::save,
                        std::make_shared<late_answer>(late_answer{
                            state.saved, *saved, origin, std::move(others)}));
}

void remember_packet(server_client_ptr self, const saved_request& saved,
                     std::string& packet, const answer_origin& origin) {
  if (!dns::is_settled(packet))
    return;
  self->state.selector.on_success(origin.received_at);
  remote_reply reply{.status = 200, .body = std::move(packet)};
  self->state.saved->put(saved, reply, origin);
  packet = std::move(reply.body);
  save_soon(self);
}

void save_soon(server_client_ptr self) {
  auto& state = self->state;
  if (state.writer && !std::exchange(state.outage.is_save_planned, true))
    state.time->remind(self, answer_save_delay, at::save::value);
}

void on_save_due(server_client_ptr self) {
  self->state.outage.is_save_planned = false;
  save_answers(self);
}

void save_answers(server_client_ptr self) {
  auto& state = self->state;
  auto& outage = state.outage;
  const auto change = state.saved->unsaved();
  if (!state.writer || change == unsaved_change::none)
    return;
  save_soon(self);
  const auto now = state.time->now();
  const bool is_urgent = state.selector.level() == agent::service_level::none;
  if (outage.is_saving || !outage.writes.allows(now, is_urgent) ||
      (change == unsaved_change::age && !is_urgent &&
       now < outage.saved_at + answer_age_interval))
    return;
  outage.is_saving = true;
  outage.saved_at = now;
  auto done = [self, now](std::uint64_t bytes) {
    self->state.outage.is_saving = false;
    self->state.outage.writes.charge(bytes, now);
    save_soon(self);
  };
  request(self, state.writer, at::save::value).then(done, [](caf::error&) {
  }); // the node is stopping
}

} // namespace praetor::actors
