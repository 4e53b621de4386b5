#include "tests/support/model_trace.hpp"

#include "tests/support/scratch.hpp"

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <utility>

namespace praetor::tests {
namespace {

std::size_t number_of(const node_id& id) {
  return static_cast<std::size_t>(id.front() - 'a');
}

std::uint64_t set_of(const raft::configuration& members) {
  std::uint64_t set = 0;
  for (auto& id : members.voters)
    set |= std::uint64_t{1} << number_of(id);
  return set;
}

} // namespace

void model_trace::begin(std::size_t servers, std::size_t voters,
                        const span& now) {
  servers_.resize(servers);
  voters_ = voters;
  now_ = &now;
}

void model_trace::tell(model_step kind, std::uint64_t who, term in_term,
                       std::uint64_t any) {
  steps_.push_back({kind, who, in_term.value, any});
  ++counts_[kind];
}

// -- leaders ------------------------------------------------------------------

// A sole voter leads before its vote is durable, and a crash may undo that.
void model_trace::tell_as_leader(std::size_t who, model_step kind,
                                 std::uint64_t any) {
  auto& own = servers_[who];
  if (own.durable.current < own.leads)
    own.unsaved.push_back({kind, who, own.leads.value, any});
  else
    tell(kind, who, own.leads, any);
}

void model_trace::end_lease(std::size_t who) {
  if (std::exchange(servers_[who].has_lease, false))
    tell_as_leader(who, model_step::give_up_lease);
}

void model_trace::on_step(const raft::core& of) {
  auto who = number_of(of.chosen().self);
  auto& own = servers_[who];
  longest_log_ = std::max(longest_log_, of.last_index());
  if (own.leads != term{} && own.leads != of.current_term()) {
    end_lease(who);
    own.leads = {};
  }
  if (of.is_leader() && own.leads == term{}) {
    own.leads = of.current_term();
    own.length = {of.last_index().value - 1}; // without its no-op
    own.commit = of.commit_index();
    own.has_lease = true;
    tell_as_leader(who, model_step::lead, set_of(of.members()));
  }
  if (own.leads == term{})
    return;
  for (; own.length < of.last_index(); own.length = own.length.next())
    tell_as_leader(who, model_step::append, set_of(of.members()));
  if (std::exchange(own.commit, of.commit_index()) < own.commit)
    tell_as_leader(who, model_step::commit_upto, own.commit.value);
  if (!of.is_leader()) {
    end_lease(who);
    own.leads = {};
  }
}

void model_trace::on_lease_read(const raft::core& at) {
  release_promises();
  tell(model_step::read_by_lease, number_of(at.chosen().self),
       at.current_term());
}

// -- promises -----------------------------------------------------------------

void model_trace::on_receipt(const raft::core& at, const raft::message& what) {
  if (std::holds_alternative<raft::append_entries>(what) &&
      term_of(what) == at.current_term())
    servers_[number_of(at.chosen().self)].quiet_until[at.current_term()] =
        *now_ + at.chosen().election_timeout * 1000 / (1000 + clock_drift_max);
}

void model_trace::on_send(const raft::message& what) {
  auto who = number_of(sender(what));
  auto& own = servers_[who];
  if (std::holds_alternative<raft::timeout_now>(what))
    end_lease(who);
  if (std::holds_alternative<raft::append_entries_reply>(what) &&
      own.bound_to != term_of(what) && *now_ < own.quiet_until[term_of(what)])
    tell(model_step::promise, who, own.bound_to = term_of(what));
}

void model_trace::release_promises() {
  for (std::size_t i = 0; i < servers_.size(); ++i)
    if (auto& own = servers_[i];
        own.bound_to != term{} && own.quiet_until[own.bound_to] <= *now_)
      tell(model_step::release, i, std::exchange(own.bound_to, {}));
}

// -- disks --------------------------------------------------------------------

void model_trace::tell_state(std::size_t who, const raft::hard_state& next) {
  auto& own = servers_[who];
  release_promises();
  if (next.voted_for.empty())
    tell(model_step::enter, who, next.current);
  else if (number_of(next.voted_for) == who)
    tell(model_step::stand, who, next.current);
  else
    tell(model_step::vote, who, next.current, number_of(next.voted_for));
  own.durable = next;
  std::erase_if(own.unsaved, [&](const told& one) {
    bool is_saved = one.in_term <= next.current.value;
    if (is_saved)
      tell(one.kind, one.who, {one.in_term}, one.any);
    return is_saved;
  });
}

void model_trace::tell_install(std::size_t who) {
  if (auto last = std::exchange(servers_[who].installed, {}))
    tell(model_step::install, who, last->in_term, last->index.value);
}

void model_trace::on_save(const node_id& id, const save& done) {
  auto who = number_of(id);
  if (auto& last = servers_[who].installed; last && last->index <= done.base)
    tell_install(who);
  if (done.state)
    tell_state(who, *done.state);
  if (done.last.value > 0)
    tell(model_step::store, who, done.asked_in, done.last.value);
}

void model_trace::on_install(const node_id& id, raft::log_place last) {
  tell_install(number_of(id));
  servers_[number_of(id)].installed = last;
}

void model_trace::on_crash(const node_id& id) {
  auto who = number_of(id);
  tell_install(who);
  end_lease(who);
  servers_[who].unsaved.clear();
  servers_[who].leads = {};
}

void model_trace::on_apply(const raft::entry& one) {
  if (std::exchange(applied_[one.index], one.in_term) != one.in_term)
    tell(model_step::apply, 0, one.in_term, one.index.value);
}

// -- spin ---------------------------------------------------------------------

std::string model_trace::check() const {
  scratch folder;
  std::uint64_t terms = 1;
  std::string bytes;
  for (auto& one : steps_) {
    for (auto number :
         {static_cast<std::uint64_t>(one.kind), one.who, one.in_term, one.any})
      bytes += {static_cast<char>('0' + number / 64),
                static_cast<char>('0' + number % 64)};
    terms = std::max(terms, one.in_term);
  }
  folder.write("steps", bytes);
  auto tests = std::filesystem::absolute(__FILE__).parent_path().parent_path();
  for (auto* name : {"rules.pml", "follow.pml"})
    std::filesystem::copy_file(tests / "sim/model" / name, folder.path(name));
  auto command = "cd '" + folder.path() + "' && timeout 60 spin -B" +
                 " -DSTEPS=" + std::to_string(steps_.size()) +
                 " -DSERVERS=" + std::to_string(servers_.size()) +
                 " -DVOTERS=" + std::to_string((1 << voters_) - 1) +
                 " -DTERMS=" + std::to_string(terms) +
                 " -DENTRIES=" + std::to_string(longest_log_.value + 1) +
                 " follow.pml <steps >said 2>&1";
  bool has_ended = std::system(command.c_str()) == 0;
  std::ifstream in(folder.path("said"));
  std::string said(std::istreambuf_iterator<char>(in), {});
  auto last = "followed " + std::to_string(steps_.size()) + " steps";
  return has_ended && said.find(last) != said.npos ? "" : "spin: " + said;
}

bool has_spin() {
  return std::system("command -v spin >/dev/null") == 0;
}

} // namespace praetor::tests
