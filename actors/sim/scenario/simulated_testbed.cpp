#include "actors/sim/scenario/simulated_testbed.hpp"

namespace praetor::actors::sim {
namespace {

asked to_asked(const client_step& what) {
  asked made;
  if (what.what == client_verb::get || what.what == client_verb::list) {
    made.is = asked::read;
    made.query.kind = what.what == client_verb::get
                          ? model::query_kind::kv_get
                          : model::query_kind::kv_list;
    made.query.name = what.key;
    if (what.is_stale)
      made.level = http::consistency::stale;
    return made;
  }
  made.is = asked::write;
  model::kv_operation change;
  change.key = what.key;
  change.value = what.value;
  change.index = what.index;
  change.verb = what.what == client_verb::put   ? model::kv_verb::set
                : what.what == client_verb::cas ? model::kv_verb::cas
                                                : model::kv_verb::remove;
  made.command = change;
  return made;
}

} // namespace

node_view simulated_testbed::look_at(std::size_t node) {
  node_view out{net().at(node).is_up, net().at(node).is_paused};
  if (!is_server(node))
    return out;
  auto* core = where_.at(node).core();
  if (!core)
    return {};
  out.leads = core->is_leader();
  out.is_settled = core->has_committed_in_term();
  out.in_term = core->current_term().value;
  out.applied = where_.at(node).newest()->applied;
  return out;
}

std::uint64_t simulated_testbed::digest_of(std::size_t server) {
  return digest(*where_.at(server).newest());
}

told simulated_testbed::ask(std::size_t server, const client_step& what,
                            span at_most) {
  auto got = std::make_shared<std::optional<told>>();
  where_.users().ask(server, to_asked(what), at_most,
                     [got](const told& answer) { *got = answer; });
  where_.run_until([&] { return got->has_value(); }, at_most * 2);
  return got->value_or(told{});
}

void simulated_testbed::crash(std::size_t node) {
  if (is_server(node))
    where_.crash(node, {});
  else
    where_.crash_agent(node, {});
}

// A server that cannot start stays down, as an expectation may want it to.
std::string simulated_testbed::start(std::size_t node) {
  if (!is_server(node))
    where_.start_agent(node);
  else if (!where_.is_lost(node))
    (void)where_.start(node);
  return {};
}

void simulated_testbed::set_paused(std::size_t node, bool on) {
  if (on)
    net().pause(node);
  else
    net().resume(node);
}

void simulated_testbed::transfer(std::size_t from,
                                 std::optional<std::size_t> to) {
  where_.at(from).transfer_leadership(to ? where_.at(*to).id() : node_id{});
}

node_clock& simulated_testbed::clock_of(std::size_t node) {
  return is_server(node) ? where_.at(node).clock : where_.agent_at(node).clock;
}

void simulated_testbed::change_disk(std::size_t node, const disk_step& how) {
  auto& disk =
      is_server(node) ? where_.at(node).disk : where_.agent_at(node).disk;
  switch (how.state) {
  case disk_state::ok:
    disk.mend();
    if (is_server(node))
      where_.at(node).pace = {};
    break;
  case disk_state::full:
    disk.set_room(0);
    break;
  case disk_state::failing_sync:
    disk.fail_syncs(true);
    break;
  case disk_state::rot:
    where_.note_damaged(node);
    (void)disk.decay(net().seed(), "/data/raft/log");
    break;
  case disk_state::slow:
    where_.at(node).pace = {how.time, how.time};
  }
}

} // namespace praetor::actors::sim
