#include "actors/lab/pacer.hpp"

namespace praetor::actors::lab {
namespace {

span scaled(span time, double factor) {
  return std::chrono::duration_cast<span>(time * factor);
}

} // namespace

pacer::pacer(io::loop& on, const sim::timeline& time, double speed)
    : loop_(on), time_(time), speed_(speed), real_start_(io::steady_now()),
      start_(time.now()) {
  PRAETOR_ASSERT(speed > 0);
}

instant pacer::paced(instant real) const {
  return start_ + scaled(real - real_start_, speed_);
}

instant pacer::arrival() const {
  return std::max(time_.now(), paced(io::steady_now()));
}

void pacer::set_speed(double speed) {
  PRAETOR_ASSERT(speed > 0);
  if (std::exchange(speed_, speed) == speed)
    return;
  start_ = time_.now();
  real_start_ = io::steady_now();
}

bool pacer::reach(instant next) {
  auto real = io::steady_now();
  auto wait = scaled(next - paced(real), 1 / speed_);
  if (next <= hurries_until_ || wait < -pace_lag_max) {
    start_ = next;
    real_start_ = real;
    wait = {};
  }
  bool is_due = wait < pace_lead_max;
  if (is_due && real - polled_ < poll_interval)
    return true;
  loop_.turn(is_due ? span{} : wait);
  on_turn();
  polled_ = io::steady_now();
  return false;
}

} // namespace praetor::actors::lab
