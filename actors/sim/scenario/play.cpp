#include "actors/sim/scenario/play.hpp"

#include "actors/sim/scenario/simulated_testbed.hpp"
#include "http/client/settings.hpp"

namespace praetor::actors::sim {
namespace {

using namespace std::chrono_literals;

// A client's step waits for its answer so long, which is longer than servers
// let clients wait for a leader.
constexpr span step_patience = 8s;

// "expect within 5s get a = 1" as "get a = 1?"
std::string question_of(std::string_view text) {
  auto skip_word = [&] {
    text.remove_prefix(std::min(text.find(' '), text.size()));
    text.remove_prefix(std::min(text.find_first_not_of(' '), text.size()));
  };
  skip_word();
  if (text.starts_with("within ")) {
    skip_word();
    skip_word();
  }
  return std::string(text) + "?";
}

} // namespace

std::string no_such_node(const node_name& name) {
  return "no node currently matches \"" + name + "\"";
}

std::optional<player::number> player::leader() {
  std::optional<number> found;
  std::uint64_t newest = 0;
  for (number i = 0; i < bed_.servers(); ++i)
    if (auto seen = bed_.look_at(i); seen.leads && seen.in_term > newest) {
      found = i;
      newest = seen.in_term;
    }
  return found;
}

std::optional<player::number> player::find(const node_name& name) {
  if (name == "leader")
    return leader();
  if (auto known = names_.find(name); known != names_.end())
    return known->second;
  if (name.size() == 1 && name[0] >= 'a' &&
      static_cast<number>(name[0] - 'a') < bed_.net().size())
    return static_cast<number>(name[0] - 'a');
  return std::nullopt;
}

void player::remember_leader() {
  last_leader_ = leader();
  if (last_leader_ && !first_term_)
    first_term_ = bed_.look_at(*last_leader_).in_term;
}

std::string player::await_leader(span at_most) {
  auto is_led = [&] {
    auto leads = leader();
    return leads && bed_.look_at(*leads).is_settled;
  };
  auto end = bed_.time().now() + at_most;
  bool found = is_led();
  while (!found && bed_.time().now() < end && bed_.run_for(expectation_look))
    found = is_led();
  remember_leader();
  return found ? "" : "there is no leader";
}

std::string player::act(const step_action& what) {
  if (auto* one = std::get_if<wait_step>(&what)) {
    if (one->is_skipped)
      bed_.skip(one->time);
    else
      bed_.run_for(one->time);
    return {};
  }
  if (auto* one = std::get_if<wait_leader_step>(&what))
    return await_leader(one->time_max);
  if (auto* one = std::get_if<client_step>(&what)) {
    last_answer_ = ask(*one, step_patience);
    return {};
  }
  if (auto* one = std::get_if<expect_step>(&what))
    return expect(*one);
  return make_fault(what);
}

// The state of the cluster shows cuts, crashes, pauses and full disks by
// itself.
void player::record(const step& what, instant began, const std::string& why) {
  if (!film_)
    return;
  if (auto* one = std::get_if<client_step>(&what.what)) {
    auto is_read =
        one->what == client_verb::get || one->what == client_verb::list;
    auto answer = short_answer(last_answer_, is_read);
    auto succeeded = answer == "ok" || answer.starts_with("=");
    film_->note_request(began, what.text, std::move(answer), succeeded);
  } else if (std::get_if<expect_step>(&what.what)) {
    film_->note_request(began, question_of(what.text),
                        why.empty() ? "yes" : "no, " + why, why.empty());
  } else if (auto* one = std::get_if<clock_step>(&what.what)) {
    film_->note_moment(what.text, find(one->node));
  } else if (auto* one = std::get_if<drift_step>(&what.what)) {
    film_->note_moment(what.text, find(one->node));
  } else if (std::get_if<transfer_step>(&what.what)) {
    film_->note_moment(what.text);
  } else if (auto* one = std::get_if<disk_step>(&what.what);
             one && one->state == disk_state::rot) {
    film_->note_moment(what.text, find(one->node));
  }
}

std::string player::perform(const step& what) {
  auto began = bed_.time().now();
  auto why = act(what.what);
  if (why.empty())
    why = bed_.violation();
  record(what, began, why);
  if (why.empty())
    return {};
  return "line " + std::to_string(what.line) + ", \"" + what.text +
         "\": " + why;
}

namespace {

void play_steps(const std::vector<step>& story, world& where, recording* film,
                storm* faults, played& done) {
  simulated_testbed bed(where);
  player plays(bed, film, faults);
  for (auto& one : story) {
    if (is_setup(one.what) || !done.passed())
      continue;
    where.kept.line(where.time.now(), [&] { return "step: " + one.text; });
    done.failure = plays.perform(one);
    ++done.steps;
  }
}

played play_calm(const std::vector<step>& story, world_options chosen,
                 bool records) {
  chosen.restarts_itself = false;
  world one(chosen);
  std::optional<recording> film;
  if (records)
    film.emplace(one, server_names(one.size(), true));
  played done;
  auto began = one.time.now();
  if (!one.begin())
    done.failure = one.checks().violation();
  play_steps(story, one, film ? &*film : nullptr, nullptr, done);
  if (film)
    done.recorded = film->take({}, done.failure);
  done.hash = one.kept.hash();
  done.time = one.time.now() - began;
  return done;
}

// A promise that is broken is told as the seed's run tells it.
played play_storm(const std::vector<step>& story, run_options chosen) {
  played done;
  chosen.rage = [&](world& where, storm& faults) {
    where.net().sky = {};
    play_steps(story, where, nullptr, &faults, done);
  };
  auto result = run(chosen);
  if (!result.passed())
    done.failure = result.violation;
  done.hash = result.hash;
  done.time = result.time;
  done.callers = result.callers.summary();
  done.recorded = std::move(result.recorded);
  return done;
}

} // namespace

played play(const std::vector<step>& story, const play_options& options) {
  auto setup = setup_of(story);
  run_options chosen;
  chosen.world.nodes = setup.nodes;
  chosen.world.seed = setup.seed;
  chosen.world.lines = options.lines;
  chosen.world.injected = options.injected;
  chosen.records = options.records;
  chosen.faults = find_profile(setup.profile);
  if (setup.has_storm && !setup.profile.empty() && !chosen.faults)
    return {"unknown profile \"" + setup.profile + "\""};
  auto done = setup.has_storm ? play_storm(story, chosen)
                              : play_calm(story, chosen.world, options.records);
  done.seed = setup.seed;
  return done;
}

result<std::vector<step>> read_script(const std::string& path) {
  auto text = http::client::read_text(path);
  if (!text)
    return named("failed to read the scenario file", text.failure());
  auto story = parse_script(*text);
  return story ? story : named(path, story.failure());
}

} // namespace praetor::actors::sim
