#include "actors/serving/http/audit_writer.hpp"

#include "actors/base/log_line.hpp"
#include "actors/base/wall_clock.hpp"
#include "actors/messages/job_board.hpp"

#include <sys/stat.h>

#include <algorithm>
#include <filesystem>

namespace praetor::actors {
namespace {

constexpr job_kind audit_log_job{
    .name = "audit-log",
    .problem = "Failed to write the audit log",
    .advice = "Check the free space and the permissions of the sink's path.",
    .level = health::severity::error,
    .grace = {}};

/// What a path that is a folder's gets.
constexpr const char* audit_name_in_folder = "audit.json";

/// Makes a folder and those above it, for their owner alone.
void make_folder(const std::filesystem::path& folder) {
  std::error_code ignored; // opening the file says what is wrong
  if (folder.empty() || std::filesystem::exists(folder, ignored))
    return;
  make_folder(folder.parent_path());
  ::mkdir(folder.c_str(), 0700);
}

result<log_file> open_sink(const audit_sink& wanted, wall_ns now) {
  std::filesystem::path path(wanted.path);
  std::error_code ignored;
  if (!path.has_filename() || std::filesystem::is_directory(path, ignored))
    path /= audit_name_in_folder;
  make_folder(path.parent_path());
  log_rotation rules{wanted.rotate_bytes, wanted.rotate_duration,
                     wanted.rotate_max_files, *file_mode(wanted.mode)};
  return log_file::open_at(path.string(), rules, now);
}

} // namespace

result<std::shared_ptr<audit_files>>
audit_files::open(const audit_settings& wanted, wall_ns now) {
  if (!wanted.enabled)
    return std::shared_ptr<audit_files>();
  auto made = std::make_shared<audit_files>();
  for (auto& one : wanted.sinks) {
    auto file = open_sink(one, now);
    if (!file)
      return named("audit.sink[" + one.name + "]", file.failure());
    made->sinks_.push_back(
        {one.name, *std::move(file), one.guarantee == "enforced"});
  }
  return made;
}

bool audit_files::is_enforced() const {
  return std::any_of(sinks_.begin(), sinks_.end(),
                     [](auto& one) { return one.is_enforced; });
}

void audit_files::tell(sink& of, const error& why, wall_ns now) {
  ++of.lost;
  if (of.told != 0 &&
      now - of.told < std::chrono::nanoseconds(audit_loss_told_every).count())
    return;
  log::error("agent.audit: failed to write the audit log, entries were lost: "
             "sink=\"{}\" lines={} error=\"{}\"",
             of.name, of.lost, why.text);
  of.lost = 0;
  of.told = now;
}

status audit_files::write(std::string_view line, wall_ns now,
                          std::uint64_t& lost) {
  status outcome;
  for (auto& one : sinks_) {
    auto ok = one.file.append(line, now);
    process_jobs().report(audit_log_job, ok, one.name);
    if (ok)
      continue;
    ++lost;
    tell(one, ok.failure(), now);
    if (one.is_enforced)
      outcome = ok;
  }
  return outcome;
}

audit_writer_actor::behavior_type
audit_writer(audit_writer_ptr self, std::shared_ptr<audit_files> files,
             std::shared_ptr<metrics_registry> measured) {
  PRAETOR_ASSERT(files && measured);
  self->state.files = std::move(files);
  self->state.measured = std::move(measured);
  self->state.measured->expect(audit_loss_metric);
  return {
      [=](at::save, const audit_request& asked) {
        std::uint64_t lost = 0;
        auto ok = self->state.files->write(asked.line, wall_now(), lost);
        if (lost > 0)
          self->state.measured->count(audit_loss_metric, asked.now, lost);
        return ok ? audit_receipt() : audit_receipt{ok.failure()};
      },
  };
}

} // namespace praetor::actors
