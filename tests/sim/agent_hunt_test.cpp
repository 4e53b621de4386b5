// Hunts for seeds under which the core of an agent breaks a promise. First a
// storm: programs register, change and remove services and checks, others
// change the catalogue, tokens change or lose their rights, answers are lost,
// the disk fails, and the agent crashes. Then all is well again:
//
// - The catalogue follows the agent within a few comparisons.
// - After that the agent sends nothing more.
//
// At all times, each record is registered on behalf of its own token, and what
// a program was promised is there after a crash.

#include "protocol/agent/core.hpp"
#include "storage/state/catalog/agent_catalog.hpp"
#include "tests/support/seed.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <deque>

namespace agent_hunt_test {

using namespace praetor;
using namespace std::chrono_literals;

constexpr const char* other_node = "other"; // aliases name it

/// Comparisons after the storm until the catalogue must be right: one finds all
/// differences, and the next one those that its repairs left.
constexpr int rounds_max = 2;
/// Comparisons that must find nothing after that.
constexpr int idle_rounds = 3;

class agent_trial {
public:
  explicit agent_trial(std::uint64_t seed) : chance_(seed * 6151) {
    node_.name = "n";
    node_.address = "10.0.0.1";
    settings_.node = node_;
    settings_.has_access_control = chance_.below(2) == 0;
    settings_.keeps_files = true;
    settings_.update_interval = chance_.below(2) * 5min;
    is_server_ = chance_.below(2) == 0;
    trouble_ = chance_.below(40);
    set_other(model::check_status::passing);
    start();
  }

  std::string run() {
    for (int i = 0; i < 150 && fault_.empty(); ++i)
      step();
    if (fault_.empty())
      settle();
    return fault_;
  }

private:
  struct letter {
    agent::proposal what;
    int life = 0;
  };
  struct appointment {
    instant at;
    std::uint64_t ticket = 0;
  };
  /// What a program was told of its service.
  struct promise {
    bool exists = false;
    int port = 0;
  };
  struct request {
    std::string service;
    promise wish;
  };

  bool is_bad_luck() { return chance_.below(100) < trouble_; }
  template <std::size_t N>
  std::string one_of(const char* const (&all)[N]) {
    return all[chance_.below(N)];
  }
  std::string a_service() { return one_of({"web", "api", "db"}); }
  std::string a_check() { return one_of({"a", "b", "c", "d", "e"}); }
  std::string a_token() { return one_of({"", "", "red", "blue"}); }
  std::string a_status() {
    return one_of({model::check_status::passing, model::check_status::warning,
                   model::check_status::critical});
  }
  int a_port() { return static_cast<int>(1 + chance_.below(3)); }
  void break_promise(const std::string& why) {
    if (fault_.empty())
      fault_ = why;
  }

  // -- the agent -------------------------------------------------------------

  void start() {
    ++life_;
    core_ = agent::core(settings_, chance_.next());
    core_.set_tokens(tokens_);
    pauses_.clear();
    looks_.clear();
    requests_.clear();
    is_compared_ = false;
    if (!core_.set_definitions(configured_, {}).empty())
      break_promise("the configuration is refused");
    model::kept_local kept;
    kept.unsynced_tags = unsynced_tags_;
    for (auto& [id, one] : kept_services_)
      kept.services.push_back(one);
    for (auto& [id, one] : kept_checks_)
      kept.checks.push_back(one);
    auto fine = [](auto&) { return std::string(); };
    core_.restore(kept, {fine, fine}, 0);
    check_promises();
    core_.on_comparison_due();
    core_.on_leader(has_leader_);
    carry_out();
  }

  void crash() {
    for (auto n = chance_.below(disk_.size() + 1); n > 0; --n)
      write_next(false);
    disk_.clear();
    start();
  }

  bool is_configured(const std::string& id) const {
    return std::any_of(configured_.begin(), configured_.end(),
                       [&](auto& one) { return one.service.name == id; });
  }

  void check_promises() {
    std::erase_if(promises_, [&](auto& x) { return is_configured(x.first); });
    for (auto& [id, given] : promises_) {
      auto found = core_.local().services.find(id);
      bool exists = found != core_.local().services.end();
      if (exists != given.exists ||
          (exists && found->second.definition.service.port != given.port))
        break_promise("after a crash, service " + id +
                      " is not as a program was told");
    }
  }

