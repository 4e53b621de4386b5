#include "actors/profile/profiler.hpp"

#include "actors/base/wall_clock.hpp"
#include "actors/profile/symbols.hpp"
#include "http/records/operator/profile.hpp"

#include <malloc.h>

namespace praetor::actors {
namespace {

using profile_kind = http::agent::profile::kind_of;

http::profile_place without_code(std::string what) {
  return {0, {{what, what}}};
}

instant now(profiler_ptr self) {
  return instant(self->clock().now().time_since_epoch());
}

// Each address once, however many stacks it is in.
class place_list {
public:
  explicit place_list(std::vector<http::profile_place>& into) : into_(into) {}

  std::size_t index_of(std::uintptr_t address) {
    auto [found, is_new] = known_.try_emplace(address, into_.size());
    if (is_new)
      into_.push_back(place_at(address));
    return found->second;
  }
  std::size_t add(http::profile_place one) {
    into_.push_back(std::move(one));
    return into_.size() - 1;
  }

private:
  std::vector<http::profile_place>& into_;
  std::map<std::uintptr_t, std::size_t> known_;
};

void add_samples(const stack_sampler& from, bool is_timed,
                 http::profile& into) {
  auto values = [&](std::uint64_t count) {
    auto times = static_cast<std::int64_t>(count);
    return is_timed ? std::vector{times, times * stack_sample_period.count()}
                    : std::vector{times};
  };
  place_list places(into.places);
  for (auto& [stack, count] : from.seen()) {
    http::profile_sample one{{}, values(count), stack.thread};
    for (auto address : stack.frames)
      one.stack.push_back(places.index_of(address));
    if (stack.frames.empty())
      one.stack = {places.add(without_code("[unreadable stack]"))};
    into.samples.push_back(std::move(one));
  }
  if (from.lost() > 0)
    into.samples.push_back({{places.add(without_code("[sample buffer full]"))},
                            values(from.lost())});
}

http::rendered_ptr render_stacks(profiler_ptr self) {
  auto& state = self->state;
  bool is_timed = state.asked.kind == profile_kind::work;
  http::profile made;
  made.began_ns = state.began_ns;
  made.mappings = code_in_memory();
  if (is_timed) {
    made.units = {{"samples", "count"}, {"cpu", "nanoseconds"}};
    made.period_unit = made.units.back();
    made.period = stack_sample_period.count();
    made.length_ns = (now(self) - state.began).count();
  } else {
    made.units = {{"threadcreate", "count"}};
  }
  add_samples(*state.stacks, is_timed, made);
  return http::profile_reply(made, is_timed ? "profile" : "threadcreate",
                             state.asked.as_text);
}

// What the C library tells of its memory; it does not know who asked for it.
http::rendered_ptr render_memory(bool as_text) {
  auto all = ::mallinfo2();
  auto bytes = [](std::size_t x) { return static_cast<std::int64_t>(x); };
  http::profile made;
  made.began_ns = static_cast<std::int64_t>(wall_now_ms() * 1'000'000);
  made.units = {{"free_space", "bytes"}, {"inuse_space", "bytes"}};
  made.comments = {"Totals from the C library's allocator. praetor does not "
                   "record allocations by function."};
  made.places = {without_code("[heap]"), without_code("[large blocks]")};
  made.samples = {{{0}, {bytes(all.fordblks), bytes(all.uordblks)}},
                  {{1}, {0, bytes(all.hblkhd)}}};
  return http::profile_reply(made, "heap", as_text);
}

http::rendered_ptr render_symbols(const std::vector<std::uint64_t>& asked) {
  std::string text = "num_symbols: 1\n"; // pprof only looks whether it is 0
  for (auto address : asked) {
    auto place = place_at(address);
    if (place.lines.empty())
      continue;
    char number[24];
    std::snprintf(number, sizeof number, "%#llx ",
                  static_cast<unsigned long long>(address));
    text += number + place.lines.back().function + "\n";
  }
  return http::error_reply(200, std::move(text));
}

http::rendered_ptr refuse(std::string why) {
  auto answer =
      std::make_shared<http::rendered>(*http::error_reply(500, std::move(why)));
  answer->headers = {{"X-Go-Pprof", "1"}}; // then pprof shows the text
  return answer;
}

// Null once stacks are being gathered.
http::rendered_ptr begin(profiler_ptr self) {
  auto& state = self->state;
  state.stacks = stack_sampler::make();
  if (!state.stacks)
    return refuse("Could not enable CPU profiling: cpu profiling already in "
                  "use\n");
  state.began = now(self);
  state.began_ns = static_cast<std::int64_t>(wall_now_ms() * 1'000'000);
  if (state.asked.kind == profile_kind::threads)
    state.stacks->ask_all();
  else if (!state.stacks->follow_work())
    return refuse("Could not enable CPU profiling: failed to create per-thread "
                  "CPU timers\n");
  self->delayed_send(self, stack_collect_interval, at::tick::value);
  return nullptr;
}

void on_tick(profiler_ptr self) {
  auto& state = self->state;
  state.stacks->collect();
  if (now(self) - state.began < state.asked.length)
    return self->delayed_send(self, stack_collect_interval, at::tick::value);
  auto answer = render_stacks(self);
  state.stacks = nullptr;
  state.promise.deliver(std::move(answer));
  self->quit();
}

caf::result<http::rendered_ptr> on_call(profiler_ptr self,
                                        const http::agent::profile& asked) {
  auto& state = self->state;
  state.asked = asked;
  http::rendered_ptr answer;
  if (asked.kind == profile_kind::memory)
    answer = render_memory(asked.as_text);
  else if (asked.kind == profile_kind::symbols)
    answer = render_symbols(asked.addresses);
  else
    answer = begin(self);
  state.promise = self->make_response_promise<http::rendered_ptr>();
  if (answer) {
    state.promise.deliver(std::move(answer));
    self->quit();
  }
  return state.promise;
}

} // namespace

profiler_actor::behavior_type profiler(profiler_ptr self) {
  return {[=](at::call, const http::agent::profile& asked) {
            return on_call(self, asked);
          },
          [=](at::tick) { on_tick(self); }};
}

profiler_actor spawn_profiler(caf::actor_system& system) {
  return system.spawn<caf::detached>(profiler);
}

} // namespace praetor::actors
