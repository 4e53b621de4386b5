#include "actors/sim/scenario/shrink.hpp"

#include "actors/sim/hunt.hpp"
#include "protocol/base/duration.hpp"

#include <fmt/core.h>

namespace praetor::actors::sim {
namespace {

std::string weather_steps(const weather& sky) {
  std::string out;
  for (auto [word, chance] :
       {std::pair("loss", sky.drop), std::pair("duplicate", sky.duplicate),
        std::pair("reorder", sky.reorder), std::pair("straggle", sky.straggle)})
    if (chance > 0)
      out += fmt::format("{} {}.{}%\n", word, chance / 10, chance % 10);
  if (sky.delay_max != weather().delay_max)
    out += "delay " + format_duration(sky.delay_min) + " " +
           format_duration(sky.delay_max) + "\n";
  return out;
}

std::string text_of(const std::vector<step>& story) {
  std::string out;
  for (auto& one : story)
    out += one.text + "\n";
  return out;
}

// A step fails in the same way wherever it stands, and a promise is broken in
// the same way at other times, by other servers and at other indexes.
std::string essence_of(std::string failure) {
  if (failure.starts_with("line "))
    return failure.substr(failure.find(','));
  failure.resize(std::min(failure.size(), failure.find('\n')));
  std::erase_if(failure, [](char c) { return c >= '0' && c <= '9'; });
  return failure;
}

bool is_wait(const step& one) {
  return std::holds_alternative<wait_step>(one.what);
}

std::vector<step> with_waits_joined(const std::vector<step>& story) {
  std::vector<step> out;
  for (auto& one : story) {
    auto* more = std::get_if<wait_step>(&one.what);
    auto* last =
        out.empty() ? nullptr : std::get_if<wait_step>(&out.back().what);
    if (!more || !last || more->is_skipped || last->is_skipped) {
      out.push_back(one);
      continue;
    }
    last->time += more->time;
    out.back().text = "wait " + format_duration(last->time);
  }
  return out;
}

class shrinker {
public:
  shrinker(std::vector<step> story, const injected_faults& injected)
      : story_(std::move(story)), injected_(injected) {}

  shrunk run() {
    failure_ = failure_of(story_);
    for (auto before = SIZE_MAX; !failure_.empty() && story_.size() < before;) {
      before = story_.size();
      // Without their waits, all later steps would happen at other times.
      leave_out([](auto& one) { return !is_wait(one); });
      take_if_it_fails(with_waits_joined(story_));
      leave_out([](auto&) { return true; });
    }
    return {text_of(story_), failure_, tries_};
  }

private:
  // The text is read anew: a step may need a name that is gone.
  std::string failure_of(const std::vector<step>& story) {
    auto steps = parse_script(text_of(story));
    ++tries_;
    return !steps ? "" : run_apart([&](auto&) {
                           return play(*steps, {.injected = injected_}).failure;
                         }).failure;
  }

  bool take_if_it_fails(std::vector<step> shorter) {
    auto failure = failure_of(shorter);
    if (failure.empty() || essence_of(failure) != essence_of(failure_))
      return false;
    story_ = std::move(shorter);
    failure_ = std::move(failure);
    return true;
  }

  // Tries halves, then quarters, and at last single steps, each from the end.
  void leave_out(bool (*may_go)(const step&)) {
    for (auto size = std::bit_ceil(story_.size()); size > 0; size /= 2)
      for (auto end = story_.size(); end > 0; end -= std::min(end, size)) {
        std::vector<step> rest;
        for (std::size_t i = 0; i < story_.size(); ++i)
          if (i >= end || i + size < end || is_setup(story_[i].what) ||
              !may_go(story_[i]))
            rest.push_back(story_[i]);
        if (rest.size() < story_.size())
          take_if_it_fails(std::move(rest));
      }
  }

  std::vector<step> story_;
  const injected_faults& injected_;
  std::string failure_;
  std::size_t tries_ = 0;
};

} // namespace

std::string story_of(const run_options& seed) {
  auto head = fmt::format("nodes {}\nseed {}\nprofile {}\nstorm\n",
                          seed.world.nodes, seed.world.seed,
                          (seed.faults ? seed.faults : &profiles()[0])->name);
  return head + run_apart([&](const trace::line_sink& tell) {
                  auto chosen = seed;
                  chosen.rage = [&](world& where, storm& faults) {
                    tell(weather_steps(where.net().sky));
                    faults.rage(seed.storm_time, tell);
                  };
                  return run(chosen).violation;
                }).told;
}

shrunk shrink(const std::vector<step>& story, const injected_faults& injected) {
  return shrinker(story, injected).run();
}

} // namespace praetor::actors::sim
