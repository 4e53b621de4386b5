#include "tests/sim/mutants/node_mutants.hpp"

#include "actors/sim/faults/interceptor.hpp"
#include "protocol/base/bytes.hpp"
#include "protocol/gossip/codec.hpp"
#include "storage/disk/wal_format.hpp"

#include <map>
#include <memory>

namespace praetor::tests {
namespace {

using namespace actors::sim;
using actors::cluster_client_actor;

/// Mutant: a member refutes its death with its original incarnation instead
/// of a raised one, so the others go on believing in the death (SWIM paper,
/// section 4.2).
class stale_refutation {
public:
  std::string change(const network& net, std::size_t from, std::string bytes) {
    if (auto packet = gossip::decode_packet(bytes)) {
      auto made = gossip::new_packet();
      for (auto& one : *packet) {
        if (auto* claim = std::get_if<gossip::alive>(&one))
          lower(net, from, *claim);
        made += gossip::encode(one);
      }
      return made;
    }
    auto stream = gossip::decode_stream(bytes);
    auto* state = stream ? std::get_if<gossip::push_pull>(&*stream) : nullptr;
    if (!state)
      return bytes;
    for (auto& one : state->members)
      lower(net, from, one.what);
    return gossip::encode_stream(*state);
  }

private:
  // Only of claims that the member makes about itself.
  void lower(const network& net, std::size_t from, gossip::alive& claim) {
    auto life = std::pair(from, net.at(from).life);
    if (net.find(claim.at.host + ":8300") == from)
      claim.incarnation = first_.emplace(life, claim.incarnation).first->second;
  }

  /// The first incarnation of each life of each member.
  std::map<std::pair<std::size_t, std::uint64_t>, std::uint64_t> first_;
};

/// The commands of one agent to the catalogue, of which a mutant loses some.
class lossy_registrar {
public:
  explicit lossy_registrar(bool loses_repeats)
      : loses_repeats_(loses_repeats) {}

