#include "actors/sim/recording.hpp"

#include "actors/sim/diagram/picture_words.hpp"

#include <set>

namespace praetor::actors::sim {
namespace {

drawn_role role_of(const node& one) {
  auto* core = one.core();
  if (!core)
    return drawn_role::down;
  if (one.is_paused())
    return drawn_role::paused;
  switch (core->current_role()) {
  case raft::role::leader:
    return drawn_role::leader;
  case raft::role::pre_candidate:
  case raft::role::candidate:
    return drawn_role::candidate;
  case raft::role::follower:
    break;
  }
  return drawn_role::follower;
}

// The state of the cluster shows these faults by itself.
bool shows_by_itself(std::string_view name) {
  static const std::set<std::string_view> names{
      "cut",       "isolate",      "split",         "bridge",
      "one_way",   "flap",         "clog",          "crash",
      "pause",     "crash_leader", "crash_in_save", "crash_all",
      "full_disk", "pause_leader", "slow_disk",     "sync_error"};
  return names.contains(name);
}

std::string describe_disk(const node& one) {
  if (one.disk.room())
    return "disk full";
  if (one.disk.do_syncs_fail())
    return "syncs fail";
  return one.pace.most > disk_pace{}.most ? "slow disk" : "";
}

std::string per_cent(std::uint64_t per_mille) {
  return std::to_string((per_mille + 5) / 10) + "% ";
}

std::string describe_weather(const weather& sky) {
  std::string text;
  auto add = [&](const std::string& what) {
    text += (text.empty() ? "" : ", ") + what;
  };
  if (sky.drop > 0)
    add(per_cent(sky.drop) + "lost");
  if (sky.duplicate > 0)
    add(per_cent(sky.duplicate) + "duplicated");
  if (sky.reorder > 0)
    add(per_cent(sky.reorder) + "reordered");
  if (sky.delay_max > weather{}.delay_max)
    add("delays up to " + short_time(sky.delay_max));
  return text;
}

// What a client asked, without the answer.
std::string short_question(const operation& what) {
  std::string text;
  for (auto& one : what.parts) {
    static constexpr const char* names[] = {
        "get", "list", "put", "cas", "delete", "delete-cas", "check", "check"};
    text += (text.empty() ? "" : "; ") +
            std::string(names[static_cast<std::size_t>(one.what)]) + " " +
            one.key;
    if (one.what == verb::put || one.what == verb::cas)
      text += " " + one.value;
  }
  return (what.is_stale ? "stale " : "") + text;
}

std::string short_answer(const operation& what) {
  if (what.how == outcome::unknown)
    return "no response";
  if (what.how != outcome::accepted)
    return what.how == outcome::refused ? "rejected" : "failed";
  auto& first = what.parts[0];
  if (first.what != verb::get && first.what != verb::list)
    return "ok";
  if (first.what == verb::list)
    return "= " + std::to_string(first.rows.size()) + " keys";
  return first.rows.empty() ? "= nothing" : "= " + first.rows[0].value;
}

} // namespace

std::vector<std::string> server_names(std::size_t count, bool by_letter) {
  std::vector<std::string> names;
  for (std::size_t i = 0; i < count; ++i)
    names.push_back(by_letter ? std::string(1, static_cast<char>('a' + i))
                              : std::to_string(i));
  return names;
}

std::string short_answer(const told& answer, bool is_read) {
  if (answer.is != told::done)
    return answer.is == told::refused ? "rejected" : "no response";
  if (!answer.outcome.accepted || answer.outcome.failure.code != errc::ok)
    return "rejected";
  if (!is_read)
    return "ok";
  auto& rows = std::get<model::kv_list>(answer.answer.records);
  if (rows.size() > 1)
    return "= " + std::to_string(rows.size()) + " keys";
  return rows.empty() ? "= nothing" : "= " + rows[0]->value;
}

recording::recording(world& where, std::vector<std::string> names)
    : world_(where), states_(where.size() + 3) {
  run_.nodes = std::move(names);
  run_.begin = world_.time.now();
  for (std::size_t i = 0; i < world_.size(); ++i)
    last_.push_back({world_.time.now(), i, drawn_role::follower, 0});
  run_.roles = last_;
  cuts_.assign(world_.size(), std::vector<bool>(world_.size()));
  clogs_ = cuts_;
  world_.net().on_message = [this](const passage& one) {
    auto is_lost = !one.arrives || !world_.net().at(one.to).is_up;
    if (one.kind != traffic::gossip)
      run_.messages.push_back({one.sent, one.arrives.value_or(one.sent),
                               one.from, one.to, one.kind, is_lost});
  };
  world_.on_event = [this] { note_all(); };
  world_.on_fault = [this](const char* name) {
    if (!shows_by_itself(name))
      note_moment(name);
  };
}

void recording::note_moment(std::string what, std::optional<std::size_t> who) {
  auto now = world_.time.now();
  std::replace(what.begin(), what.end(), '_', ' ');
  run_.faults.push_back({now, now, who, std::move(what)});
}

void recording::note_request(instant invoked, std::string asked,
                             std::string answer, bool succeeded) {
  drawn_operation made;
  made.invoked = invoked;
  made.returned = world_.time.now();
  made.asked = std::move(asked);
  made.answer = std::move(answer);
  made.succeeded = succeeded;
  run_.operations.push_back(std::move(made));
}

void recording::note_all() {
  for (std::size_t i = 0; i < world_.size(); ++i) {
    note_role(i);
    note_disk(i);
  }
  note_paths();
  note_weather();
}

void recording::note_role(std::size_t which) {
  auto& one = world_.at(which);
  drawn_role_change now{world_.time.now(), which, role_of(one),
                        one.core() ? one.core()->current_term().value
                                   : last_[which].term};
  if (now.role == last_[which].role && now.term == last_[which].term)
    return;
  last_[which] = now;
  run_.roles.push_back(now);
}

void recording::note_disk(std::size_t which) {
  note_state(which, describe_disk(world_.at(which)));
}

void recording::note_paths() {
  auto n = world_.size();
  auto cuts = cuts_;
  auto clogs = clogs_;
  for (std::size_t i = 0; i < n; ++i)
    for (std::size_t j = 0; j < n; ++j) {
      cuts[i][j] = i != j && world_.net().is_cut(i, j);
      clogs[i][j] = i != j && world_.net().is_clogged(i, j);
    }
  if (cuts != cuts_)
    note_state(n, describe_cuts(cuts_ = cuts, run_.nodes));
  if (clogs != clogs_) {
    auto text = describe_cuts(clogs_ = clogs, run_.nodes);
    note_state(n + 1, text.empty() ? "" : "slow" + text.substr(3));
  }
}

void recording::note_weather() {
  auto& sky = world_.net().sky;
  auto is_same = sky.drop == sky_.drop && sky.duplicate == sky_.duplicate &&
                 sky.reorder == sky_.reorder && sky.delay_max == sky_.delay_max;
  if (is_same)
    return;
  sky_ = sky;
  note_state(world_.size() + 2, describe_weather(sky));
}

void recording::note_state(std::size_t part, std::string text) {
  if (text == states_[part].text)
    return;
  end_state(part);
  states_[part] = {std::move(text), world_.time.now()};
}

void recording::end_state(std::size_t part) {
  auto& [text, since] = states_[part];
  if (text.empty())
    return;
  auto who = part < world_.size() ? std::optional(part) : std::nullopt;
  run_.faults.push_back({since, world_.time.now(), who, std::move(text)});
  text.clear();
}

void recording::add_history() {
  for (auto& one : world_.users().past().operations()) {
    drawn_operation drawn;
    drawn.invoked = one.invoked;
    if (one.how != outcome::unknown)
      drawn.returned = one.returned;
    drawn.who = std::to_string(one.client);
    drawn.asked = short_question(one);
    drawn.answer = short_answer(one);
    drawn.succeeded = one.how == outcome::accepted;
    run_.operations.push_back(std::move(drawn));
  }
}

recorded_run recording::take(std::string title, std::string failure) {
  for (std::size_t part = 0; part < states_.size(); ++part)
    end_state(part);
  add_history();
  run_.title = std::move(title);
  run_.failure = std::move(failure);
  run_.end = world_.time.now();
  std::stable_sort(run_.faults.begin(), run_.faults.end(),
                   [](auto& a, auto& b) { return a.from < b.from; });
  return std::move(run_);
}

} // namespace praetor::actors::sim
