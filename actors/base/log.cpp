#include "actors/base/log.hpp"

#include "actors/base/log_queue.hpp"
#include "actors/base/log_record.hpp"
#include "actors/base/wall_clock.hpp"
#include "protocol/base/strings.hpp"

#include <spdlog/pattern_formatter.h>
#include <spdlog/sinks/base_sink.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <cctype>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <poll.h>
#include <unistd.h>

namespace praetor::actors {
namespace {

std::unique_ptr<spdlog::formatter> make_plain(const char* pattern);

constexpr const char* plain_pattern = "    %Y-%m-%dT%H:%M:%S.%e%~ %* %v";
constexpr const char* followed_pattern = "%Y-%m-%dT%H:%M:%S.%e%~ %* %v";

// "Z", or "+0100" with or without a colon: as Go writes a time's zone.
class zone_flag final : public spdlog::custom_flag_formatter {
public:
  explicit zone_flag(const char* between = "") : between_(between) {}

  void format(const spdlog::details::log_msg&, const std::tm& when,
              spdlog::memory_buf_t& out) override {
    auto minutes = static_cast<int>(when.tm_gmtoff / 60);
    char text[40] = "Z";
    if (minutes != 0)
      std::snprintf(text, sizeof text, "%c%02d%s%02d", minutes < 0 ? '-' : '+',
                    std::abs(minutes) / 60, between_, std::abs(minutes) % 60);
    out.append(text, text + std::strlen(text));
  }
  std::unique_ptr<custom_flag_formatter> clone() const override {
    return std::make_unique<zone_flag>(between_);
  }

private:
  const char* between_;
};

// One JSON object a line, in the fields of hclog, which log shippers know.
class json_formatter final : public spdlog::formatter {
public:
  json_formatter() {
    time_.add_flag<zone_flag>('~', ":").set_pattern("%Y-%m-%dT%H:%M:%S.%f%~");
  }
  void format(const spdlog::details::log_msg& message,
              spdlog::memory_buf_t& out) override {
    spdlog::memory_buf_t time;
    time_.format(message, time);
    // hclog's names, from trace to off.
    constexpr const char* levels[] = {"trace", "debug", "info", "warn",
                                      "error", "error", "error"};
    auto text =
        to_json(take_apart({message.payload.data(), message.payload.size()}),
                levels[message.level], {time.data(), time.size()}) +
        "\n";
    out.append(text.data(), text.data() + text.size());
  }
  std::unique_ptr<spdlog::formatter> clone() const override {
    return std::make_unique<json_formatter>();
  }

private:
  spdlog::pattern_formatter time_{spdlog::pattern_time_type::local, ""};
};

class hub_sink final : public spdlog::sinks::base_sink<std::mutex> {
public:
  explicit hub_sink(std::shared_ptr<log_hub> hub) : hub_(std::move(hub)) {
    formatter_ = make_plain(followed_pattern);
    as_json_ = std::make_unique<json_formatter>();
  }

protected:
  void sink_it_(const spdlog::details::log_msg& message) override {
    tell(message, *formatter_, log_form::text);
    tell(message, *as_json_, log_form::json);
  }
  void flush_() override {}

private:
  void tell(const spdlog::details::log_msg& message,
            spdlog::formatter& formatter, log_form form) {
    if (!hub_->has_followers(form))
      return;
    spdlog::memory_buf_t text;
    formatter.format(message, text);
    std::string_view line(text.data(), text.size());
    if (line.ends_with('\n')) // followers end lines themselves
      line.remove_suffix(1);
    hub_->publish(static_cast<int>(message.level), std::string(line), form);
  }

  std::shared_ptr<log_hub> hub_;
  std::unique_ptr<spdlog::formatter> as_json_;
};

class queued_sink final : public spdlog::sinks::base_sink<std::mutex> {
public:
  explicit queued_sink(std::unique_ptr<log_queue> queue)
      : queue_(std::move(queue)) {}

