#include "actors/sim/node.hpp"

#include "actors/raft/peers_file.hpp"
#include "actors/serving/blocking_queries.hpp"
#include "actors/sim/borrowed_disk.hpp"
#include "actors/sim/faults/interceptor.hpp"
#include "storage/disk/hard_state.hpp"
#include "storage/disk/wal_format.hpp"

#include <caf/exit_reason.hpp>
#include <caf/send.hpp>

namespace praetor::actors::sim {
namespace {

// Only the last batches of a log can be lost unnoticed.
constexpr std::size_t batches_known_min = 4096;

template <class Handle>
caf::strong_actor_ptr strong(const Handle& one) {
  return caf::actor_cast<caf::strong_actor_ptr>(one);
}

} // namespace

node::node(network& net, timeline& time, trace& kept, witness& looks_on,
           node_options chosen)
    : clock(time, chosen.clock_reads, chosen.drift_ppm), net_(net), time_(time),
      trace_(kept), looks_on_(looks_on), chosen_(std::move(chosen)),
      chance_(chosen_.seed) {}

node::~node() = default;

// -- lives -------------------------------------------------------------------

status node::start(const server_list& others) {
  PRAETOR_ASSERT(!is_up());
  if (chosen_.injected.disk)
    chosen_.injected.disk(disk);
  recovery_means means;
  means.log = std::make_unique<borrowed_disk>(disk);
  means.snapshots = std::make_unique<borrowed_disk>(disk);
  means.seed = chance_.next();
  means.peers = std::exchange(peers_file_, std::nullopt);
  means.log_segment_bytes = chosen_.segment_bytes;
  means.adjust = [this](raft::settings& x) {
    if (chosen_.small_batches)
      x.append_entries_max = 1;
    // Simulated commands are tiny, and followers must also be served from disk.
    if (!chosen_.config.dev_mode)
      x.resident_bytes_max = chosen_.segment_bytes / 4;
  };
  auto found = recover(chosen_.config, chosen_.id, std::move(means));
  lost_ = found ? lost_of(*found->core) : loss::none;
  if (!found)
    return found.failure();
  if (lost_ != loss::none)
    return fail(errc::corrupt,
                "log entries were lost: the log ends at index " +
                    std::to_string(found->core->last_index().value) +
                    " but was synced up to index " +
                    std::to_string(saved_.index.value));
  auto kept = chosen_.members ? read_kept(disk, chosen_.config.data_dir)
                              : result<model::kept_local>(model::kept_local());
  if (!kept)
    return kept.failure();
  auto has_history = found->has_history;
  carrier_ = net_.start(chosen_.number);
  core_ = found->core.get();
  looks_on_.on_start(chosen_.number, found->state->applied);
  server_parts parts;
  parts.system = &net_.system();
  parts.time = &clock;
  parts.recovered = *std::move(found);
  parts.carrier = carrier_.get();
  parts.own_address = net_.at(chosen_.number).address;
  parts.writers_have_threads = false;
  parts.own_name = name();
  parts.remembered = chosen_.remembered;
  parts.time_of_day = parts.wall = [this] { return wall_time(); };
  if (auto quota = chosen_.config.limits.storage_quota_bytes; quota > 0)
    parts.storage_quota = quota;
  parts.interpose = [this](server& made) { interpose(made); };
  handles_ = spawn_server(std::move(parts));
  adopt(strong(handles_.raft));
  adopt(strong(handles_.sessions));
  adopt(strong(handles_.cluster));
  adopt(strong(handles_.link_tester));
  adopt(strong(handles_.generation_source));
  spawn_client_api();
  if (chosen_.members) {
    spawn_member(*std::move(kept), has_history);
    return {}; // the member finds the others
  }
  caf::anon_send(handles_.raft, at::update::value, others);
  caf::anon_send(handles_.cluster, at::update::value, others);
  return {};
}

void node::interpose(server& made) {
  for (auto& one : made.shards)
    adopt(strong(one));
  adopt(strong(made.keeper));
  adopt(strong(made.writer));
  adopt(strong(made.snapshots));
  auto& system = net_.system();
  made.keeper = make_door<state_applier_actor>(
      system, [this, to = strong(made.keeper)](caf::mailbox_element_ptr what) {
        on_keeper_input(what->content());
        unapplied_.push_back({to, std::move(what)});
        resume_applier();
      });
  made.writer = make_door<log_writer_actor>(
      system, [this, to = strong(made.writer)](caf::mailbox_element_ptr what) {
        save_later(false, to, std::move(what));
      });
  made.snapshots = make_door<snapshot_writer_actor>(
      system,
      [this, to = strong(made.snapshots)](caf::mailbox_element_ptr what) {
        save_later(true, to, std::move(what));
      });
}

void node::spawn_client_api() {
  auto& system = net_.system();
  answers_ = std::make_unique<response_cache>(handles_.readers);
  watches_ = io::spawn_on(system, nullptr, blocking_queries, answers_.get(),
                          static_cast<actors::clock*>(&clock), chance_.next());
  caf::anon_send(watches_, at::subscribe::value, handles_.keeper);
  auto parts = std::make_shared<client_api_parts>();
  parts->cluster = handles_.cluster;
  parts->watches = watches_;
  parts->readers = handles_.readers;
  parts->time = &clock;
  if (chosen_.injected.changes)
    parts->evaluate = [this](auto& state, auto& query) {
      return query.kind == model::query_kind::changes && core()
                 ? chosen_.injected.changes(*core(), state, query)
                 : storage::evaluate(state, query);
    };
  api_ = io::spawn_on(system, nullptr, client_api, std::move(parts));
  adopt(strong(watches_));
  adopt(strong(api_));
}

void node::spawn_member(model::kept_local kept, bool has_history) {
  adopt(strong(handles_.coordinates));
  member_parts parts;
  parts.number = chosen_.number;
  parts.id = chosen_.id;
  parts.config = chosen_.config;
  parts.rules = chosen_.members;
  parts.net = &net_;
  parts.time = &clock;
  parts.disk = &disk;
  parts.kept = std::move(kept);
  parts.core = handles_;
  parts.carrier = carrier_.get();
  parts.has_history = has_history;
  parts.wall = [this] { return wall_time(); };
  parts.seed = chance_.next();
  member_ = std::make_unique<member>(std::move(parts));
}

void node::crash(storage::simulated_disk::crash_options how) {
  PRAETOR_ASSERT(is_up());
  net_.stop(chosen_.number);
  core_ = nullptr;
  for (auto& one : ours_)
    caf::anon_send_exit(one, caf::exit_reason::kill);
  ours_.clear();
  if (member_)
    member_->end();
  for (auto& some : saves_)
    some.clear();
  unapplied_.clear();
  applier_free_ = {};
  clock.clear();
  handles_ = {};
  api_ = client_api_actor{};
  disk.crash(how);
  for (auto& free : disk_free_)
    free = {};
}

void node::lose_disk(node_id next) {
  PRAETOR_ASSERT(!is_up());
  disk.mend(); // a pending fault would keep a file
  for (auto& path : disk.paths())
    (void)disk.remove(path);
  storage::simulated_disk::crash_options how;
  how.keep_names = true; // the removed ones stay removed
  disk.crash(how);
  chosen_.id = std::move(next);
  saved_ = {};
  batches_.clear();
}

void node::write_peers_file(const std::vector<node_id>& voters) {
  PRAETOR_ASSERT(!is_up());
  peers_file_ = format_peers(voters);
}

bool node::begin_torn_save(std::size_t calls) {
  if (saves_[0].empty())
    return false;
  disk.fail_call(calls, true);
  run_save(false);
  return true;
}

// -- what it has saved -------------------------------------------------------

void node::note_saved() {
  auto* its = core();
  if (!its)
    return;
  saved_.index = its->saved_index();
  saved_.in_term = its->entries().term_at(saved_.index).value_or(term{});
}

void node::note_batch(const caf::type_erased_tuple& request) {
  if (!request.match_elements<at::save, save_request>())
    return;
  auto& what = request.get_as<save_request>(1);
  if (what.begin_after)
    batches_.clear();
  if (what.entries.empty())
    return;
  auto first = what.entries.front().index;
  while (!batches_.empty() && batches_.back() >= first)
    batches_.pop_back();
  batches_.push_back(first);
  if (batches_.size() > 2 * batches_known_min)
    batches_.erase(batches_.begin(), batches_.end() - batches_known_min);
}

node::loss node::lost_of(const raft::core& found) const {
  auto last = found.last_index();
  auto there = found.entries().term_at(saved_.index);
  auto is_before = saved_.index < found.entries().base_index();
  if (last >= saved_.index && (is_before || there == saved_.in_term))
    return loss::none;
  auto after = std::upper_bound(batches_.begin(), batches_.end(), saved_.index);
  if (after != batches_.begin() && last.next() >= *std::prev(after))
    return loss::tail;
  return last_fell_on_all_after(last) ? loss::tail : loss::more;
}

// Whether the last stray write hit all lost batches, or was itself the last
// one.
bool node::last_fell_on_all_after(log_index last) const {
  auto& stray = disk.last_stray();
  if (!stray || batches_.empty())
    return false;
  auto& [path, from] = stray->at;
  auto first = storage::parse_segment_name(path.substr(path.rfind('/') + 1));
  if (!first)
    return false;
  std::string_view bytes = stray->before;
  storage::batch_place place{*first, storage::segment_header_size};
  auto next = *first;
  while (auto header = storage::read_batch_header(bytes, place)) {
    auto end = place.offset + storage::batch_header_size + header->body_size;
    auto is_hit = place.offset < from + stray->size && from < end;
    next = {header->first.value + header->count};
    if (next > last.next() && !is_hit)
      return false;
    place.offset = end;
  }
  return next >= batches_.back();
}

// -- requests ----------------------------------------------------------------

void node::bootstrap(std::vector<node_id> voters) {
  caf::anon_send(handles_.raft, at::bootstrap::value, std::move(voters));
}

void node::transfer_leadership(const node_id& to) {
  if (is_up())
    caf::anon_send(handles_.raft, at::transfer::value, to);
}

void node::ask(asked_ptr what) {
  if (is_up())
    caf::anon_send(api_, at::call::value, std::move(what));
}

// -- facts -------------------------------------------------------------------

const std::string& node::name() const {
  auto& given = chosen_.config.node_name;
  return given.empty() ? chosen_.id : given;
}

wall_ns node::wall_time() const {
  return chosen_.day_one + (clock.now().time_since_epoch() + wall_step).count();
}

// Recovery repairs files, so it runs on a copy.
raft::hard_state node::durable_hard_state() const {
  const auto directory = chosen_.config.data_dir + "/raft";
  storage::simulated_disk copy;
  std::ignore = copy.create_directory(directory);
  for (const auto& path : disk.paths())
    if (path.starts_with(directory + "/hard_state"))
      copy.plant(path, disk.durable_contents(path));
  auto recovered = storage::hard_state_files::open(copy, directory);
  return recovered ? recovered->state : raft::hard_state{};
}

bool node::has_given_up() const {
  return is_up() && caf::actor_cast<caf::abstract_actor*>(handles_.raft)
                        ->getf(caf::abstract_actor::is_terminated_flag);
}

const raft::core* node::core() const {
  return core_ && !has_given_up() ? core_ : nullptr;
}

state_ptr node::newest() const {
  return is_up() ? handles_.readers->state.newest().shared() : nullptr;
}

std::uint64_t node::state_version() const {
  return handles_.readers->state.version();
}

// -- the interceptors --------------------------------------------------------

void node::on_keeper_input(const caf::type_erased_tuple& what) {
  if (what.match_elements<at::apply, committed>())
    looks_on_.on_commit(chosen_.number, what.get_as<committed>(1),
                        core_->current_term());
  else if (what.match_elements<at::adopt, state_ptr>())
    looks_on_.on_adopt(chosen_.number, what.get_as<state_ptr>(1));
}

void node::stall_applier(span duration) {
  if (!is_up() || (duration == span{} && applier_free_ <= time_.now()))
    return;
  applier_free_ = time_.now() + duration;
  net_.at_server(chosen_.number, applier_free_, [this] { resume_applier(); });
}

void node::resume_applier() {
  for (; time_.now() >= applier_free_ && !unapplied_.empty();
       unapplied_.pop_front())
    unapplied_.front().target->enqueue(std::move(unapplied_.front().what),
                                       nullptr);
}

void node::save_later(bool is_snapshot, caf::strong_actor_ptr target,
                      caf::mailbox_element_ptr what) {
  if (!is_up())
    return;
  ++trace_.counts.saves;
  auto width = static_cast<std::uint64_t>((pace.most - pace.least).count());
  auto takes =
      pace.least + span{static_cast<std::int64_t>(chance_.below(width + 1))};
  auto& free = disk_free_[is_snapshot];
  free = std::max(free, time_.now()) + takes;
  saves_[is_snapshot].push_back({std::move(target), std::move(what)});
  net_.at_server(chosen_.number, free,
                 [this, is_snapshot] { run_save(is_snapshot); });
}

void node::run_save(bool is_snapshot) {
  auto& some = saves_[is_snapshot];
  if (some.empty())
    return;
  auto next = std::move(some.front());
  some.pop_front();
  trace_.note(time_.now(), 'w', chosen_.number);
  if (!is_snapshot)
    note_batch(next.what->content());
  next.target->enqueue(std::move(next.what), nullptr);
}

} // namespace praetor::actors::sim
