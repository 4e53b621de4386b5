#include "actors/sim/node_clock.hpp"

#include <caf/mailbox_element.hpp>

namespace praetor::actors::sim {
namespace {

constexpr std::int64_t million = 1'000'000;

// The time that a clock with this drift gains. Whole milliseconds are taken
// apart, so that nothing overflows.
span drifted(span passing, std::int64_t ppm) {
  auto whole = passing.count() / million * ppm;
  return span{whole + passing.count() % million * ppm / million};
}

// The true time until such a clock has advanced by `shown`. It is rounded up:
// else the clock would wake a moment before its timer, again and again.
span needed(span shown, std::int64_t ppm) {
  auto rate = million + ppm;
  return span{shown.count() / rate * million +
              shown.count() % rate * million / rate + 2};
}

} // namespace

node_clock::node_clock(timeline& truth, span reads, std::int64_t drift_ppm)
    : truth_(truth), set_at_(truth.now()), set_to_(reads),
      drift_ppm_(drift_ppm), wheel_(set_to_) {}

instant node_clock::now() const {
  if (std::exchange(read_at_, truth_.now()) != truth_.now()) {
    auto passed = truth_.now() - set_at_;
    reads_ = set_to_ + passed + drifted(passed, drift_ppm_);
  }
  return reads_;
}

void node_clock::note_moved() {
  moved_ = true;
  truth_.note_timers_changed();
}

timer_id node_clock::after(span delay, caf::strong_actor_ptr to,
                           caf::message what) {
  note_moved();
  return wheel_.add(now() + std::max(delay, span{}),
                    due{std::move(to), std::move(what)});
}

void node_clock::cancel(timer_id timer) {
  note_moved();
  wheel_.cancel(timer);
}

void node_clock::leap(span by) {
  PRAETOR_ASSERT(by >= span{});
  set_to_ = reads_ = now() + by;
  set_at_ = truth_.now();
  note_moved();
}

void node_clock::set_drift(std::int64_t ppm) {
  leap({});
  drift_ppm_ = ppm;
}

instant node_clock::find_next() const {
  auto due_at = wheel_.next();
  if (!due_at)
    return instant::max();
  auto left = *due_at - now();
  return truth_.now() + (left > span{} ? needed(left, drift_ppm_) : span{});
}

void node_clock::fire() {
  note_moved();
  wheel_.advance(now(), [](due fired) {
    fired.to->enqueue(nullptr, caf::make_message_id(), std::move(fired.what),
                      nullptr);
  });
}

void node_clock::clear() {
  wheel_ = timer_wheel<due>(now());
  note_moved();
}

} // namespace praetor::actors::sim