  void carry_out() {
    for (auto out = core_.take_output(); !out.empty();
         out = core_.take_output()) {
      for (auto& one : out.looks)
        if (is_server_)
          core_.on_seen(one.ticket, look());
        else
          looks_.push_back(one.ticket);
      for (auto& one : out.pauses)
        pauses_.push_back({now_ + one.time, one.ticket});
      for (auto& one : out.files)
        disk_.push_back(std::move(one));
      for (auto& one : out.proposals) {
        check_token(one);
        ++sent_;
        wire_.push_back({std::move(one), life_});
      }
      for (auto& one : out.answers)
        on_answer(one);
      is_compared_ |= out.compares;
      if (out.next_comparison)
        next_comparison_ = now_ + *out.next_comparison;
    }
    core_.check_invariants();
  }

  void on_answer(const agent::settled& one) {
    auto asked = requests_.extract(one.whose);
    if (asked.empty())
      return break_promise("an answer that nobody waits for");
    auto& [service, wish] = asked.mapped();
    auto latest = latest_.find(service);
    if (one.fault.empty() && latest != latest_.end() &&
        latest->second == one.whose)
      promises_[service] = wish;
  }

  const std::string& or_user(const std::string& token) const {
    return token.empty() ? tokens_.user : token;
  }

  void check_token(const agent::proposal& sent) {
    auto* command = std::get_if<model::catalog_register>(&sent.command);
    if (!command)
      return;
    auto expect = [&](const std::string& what, const std::string& token) {
      if (sent.token != token)
        break_promise(what + " is registered by token \"" + sent.token +
                      "\", not \"" + token + "\"");
    };
    auto& local = core_.local();
    if (!command->service && command->checks.empty())
      return expect("the node", tokens_.own);
    if (command->service) {
      auto& id = command->service->id;
      expect("service " + id, or_user(local.services.at(id).definition.token));
    }
    for (auto& check : command->checks) {
      auto token = local.checks.at(check.id).definition.open().token;
      if (token.empty() && !check.service_id.empty())
        token = local.services.at(check.service_id).definition.token;
      expect("check " + check.id, or_user(token));
    }
  }

  // -- programs --------------------------------------------------------------

  agent::waiter ask(const std::string& service, promise wish) {
    // Until the answer, either may be.
    promises_.erase(service);
    if (!service.empty())
      latest_[service] = next_waiter_;
    requests_[next_waiter_] = {service, wish};
    return next_waiter_++;
  }

  model::check_definition make_check() {
    model::check_definition made;
    made.id = made.name = a_check();
    made.token = a_token();
    auto kind = chance_.below(6);
    if (kind == 0)
      made.alias_service = a_service();
    else if (kind == 1)
      made.alias_node = other_node;
    else
      made.ttl = 10s;
    return made;
  }

  model::service_definition make_service() {
    model::service_definition made;
    made.service.name = a_service();
    made.service.port = a_port();
    made.service.enable_tag_override = chance_.below(4) == 0;
    made.token = a_token();
    for (auto n = chance_.below(3); n > 0; --n) {
      auto check = make_check();
      if (std::none_of(made.checks.begin(), made.checks.end(),
                       [&](auto& x) { return x.id == check.id; }))
        made.checks.push_back(check);
    }
    return made;
  }

  void register_service() {
    auto made = make_service();
    auto whose = ask(made.service.name, {true, made.service.port});
    if (!core_.add_service(made, chance_.below(2) == 0, whose))
      break_promise("a service is refused");
  }

  void register_check() {
    auto made = make_check();
    if (chance_.below(2) == 0)
      made.service_id = a_service();
    auto whose = ask("", {});
    if (!core_.add_check(made, "", whose))
      requests_.erase(whose); // there is no such service
  }

  void remove_service() {
    auto id = a_service();
    if (core_.local().services.contains(id))
      core_.remove_service(id, ask(id, {}));
  }

  void remove_check() {
    auto id = a_check();
    if (core_.local().checks.contains(id))
      core_.remove_check(id, ask("", {}));
  }

  void update_check() {
    auto found = core_.local().checks.find(a_check());
    if (found == core_.local().checks.end() ||
        found->second.definition.kind() != "ttl")
      return;
    auto id = found->first;
    std::string output = one_of({"", "fine", "full"});
    core_.on_status(id, a_status(), output, ask("", {}));
  }

  void reload() {
    configured_.clear();
    if (chance_.below(2) == 0)
      configured_.push_back(make_service());
    // A service that was defined here before goes, or is the programs' again.
    promises_.clear();
    latest_.clear();
    if (!core_.set_definitions(configured_, {}).empty())
      break_promise("the configuration is refused");
    core_.compare();
  }

