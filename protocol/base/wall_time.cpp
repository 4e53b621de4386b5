#include "protocol/base/wall_time.hpp"

#include "protocol/base/assert.hpp"

#include <array>
#include <chrono>
#include <cstdio>

namespace praetor {
namespace {

using namespace std::chrono;

constexpr std::int64_t second_ns = 1'000'000'000;

// Reads the parts of a time one after the other.
class cursor {
public:
  explicit cursor(std::string_view text) : left_(text) {}

  bool failed() const { return failed_; }
  bool at_end() const { return left_.empty(); }
  bool take(char c) {
    bool fits = left_.starts_with(c);
    left_.remove_prefix(fits ? 1 : 0);
    return fits;
  }
  void expect(char c) { failed_ = !take(c) || failed_; }
  int digits(std::size_t count, int most) {
    int value = 0;
    for (; count > 0; --count) {
      if (!is_digit()) {
        failed_ = true;
        return 0;
      }
      value = value * 10 + next();
    }
    failed_ = failed_ || value > most;
    return value;
  }
  std::int64_t fraction() {
    std::int64_t value = 0;
    std::int64_t unit = second_ns / 10;
    failed_ = failed_ || !is_digit();
    for (; is_digit(); unit /= 10)
      value += unit * next();
    return value;
  }

private:
  bool is_digit() const {
    return !left_.empty() && left_[0] >= '0' && left_[0] <= '9';
  }
  int next() {
    auto value = left_[0] - '0';
    left_.remove_prefix(1);
    return value;
  }

  std::string_view left_;
  bool failed_ = false;
};

} // namespace

std::string format_time(std::int64_t seconds, std::uint32_t nanoseconds) {
  PRAETOR_ASSERT(nanoseconds < 1'000'000'000);
  sys_seconds at{std::chrono::seconds(seconds)};
  auto day = floor<days>(at);
  year_month_day date(day);
  hh_mm_ss time(at - day);
  std::array<char, 64> text{};
  std::snprintf(text.data(), text.size(), "%04d-%02u-%02uT%02d:%02d:%02d",
                int(date.year()), unsigned(date.month()), unsigned(date.day()),
                int(time.hours().count()), int(time.minutes().count()),
                int(time.seconds().count()));
  std::string out = text.data();
  if (nanoseconds > 0) {
    std::snprintf(text.data(), text.size(), ".%09u", nanoseconds);
    out += text.data();
    out.erase(out.find_last_not_of('0') + 1);
  }
  return out + "Z";
}

std::string format_rfc3339(wall_ns when) {
  auto whole = floor<seconds>(nanoseconds(when));
  auto rest = nanoseconds(when) - whole;
  return format_time(whole.count(), static_cast<std::uint32_t>(rest.count()));
}

result<wall_ns> parse_rfc3339(std::string_view text) {
  cursor in(text);
  auto y = in.digits(4, 9999);
  in.expect('-');
  auto m = static_cast<unsigned>(in.digits(2, 12));
  in.expect('-');
  auto d = static_cast<unsigned>(in.digits(2, 31));
  in.expect('T');
  auto time = hours(in.digits(2, 23));
  in.expect(':');
  auto past = minutes(in.digits(2, 59));
  in.expect(':');
  auto rest = seconds(in.digits(2, 59));
  std::int64_t fraction = in.take('.') ? in.fraction() : 0;
  minutes zone{0};
  if (!in.take('Z')) {
    bool west = in.take('-');
    if (!west)
      in.expect('+');
    zone = hours(in.digits(2, 23));
    in.expect(':');
    zone += minutes(in.digits(2, 59));
    zone = west ? -zone : zone;
  }
  year_month_day date{year(y), month(m), day(d)};
  // Nanoseconds since 1970 fit into 64 bits only in these years.
  bool in_range = y >= 1678 && y <= 2261;
  if (in.failed() || !in.at_end() || !date.ok() || !in_range)
    return fail(errc::bad_input,
                "parsing time \"\"" + std::string(text) +
                    "\"\" as \"\"2006-01-02T15:04:05Z07:00\"\": cannot parse "
                    "\"" +
                    std::string(text) + "\"\" as \"2006\"");
  auto whole = sys_days(date).time_since_epoch() + time + past + rest - zone;
  return duration_cast<nanoseconds>(whole).count() + fraction;
}

} // namespace praetor
