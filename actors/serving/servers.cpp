// What operators ask of the cluster's servers. The leader's Raft peer knows.

#include "actors/acl/agent_access.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "actors/serving/cluster_status.hpp"
#include "actors/serving/execution.hpp"
#include "actors/writes/submit.hpp"
#include "protocol/raft/autopilot.hpp"
#include "storage/state/catalog/member_catalog.hpp"

namespace praetor::actors {
namespace {

struct operator_service {
  open_request to;
  const serving_parts& with;
  bool pretty;

  void operator()(const http::agent::raft_configuration& x) const {
    ask_members(x.stale, [to = to, pretty = pretty](auto& seen, auto& state) {
      to.answer(http::render_raft_configuration(describe_servers(seen, state),
                                                pretty));
    });
  }

  void operator()(const http::agent::server_health& x) const {
    ask_members(false, [self = *this, form = x.form](auto& seen, auto& state) {
      auto wall = std::chrono::system_clock::now();
      auto foreign = self.with.readers->source().raft.foreign_servers();
      self.to.answer(http::render_cluster_health(
          assess_cluster(seen, state, *foreign), form, wall, self.pretty));
    });
  }

  void operator()(const http::agent::remove_peer& x) const {
    ask_members(false, [self = *this, x](auto& seen, auto&) {
      for (auto& one : seen.servers)
        if (x.id.empty() ? one.address == x.address : one.id == x.id)
          return when_fresh(self.to, self.with, {}, [self, one, seen] {
            self.remove_server(one, seen);
          });
      auto subject =
          x.address.empty() ? "id \"" + x.id : "address \"" + x.address;
      self.to.answer(http::error_reply(
          500, subject + "\" was not found in the Raft configuration"));
    });
  }

  void operator()(const http::agent::transfer_leadership& x) const {
    order(at::transfer::value, x.id,
          http::json_reply(R"({"Success":true})", pretty));
  }

  // Nobody waits until the log has it: the next one comes soon.
  void operator()(const http::agent::update_coordinate& x) const {
    if (with.coordinates)
      caf::anon_send(with.coordinates, at::update::value, x.where);
    to.answer(http::empty_reply(200));
  }

  template <class Other>
  void operator()(const Other&) const {
    PRAETOR_ASSERT(!"not for servers alone");
  }

  using on_members =
      std::function<void(const cluster_view&, const storage::state&)>;

  void ask_members(bool stale, on_members act) const {
    auto done = [to = to, &with = with,
                 act = std::move(act)](const cluster_view& seen) {
      if (seen.failure.code != errc::ok)
        return refuse(to, seen.failure);
      auto newest = with.readers->newest();
      act(seen, *newest);
    };
    request(to.actor(), with.cluster, at::members::value, stale)
        .then(if_awaited<cluster_view>(to, std::move(done)),
              answer_failure(to));
  }

  // Without the record in the log, autopilot would add a live server again.
  void remove_server(const server_view& server,
                     const cluster_view& view) const {
    std::vector<raft::known_server> known;
    for (const auto& other : view.servers)
      known.push_back({other.id, other.votes, other.leads, other.healthy,
                       other.stable_for});
    if (server.votes && !raft::has_quorum_without(server.id, known))
      return to.answer(http::error_reply(
          409, "the cluster would have no quorum without this server: start "
               "or remove the failed servers first"));
    auto remove = [self = *this, id = server.id](const model::outcome& done) {
      if (done.failure.code != errc::ok)
        return refuse(self.to, done.failure);
      self.order(at::remove::value, id, http::empty_reply(200));
    };
    auto newest = with.readers->newest();
    auto record =
        storage::to_record_removal(newest->catalog, server.name, server.id);
    if (!record)
      return remove({});
    submit(to.actor(), with.cluster,
           admit(*record, command_origin::server, with.readers->source()),
           if_awaited<model::outcome>(to, remove), answer_failure(to));
  }

  template <class Atom>
  void order(Atom what, const node_id& whom,
             const http::rendered_ptr& success) const {
    auto done = [to = to, success](const error& done) {
      if (done.code == errc::ok)
        to.answer(success);
      else
        refuse(to, done);
    };
    request(to.actor(), with.cluster, what, whom)
        .then(if_awaited<error>(to, done), answer_failure(to));
  }
};

} // namespace

bool is_for_servers(const http::agent::request& asked) {
  using http::agent::health_form;
  // The agents of the servers make the reports.
  if (auto* health = std::get_if<http::agent::server_health>(&asked))
    return health->form == health_form::health ||
           health->form == health_form::state;
  return std::holds_alternative<http::agent::raft_configuration>(asked) ||
         std::holds_alternative<http::agent::remove_peer>(asked) ||
         std::holds_alternative<http::agent::transfer_leadership>(asked) ||
         std::holds_alternative<http::agent::update_coordinate>(asked);
}

void execute_on_servers(const open_request& to, const serving_parts& with,
                        http::agent_action&& asked) {
  auto kept = std::make_shared<http::agent_action>(std::move(asked));
  auto* peers = std::get_if<http::agent::raft_configuration>(&kept->request);
  auto authorize = [=, &with](const model::rights& who) {
    auto& node = with.node_context->node_name;
    auto ok = who ? may_command(*who, kept->request, node, nullptr) : status();
    if (!ok)
      return to.answer(refuse_command(ok.failure()));
    std::visit(operator_service{to, with, kept->pretty}, kept->request);
  };
  with_rights(to, with, kept->token, authorize, peers && peers->stale);
}

} // namespace praetor::actors