  void print(std::string_view text) { queue_->push(text); }

protected:
  void sink_it_(const spdlog::details::log_msg& message) override {
    spdlog::memory_buf_t text;
    if (dropped_ > 0) {
      const auto notice = "agent: dropped log lines while the output was "
                          "blocked: lines=" +
                          std::to_string(dropped_);
      formatter_->format({message.logger_name, spdlog::level::warn, notice},
                         text);
    }
    formatter_->format(message, text);
    dropped_ = queue_->push({text.data(), text.size()}) ? 0 : dropped_ + 1;
  }
  void flush_() override {}

private:
  std::unique_ptr<log_queue> queue_;
  std::uint64_t dropped_ = 0; // since the last queued line
};

constexpr const char* standard_output_name = "standard output";

// Bypasses stdio, whose lock would make other threads wait for this one.
void write_standard_output(std::string_view text) {
  while (!text.empty()) {
    const auto written = ::write(STDOUT_FILENO, text.data(), text.size());
    if (written > 0) {
      text.remove_prefix(static_cast<std::size_t>(written));
    } else if (written < 0 && errno == EAGAIN) {
      pollfd output{STDOUT_FILENO, POLLOUT, 0};
      ::poll(&output, 1, -1);
    } else if (written == 0 || errno != EINTR) {
      count_dropped_log_line(standard_output_name);
      return;
    }
  }
}

class syslog_sink final : public spdlog::sinks::base_sink<std::mutex> {
public:
  explicit syslog_sink(std::unique_ptr<log_queue> queue)
      : queue_(std::move(queue)) {}

protected:
  void sink_it_(const spdlog::details::log_msg& message) override {
    // RFC 3164's severities for spdlog's levels, from trace to off.
    constexpr char severities[] = {7, 7, 6, 4, 3, 2, 2};
    queue_->push(std::string(1, severities[message.level])
                     .append(message.payload.data(), message.payload.size()));
  }
  void flush_() override {}

private:
  std::unique_ptr<log_queue> queue_;
};

// "[INFO] " and so on: the names that Consul's log readers look for, padded
// to one width.
class level_flag final : public spdlog::custom_flag_formatter {
public:
  void format(const spdlog::details::log_msg& message, const std::tm&,
              spdlog::memory_buf_t& out) override {
    std::string_view text = name(message.level);
    out.append(text.data(), text.data() + text.size());
  }
  std::unique_ptr<custom_flag_formatter> clone() const override {
    return std::make_unique<level_flag>();
  }

private:
  static std::string_view name(spdlog::level::level_enum level) {
    switch (level) {
    case spdlog::level::trace:
      return "[TRACE]";
    case spdlog::level::debug:
      return "[DEBUG]";
    case spdlog::level::info:
      return "[INFO] ";
    case spdlog::level::warn:
      return "[WARN] ";
    default:
      return "[ERROR]";
    }
  }
};

std::unique_ptr<spdlog::formatter> make_plain(const char* pattern) {
  auto formatter = std::make_unique<spdlog::pattern_formatter>();
  formatter->add_flag<level_flag>('*').add_flag<zone_flag>('~').set_pattern(
      pattern);
  return formatter;
}

int chosen_level = spdlog::level::info;

// The logger itself lets through what anybody wants: lines that nobody reads
// are not even formatted.
void let_through(int finest_follower) {
  auto finest = std::min(chosen_level, finest_follower);
  spdlog::default_logger()->set_level(
      static_cast<spdlog::level::level_enum>(finest));
}

} // namespace

std::uint64_t log_hub::follow(int level, follower who, log_form form) {
  std::lock_guard guard(mutex_);
  followers_.emplace(next_, entry{level, std::move(who), form});
  let_through(finest());
  return next_++;
}

void log_hub::unfollow(std::uint64_t subscription) {
  std::lock_guard guard(mutex_);
  followers_.erase(subscription);
  let_through(finest());
}

int log_hub::finest() const {
  int level = spdlog::level::off;
  for (auto& [id, one] : followers_)
    level = std::min(level, one.level);
  return level;
}

void log_hub::publish(int level, const std::string& line, log_form form) {
  std::lock_guard guard(mutex_);
  for (auto& [id, one] : followers_)
    if (level >= one.level && one.form == form)
      one.who(line);
}

bool log_hub::has_followers(log_form form) const {
  std::lock_guard guard(mutex_);
  return std::any_of(followers_.begin(), followers_.end(),
                     [&](auto& each) { return each.second.form == form; });
}

bool log_hub::empty() const {
  std::lock_guard guard(mutex_);
  return followers_.empty();
}

int level_number(const std::string& name) {
  auto upper = upper_case(name);
  if (upper == "TRACE")
    return spdlog::level::trace;
  if (upper == "DEBUG")
    return spdlog::level::debug;
  if (upper == "WARN" || upper == "WARNING")
    return spdlog::level::warn;
  if (upper == "ERR" || upper == "ERROR")
    return spdlog::level::err;
  return spdlog::level::info;
}

void set_log_level(const std::string& level) {
  chosen_level = level_number(level);
  for (auto& sink : spdlog::default_logger()->sinks())
    if (!dynamic_cast<hub_sink*>(sink.get()))
      sink->set_level(static_cast<spdlog::level::level_enum>(chosen_level));
  let_through(spdlog::level::off);
}

status start_log(const log_options& options, std::shared_ptr<log_hub> hub) {
  auto logger = std::make_shared<spdlog::logger>("praetor");
  auto add = [&](spdlog::sink_ptr sink) {
    if (options.json)
      sink->set_formatter(std::make_unique<json_formatter>());
    else
      sink->set_formatter(make_plain(plain_pattern));
    logger->sinks().push_back(std::move(sink));
  };
  auto console = log_queue::start(standard_output_name, write_standard_output);
  if (!console)
    return console.failure();
  add(std::make_shared<queued_sink>(*std::move(console)));
  if (!options.file.empty()) {
    auto file = log_file::open(options.file, options.rotation, wall_now());
    if (!file)
      return file.failure();
    auto queue = log_queue::start(
        "the log file",
        [target = std::make_shared<log_file>(*std::move(file))](
            std::string_view line) { target->write(line, wall_now()); });
    if (!queue)
      return queue.failure();
    add(std::make_shared<queued_sink>(*std::move(queue)));
  }
  if (!options.syslog_facility.empty()) {
    auto to = start_syslog(options.syslog_facility);
    if (!to)
      return to.failure();
    add(std::make_shared<syslog_sink>(*std::move(to)));
  }
  logger->sinks().push_back(std::make_shared<hub_sink>(std::move(hub)));
  logger->flush_on(spdlog::level::trace);
  spdlog::set_default_logger(logger);
  set_log_level(options.level);
  static_cast<void>(std::atexit([] { flush_log(); }));
  return {};
}

void print_with_log(std::string_view text) {
  auto* console =
      dynamic_cast<queued_sink*>(spdlog::default_logger()->sinks().at(0).get());
  PRAETOR_ASSERT(console != nullptr);
  console->print(text);
}

} // namespace praetor::actors
