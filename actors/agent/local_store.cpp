#include "actors/agent/local_store.hpp"

#include "actors/agent/run_marker.hpp"
#include "actors/base/log_line.hpp"
#include "actors/messages/common_jobs.hpp"
#include "actors/messages/job_board.hpp"
#include "protocol/base/strings.hpp"
#include "storage/disk/framed_file.hpp"

#include <cstdio>

namespace praetor::actors {
namespace {

constexpr job_kind state_files_job{
    .name = "state-files",
    .problem = "A saved service or check was lost at startup",
    .advice = "Register it again, or delete the file and restart the agent.",
    .grace = {}};

constexpr std::uint32_t local_store_magic = 0x434c5250; // "PRLC"

// Long enough to recognise an id, and with the hash and what is written aside
// well below the 255 bytes that file systems take.
constexpr std::size_t readable_bytes_max = 64;

// Not a name of ours: those end with a hexadecimal digit.
constexpr std::string_view aside_suffix = ".new";

constexpr const char* expiries_name = "expiries";
constexpr const char* results_name = "check-results";
constexpr const char* tag_marks_directory = "/unsynced-tags";

// ASCII alone, whatever the locale says.
bool is_plain(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') ||
         (c >= '0' && c <= '9') || c == '-' || c == '_';
}

const std::string& id_of(const model::service_definition& what) {
  return what.service.id;
}
std::string_view id_of(const std::string& id) {
  return id;
}
const std::string& id_of(const model::kept_check& what) {
  return what.definition.id;
}

template <class T, class Decode>
result<T> read(storage::disk& disk, const std::string& directory,
               const std::string& name, Decode decode) {
  auto bytes = disk.read_all(directory + "/" + name, local_file_bytes_max);
  if (!bytes)
    return bytes.failure();
  auto content = storage::unframe(local_store_magic, *bytes);
  if (!content)
    return content.failure();
  return decode(*content);
}

std::string fault_of(const status& outcome) {
  process_jobs().report(data_dir_job, outcome, "registrations");
  if (outcome)
    return {};
  auto& text = outcome.failure().text;
  log::error("agent: failed to persist local state in the data directory: {}",
             text);
  return "Failed to persist: " + text;
}

} // namespace

std::string local_file_name(std::string_view id) {
  std::string name(id.substr(0, readable_bytes_max));
  for (auto& c : name)
    if (!is_plain(c))
      c = '_';
  char digits[18];
  // Two ids that agree in the hash and in their readable part would share a
  // file, which `load` notices.
  std::snprintf(digits, sizeof digits, "-%016llx",
                static_cast<unsigned long long>(fnv1a(id)));
  return name + digits;
}

local_files::local_files(std::shared_ptr<storage::disk> on,
                         std::string directory)
    : disk_(std::move(on)), directory_(directory),
      services_(directory + "/services"), checks_(directory + "/checks") {
  PRAETOR_ASSERT(disk_);
}

template <class T, class Decode>
status local_files::load_each(const std::string& directory, Decode decode,
                              std::vector<T>& into) {
  if (auto ok = disk_->create_directory(directory); !ok)
    return ok;
  auto names = disk_->list(directory);
  if (!names)
    return names.failure();
  for (auto& name : *names) {
    if (name.ends_with(aside_suffix)) {
      // Never finished, so nobody was told that it is kept.
      if (auto ok = disk_->remove(directory + "/" + name); !ok)
        log::warn("agent: failed to remove an incomplete state file: {}",
                  ok.failure().text);
      continue;
    }
    auto one = read<T>(*disk_, directory, name, decode);
    if (one && local_file_name(id_of(*one)) != name)
      one = fail(errc::corrupt,
                 "the file name does not match the ID in the file");
    if (!one)
      process_jobs().fail(state_files_job,
                          directory + "/" + name + ": " + one.failure().text,
                          name);
    if (one)
      into.push_back(*std::move(one));
    else
      log::error("agent: failed to load a state file, skipping it: file={}/{} "
                 "error=\"{}\"",
                 directory, name, one.failure().text);
  }
  return {};
}

result<model::kept_local> local_files::load() {
  model::kept_local found;
  if (auto ok =
          load_each(services_, model::decode_local_service, found.services);
      !ok)
    return ok.failure();
  if (auto ok = load_each(checks_, model::decode_local_check, found.checks);
      !ok)
    return ok.failure();
  if (auto expiries = read<model::kept_expiries>(
          *disk_, directory_, expiries_name, model::decode_local_expiries))
    found.expiries = *std::move(expiries);
  else if (expiries.failure().code != errc::not_found)
    log::error("agent: failed to load a state file, skipping it: file={}/{} "
               "error=\"{}\"",
               directory_, expiries_name, expiries.failure().text);
  found.results = load_results();
  found.unsynced_tags = load_unsynced_tags();
  return found;
}

std::vector<std::string> local_files::load_unsynced_tags() {
  const auto directory = directory_ + tag_marks_directory;
  std::vector<std::string> ids;
  // Creating the directory would fail on a full disk.
  if (auto names = disk_->list(directory);
      !names && names.failure().code == errc::not_found)
    return ids;
  auto decode = [](std::string_view id) -> result<std::string> {
    if (id.empty())
      return fail(errc::corrupt, "the file has no service ID");
    return std::string(id);
  };
  if (auto ok = load_each(directory, decode, ids); !ok)
    process_jobs().fail(state_files_job, ok.failure().text);
  return ids;
}

status local_files::mark_tags(const std::string& id, bool is_unsynced) {
  const auto directory = directory_ + tag_marks_directory;
  return is_unsynced ? write(directory, local_file_name(id), id)
                     : remove(directory, id);
}

std::optional<model::saved_results> local_files::load_results() {
  auto results = read<model::saved_results>(*disk_, directory_, results_name,
                                            model::decode_local_results);
  if (results)
    return *std::move(results);
  if (results.failure().code == errc::not_found)
    return std::nullopt;
  log::warn("agent: failed to load the last results of checks: {}",
            results.failure().text);
  return model::saved_results{};
}

status local_files::save(const model::saved_results& results) {
  auto saved = write(directory_, results_name, model::encode_local(results));
  // On a full disk, the catalog has later statuses than the previous file.
  if (!saved)
    std::ignore = disk_->remove(directory_ + "/" + results_name);
  return saved;
}

status local_files::save(const model::service_definition& what) {
  process_jobs().succeed(state_files_job, local_file_name(id_of(what)));
  PRAETOR_ASSERT(!id_of(what).empty());
  return write(services_, local_file_name(id_of(what)),
               model::encode_local(what));
}

status local_files::save(const model::kept_check& what) {
  process_jobs().succeed(state_files_job, local_file_name(id_of(what)));
  PRAETOR_ASSERT(!id_of(what).empty());
  return write(checks_, local_file_name(id_of(what)),
               model::encode_local(what));
}

status local_files::save(const model::kept_expiries& what) {
  return write(directory_, expiries_name, model::encode_local(what));
}

status local_files::remove_service(const std::string& id) {
  return remove(services_, id);
}

status local_files::remove_check(const std::string& id) {
  return remove(checks_, id);
}

status local_files::write(const std::string& directory, const std::string& name,
                          std::string_view content) {
  if (content.size() > local_file_bytes_max - storage::frame_size)
    return fail(errc::too_large,
                std::to_string(content.size()) +
                    " bytes exceed the size limit of " +
                    std::to_string(local_file_bytes_max - storage::frame_size));
  return storage::replace_file(*disk_, directory, name,
                               storage::frame(local_store_magic, content));
}

status local_files::remove(const std::string& directory,
                           const std::string& id) {
  PRAETOR_ASSERT(!id.empty());
  auto gone = disk_->remove(directory + "/" + local_file_name(id));
  if (!gone)
    return gone.failure().code == errc::not_found ? status() : gone;
  return disk_->sync_directory(directory);
}

local_store_interface::behavior_type
local_store(local_store_ptr self, std::shared_ptr<local_persistence> files) {
  self->state.files = std::move(files);
  auto* on = self->state.files.get();
  return {
      [=](at::save, const model::service_definition& what) {
        return fault_of(on->save(what));
      },
      [=](at::save, const model::kept_check& what) {
        return fault_of(on->save(what));
      },
      [=](at::save, const model::kept_expiries& what) {
        return fault_of(on->save(what));
      },
      [=](at::save, const model::saved_results& results) {
        return fault_of(on->save(results));
      },
      [=](at::sync, const std::string& id, bool is_unsynced) {
        return fault_of(on->mark_tags(id, is_unsynced));
      },
      [=](at::remove, at::service, const std::string& id) {
        return fault_of(on->remove_service(id));
      },
      [=](at::remove, at::check, const std::string& id) {
        return fault_of(on->remove_check(id));
      },
      [=](at::tick, const std::string& data_dir) {
        process_jobs().report(data_dir_job,
                              write_run_marker(data_dir, read_host_uptime()),
                              "running");
        self->delayed_send(self, run_marker_interval, at::tick::value,
                           data_dir);
      },
  };
}

} // namespace praetor::actors