  void change_token() {
    tokens_.user = one_of({"user", "green"});
    core_.set_tokens(tokens_);
    core_.compare();
  }

  // -- the disk --------------------------------------------------------------

  void write_next(bool may_fail) {
    if (disk_.empty())
      return;
    auto change = std::move(disk_.front());
    disk_.pop_front();
    bool fails = may_fail && is_bad_luck();
    if (!fails)
      std::visit([this](auto& what) { write(what); }, change.what);
    core_.on_saved(change.whose, fails ? "the disk is full" : "");
  }
  void write(model::service_definition& what) {
    kept_services_.insert_or_assign(what.service.id, what);
  }
  void write(model::kept_check& what) {
    kept_checks_.insert_or_assign(what.definition.id, what);
  }
  void write(model::kept_expiries&) {}
  void write(agent::tag_mark& mark) {
    std::erase(unsynced_tags_, mark.id);
    if (mark.is_unsynced)
      unsynced_tags_.push_back(mark.id);
  }
  void write(agent::no_service& what) { kept_services_.erase(what.id); }
  void write(agent::no_check& what) { kept_checks_.erase(what.id); }

  // -- the catalogue ---------------------------------------------------------

  template <class Command>
  bool apply(const Command& command) {
    auto before = catalog_;
    model::change_set changes;
    std::vector<model::session> ended;
    auto done = catalog_.apply(++index_, command, changes, ended);
    if (!done)
      catalog_ = before;
    return done.has_value();
  }

  void set_other(const std::string& status) {
    model::catalog_register command;
    command.node.name = other_node;
    command.node.address = "10.0.0.2";
    auto& check = command.checks.emplace_back();
    check.node = other_node;
    check.id = check.name = "disk";
    check.status = other_status_ = status;
    apply(command);
  }

  result<agent::sight> look() {
    agent::seen_node found;
    for (auto& one : catalog_.checks_of_node(other_node))
      found.checks.push_back(*one);
    return agent::sight{found, index_};
  }

  /// Somebody else changes what is the agent's.
  void meddle() {
    if (chance_.below(3) == 0) {
      model::catalog_deregister gone{node_.name, {}, {}};
      (chance_.below(2) == 0 ? gone.service_id : gone.check_id) =
          chance_.below(2) == 0 ? a_service() : a_check();
      if (chance_.below(5) == 0)
        gone.service_id = gone.check_id = ""; // the whole node
      apply(gone);
      return;
    }
    model::catalog_register command;
    command.node = node_;
    if (chance_.below(4) == 0)
      command.node.address = "10.9.9.9";
    command.service.emplace();
    command.service->node = node_.name;
    command.service->id = one_of({"web", "api", "db", "stray"});
    command.service->name = command.service->id;
    command.service->tags = {one_of({"x", "y"})};
    apply(command);
  }

  /// Something happens to a command that is under way.
  void deliver(std::size_t which, bool may_fail) {
    if (wire_.empty())
      return;
    auto [what, life] = std::move(wire_[which]);
    wire_.erase(wire_.begin() + static_cast<std::ptrdiff_t>(which));
    bool is_lost = may_fail && is_bad_luck();
    bool is_refused =
        settings_.has_access_control && forbidden_.contains(what.token);
    using enum agent::sync_outcome;
    auto outcome = is_lost ? unknown : rejected;
    if (is_lost && is_bad_luck())
      wire_.push_back({what, 0}); // it arrives after the agent has given up
    if (!is_lost && !is_refused) {
      bool done =
          std::visit([this](auto& one) { return apply(one); }, what.command);
      outcome = done ? applied : failed;
      if (!done && !may_fail)
        break_promise("the catalogue refuses " + what.text);
    }
    if (life == life_)
      core_.on_outcome(what.number, outcome);
  }

  void answer_comparison() {
    if (std::exchange(is_compared_, false))
      core_.on_catalog(storage::repairs_of(core_.local(), node_, catalog_),
                       now_);
  }

  void answer_look(bool may_fail) {
    if (looks_.empty())
      return;
    auto ticket = looks_.front();
    looks_.pop_front();
    core_.on_seen(ticket, may_fail && is_bad_luck()
                              ? fail(errc::unavailable, "no servers")
                              : look());
  }

  // -- time ------------------------------------------------------------------

  void pass(span time) {
    now_ += time;
    if (next_comparison_ && *next_comparison_ <= now_) {
      next_comparison_.reset();
      core_.on_comparison_due();
    }
    for (auto& one : std::exchange(pauses_, {}))
      if (one.at > now_)
        pauses_.push_back(one);
      else
        core_.on_pause_end(one.ticket);
  }

