#include "actors/lookups/store/answer_file.hpp"

#include "actors/base/log_line.hpp"
#include "actors/messages/common_jobs.hpp"
#include "storage/disk/framed_file.hpp"

#include <caf/actor_system.hpp>
#include <caf/scheduler/abstract_coordinator.hpp>
#include <caf/typed_event_based_actor.hpp>

namespace praetor::actors {
namespace {

constexpr int answer_file_format = 3;
constexpr int oldest_answer_file_format = 2;
constexpr std::size_t answer_file_bytes_max = std::size_t{256} << 20;

// "PLA" and the digit of the format.
constexpr std::uint32_t answer_file_magic(int format) {
  return 0x30414c50U + (static_cast<std::uint32_t>(format) << 24U);
}

} // namespace

span time_between(const host_time& earlier, const host_time& later) {
  if (!later.boot_id.empty() && earlier.boot_id == later.boot_id &&
      earlier.since_boot <= later.since_boot)
    return later.since_boot - earlier.since_boot;
  // In a container, the data directory may move to a host with a long uptime.
  return std::min(earlier.since_epoch <= later.since_epoch
                      ? later.since_epoch - earlier.since_epoch
                      : later.since_boot,
                  std::chrono::duration_cast<span>(std::chrono::years(5)));
}

answer_file::answer_file(std::shared_ptr<answer_store> answers,
                         std::shared_ptr<storage::disk> disk,
                         std::string directory,
                         std::function<host_time()> read_time)
    : answers_(std::move(answers)), disk_(std::move(disk)),
      directory_(std::move(directory)), read_time_(std::move(read_time)) {}

status answer_file::decode(std::string_view bytes) {
  auto format = answer_file_format;
  while (format > oldest_answer_file_format &&
         byte_reader(bytes).u32() != answer_file_magic(format))
    --format;
  auto content = storage::unframe(answer_file_magic(format), bytes);
  if (!content)
    return content.failure();
  byte_reader input(*content);
  const auto& settings = answers_->settings();
  if (input.view() != settings.node_id ||
      input.view() != settings.dns.datacenter)
    return fail(errc::conflict, "it belongs to another node or datacenter");
  const host_time saved_at{.boot_id = input.bytes(),
                           .since_boot = std::max(span(input.svarint()), {}),
                           .since_epoch = std::max(span(input.svarint()), {})};
  const auto now = read_time_();
  return answers_->decode(content->substr(content->size() - input.left()),
                          format, now.steady - time_between(saved_at, now),
                          now.steady);
}

bool answer_file::load() {
  const auto path = directory_ + "/" + answer_file_name;
  (void)disk_->remove(path + ".new"); // a crash may have left secrets in it
  auto bytes = disk_->read_all(path, answer_file_bytes_max);
  if (!bytes && bytes.failure().code == errc::not_found)
    return true;
  auto loaded = bytes ? decode(*bytes) : bytes.failure();
  if (loaded)
    return true;
  log::warn("agent.client: discarding the saved answers: file={} error=\"{}\"",
            path, loaded.failure().text);
  (void)disk_->remove(path); // otherwise the next write replaces it
  return false;
}

result<std::size_t> answer_file::save() {
  const std::lock_guard lock(writing_);
  const auto now = read_time_();
  std::string bytes;
  byte_writer output(bytes);
  output.bytes(answers_->settings().node_id);
  output.bytes(answers_->settings().dns.datacenter);
  output.bytes(now.boot_id);
  output.svarint(now.since_boot.count());
  output.svarint(now.since_epoch.count());
  answers_->encode(bytes, now.steady);
  bytes = storage::frame(answer_file_magic(answer_file_format), bytes);
  auto written =
      storage::replace_file(*disk_, directory_, answer_file_name, bytes);
  process_jobs().report(data_dir_job, written, answer_file_name);
  if (written)
    return bytes.size();
  log::warn("agent.client: failed to save the last answers: {}",
            written.failure().text);
  answers_->mark(unsaved_change::content);
  return written.failure();
}

answer_writer_actor spawn_answer_writer(caf::actor_system& system,
                                        std::shared_ptr<answer_file> file) {
  auto writer = [file =
                     std::move(file)]() -> answer_writer_actor::behavior_type {
    return {[file](at::save) {
      auto size = file->save();
      return std::uint64_t{size ? *size : 0};
    }};
  };
  // On the workers, the heap of each would retain the buffers of a whole file.
  // The simulator's scheduler allows no threads.
  return system.scheduler().detaches_utility_actors()
             ? system.spawn<caf::detached>(std::move(writer))
             : system.spawn(std::move(writer));
}

} // namespace praetor::actors