  /// Whether this command never gets to the leader.
  bool loses(const std::string& bytes) {
    auto command = model::decode_logged(bytes);
    if (!command)
      return false;
    if (auto* gone = std::get_if<model::catalog_deregister>(&command->what))
      return !loses_repeats_ &&
             !registered_.contains(gone->service_id + "/" + gone->check_id);
    auto* given = std::get_if<model::catalog_register>(&command->what);
    if (!given)
      return false;
    // A service is registered with its checks; else it is one check, or the
    // node.
    auto what = given->service ? given->service->id + "/" : std::string("/");
    for (auto& one : given->checks)
      given->service ? (void)registered_["/" + one.id] : (void)(what += one.id);
    auto before = std::exchange(registered_[what], bytes);
    return loses_repeats_ && before == bytes;
  }

private:
  bool loses_repeats_; // else: deregistrations of what was never its own
  std::map<std::string, std::string> registered_; // by service/check
};

cluster_client_actor stand_between(caf::actor_system& system,
                                   const cluster_client_actor& real,
                                   bool loses_repeats) {
  auto filter = std::make_shared<lossy_registrar>(loses_repeats);
  auto to = caf::actor_cast<caf::strong_actor_ptr>(real);
  return make_door<cluster_client_actor>(
      system, [filter, to](caf::mailbox_element_ptr what) {
        auto& content = what->content();
        bool is_lost =
            content.match_elements<actors::at::propose, actors::proposal>() &&
            filter->loses(*content.get_as<actors::proposal>(1).data);
        if (is_lost)
          what->sender->enqueue(nullptr, what->mid.response_id(),
                                caf::make_message(model::outcome()), nullptr);
        else
          to->enqueue(std::move(what), nullptr);
      });
}

// The end of the log's valid part in this segment, or where a batch is
// damaged.
std::size_t valid_bytes(std::string_view bytes, log_index first) {
  storage::batch_place place{first, storage::segment_header_size};
  while (place.offset < bytes.size() &&
         !storage::is_unused(bytes, place.offset)) {
    auto header = storage::read_batch_header(bytes, place);
    auto body = place.offset + storage::batch_header_size;
    if (!header ||
        crc32c(bytes.substr(body, header->body_size)) != header->body_crc)
      return place.offset;
    place.offset = body + header->body_size;
  }
  return bytes.size();
}

/// Mutant: recovery cuts the log at any damage, as if it were a torn write,
/// and so forgets entries that the server has acknowledged.
void cut_all_damage(storage::simulated_disk& disk) {
  bool is_cut = false;
  for (auto& path : disk.paths()) {
    auto first = storage::parse_segment_name(path.substr(path.rfind('/') + 1));
    if (!first)
      continue;
    if (is_cut) {
      (void)disk.remove(path);
      continue;
    }
    auto bytes = disk.contents(path);
    auto valid = valid_bytes(bytes, *first);
    is_cut = valid < bytes.size();
    if (is_cut)
      disk.plant(path, bytes.substr(0, valid));
  }
}

/// Mutant: an agent forgets in a crash what its API was told.
void forget_registrations(storage::simulated_disk& disk) {
  for (auto& path : disk.paths())
    if (path.starts_with("/data/services/") ||
        path.starts_with("/data/checks/"))
      (void)disk.remove(path);
}

/// Mutant: a snapshot lacks the changes of its own index.
model::read_answer skip_at_snapshot(const raft::core& core,
                                    const storage::state& state,
                                    const model::read_query& query) {
  auto answer = storage::evaluate(state, query);
  auto told = *std::get<model::change_answer_ptr>(answer.records);
  std::erase_if(told.changes, [&](auto& one) {
    return one.index == core.newest_snapshot().last.index.value;
  });
  answer.records = std::make_shared<const model::change_answer>(told);
  return answer;
}

/// Mutant: after a failover, a follower goes on with its last index instead of
/// after it.
model::read_answer repeat_after_failover(const raft::core& core,
                                         const storage::state& state,
                                         model::read_query query) {
  auto filter = filter_of(query);
  auto since = filter.since.value_or(0);
  auto then = core.entries().term_at(log_index{since});
  if (since > state.journal.begins_after() && then &&
      *then < core.current_term())
    filter.since = since - 1;
  query.changes.set(filter);
  return storage::evaluate(state, query);
}

/// Mutant: a leader tells what is in its log before a majority has saved it.
model::read_answer tell_before_durable(const raft::core& core,
                                       storage::state state,
                                       const model::read_query& query) {
  auto& log = core.entries();
  for (log_index at{state.applied + 1};
       core.is_leader() && at > log.base_index() && at <= core.last_index();
       at = at.next()) {
    model::change_set changes;
    if (log.at(at).kind == raft::entry_kind::command)
      if (auto one = model::decode_logged(log.at(at).bytes()))
        storage::apply(state, at.value, one->what, changes, one->when);
  }
  return storage::evaluate(state, query);
}

} // namespace

std::vector<node_mutant> node_mutants() {
  auto registrar = [](bool loses_repeats) {
    injected_faults made;
    made.cluster_client = [=](caf::actor_system& system,
                              const cluster_client_actor& real) {
      return stand_between(system, real, loses_repeats);
    };
    return made;
  };
  injected_faults refutation, recovery, store;
  refutation.gossip = [made = std::make_shared<stale_refutation>()](
                          const network& net, std::size_t from,
                          std::string bytes) {
    return made->change(net, from, std::move(bytes));
  };
  recovery.disk = cut_all_damage;
  store.disk = forget_registrations;
  return {
      {"log_cuts_all_damage", recovery, nullptr},
      {"refutes_as_before", refutation, "members"},
      // An agent does not repair what somebody took from the catalogue.
      {"tells_once", registrar(true), "members"},
      // An agent leaves in the catalogue what was never its own.
      {"suffers_strangers", registrar(false), "members"},
      {"keeps_nothing", store, "members"},
      {"skips_at_snapshot", {.changes = skip_at_snapshot}, nullptr},
      {"repeats_after_failover", {.changes = repeat_after_failover}, nullptr},
      {"tells_before_durable", {.changes = tell_before_durable}, nullptr},
  };
}

} // namespace praetor::tests