  void act_as_program() {
    switch (chance_.below(8)) {
    case 0:
    case 1:
      return register_service();
    case 2:
      return register_check();
    case 3:
      return remove_service();
    case 4:
      return remove_check();
    default:
      return update_check();
    }
  }

  void act_as_fate() {
    switch (chance_.below(9)) {
    case 0:
      return crash();
    case 1:
      return reload();
    case 2:
      return change_token();
    case 3:
      has_leader_ = !has_leader_;
      return core_.on_leader(has_leader_);
    case 4:
      if (auto token = or_user(a_token()); !forbidden_.insert(token).second)
        forbidden_.erase(token);
      return;
    case 5:
      return set_other(a_status());
    case 6:
      return pass(chance_.below(100) * 1s);
    default:
      return meddle();
    }
  }

  void step() {
    switch (chance_.below(8)) {
    case 0:
    case 1:
      act_as_program();
      break;
    case 2:
      act_as_fate();
      break;
    case 3:
      answer_comparison();
      break;
    case 4:
      answer_look(true);
      break;
    case 5:
      write_next(true);
      break;
    default:
      if (!wire_.empty())
        deliver(chance_.below(wire_.size()), true);
    }
    carry_out();
  }

  // -- the end ---------------------------------------------------------------

  /// Everything under way arrives, in order.
  void arrive(bool is_first) {
    carry_out();
    while (is_compared_ || !wire_.empty() || !disk_.empty() ||
           !looks_.empty()) {
      answer_comparison();
      deliver(0, is_first);
      write_next(false);
      answer_look(false);
      carry_out();
    }
  }

  void settle() {
    forbidden_.clear();
    trouble_ = 0;
    has_leader_ = true;
    core_.on_leader(true);
    arrive(true);
    auto rounds = rounds_max + settings_.update_interval / agent::sync_interval;
    for (auto i = 0; i < rounds; ++i) {
      pass(agent::sync_interval);
      arrive(i == 0);
    }
    auto left = storage::repairs_of(core_.local(), node_, catalog_);
    left.failing_node_checks.clear(); // these are no differences
    if (left != agent::repairs{})
      break_promise("the catalogue does not follow the agent");
    if (core_.has_failed_changes())
      break_promise("a change stays marked for ever");
    if (!requests_.empty())
      break_promise("a program waits for ever");
    sent_ = 0;
    for (auto i = 0; i < idle_rounds; ++i) {
      pass(agent::sync_interval);
      arrive(false);
    }
    if (sent_ > 0)
      break_promise("an agent in step with the catalogue sends commands");
    check_aliases();
  }

  void check_aliases() {
    for (auto& [id, one] : core_.local().checks)
      if (one.definition.open().alias_node == other_node &&
          one.record.status != other_status_)
        break_promise("alias " + id + " is " + one.record.status + ", not " +
                      other_status_);
  }

  prng chance_;
  std::uint64_t trouble_ = 0; // percent of what can fail
  std::string fault_;
  instant now_{1h};

  model::node node_;
  agent::settings settings_;
  agent::tokens tokens_{"user", "own"};
  bool is_server_ = false;
  agent::core core_;
  int life_ = 0;
  std::vector<model::service_definition> configured_;

  std::map<agent::waiter, request> requests_;
  agent::waiter next_waiter_ = 1;
  std::map<std::string, agent::waiter> latest_; // by service
  std::map<std::string, promise> promises_;

  std::deque<agent::file_change> disk_; // not written yet
  std::map<std::string, model::service_definition> kept_services_;
  std::map<std::string, model::kept_check> kept_checks_;
  std::vector<std::string> unsynced_tags_;

  storage::catalog_table catalog_;
  modify_index index_ = 0;
  std::string other_status_;
  std::set<std::string> forbidden_; // tokens
  bool has_leader_ = true;
  std::vector<letter> wire_;
  std::deque<std::uint64_t> looks_;
  std::vector<appointment> pauses_;
  bool is_compared_ = false;
  std::optional<instant> next_comparison_;
  std::uint64_t sent_ = 0;
};

/// Takes a few seconds on one slow core.
constexpr std::uint64_t seeds_by_default = 2000;

TEST_CASE("no storm parts an agent and its catalogue for long") {
  auto first = tests::seed();
  auto seeds = tests::sweep_size(seeds_by_default);
  for (auto seed = first; seed < first + seeds; ++seed) {
    CAPTURE(seed);
    REQUIRE(agent_trial(seed).run() == "");
  }
}

} // namespace agent_hunt_test
