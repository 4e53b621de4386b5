#include "actors/migration/mover/rescue.hpp"

#include "actors/backup/state_archive.hpp"
#include "actors/base/log_line.hpp"
#include "http/json/base64.hpp"
#include "http/json/write.hpp"
#include "http/uri.hpp"
#include "protocol/base/public_text.hpp"
#include "protocol/model/filter/filter_text.hpp"
#include "storage/state/migration/difference.hpp"

namespace praetor::actors {
namespace {

constexpr std::size_t rescue_buffer_bytes = std::size_t{1} << 20;
constexpr std::size_t record_warnings_max = 8;
// Sorts after every index, so no later snapshot replaces this copy.
constexpr const char* before_loss_suffix = "before-loss.snap";
constexpr const char* staged_copy_name = "consul.unverified";

// Appears under its name only when it is complete.
class rescue_file {
public:
  rescue_file(const rescue_directory& directory, const std::string& name)
      : directory_(directory), path_(directory.path + "/" + name),
        outcome_(directory.disk->create_directory(directory.path)) {
    auto opened = directory.disk->open(path_ + ".new",
                                       storage::open_mode::create_or_open);
    if (opened)
      file_ = std::move(*opened);
    if (outcome_)
      outcome_ = file_ ? file_->truncate(0) : opened.failure();
  }

  void append(std::string_view bytes) {
    buffer_ += bytes;
    if (buffer_.size() >= rescue_buffer_bytes)
      flush();
  }

  /// Returns the path.
  result<std::string> finish() {
    auto& disk = *directory_.disk;
    flush();
    if (outcome_)
      outcome_ = file_->sync();
    if (outcome_)
      outcome_ = disk.rename(path_ + ".new", path_);
    if (outcome_)
      outcome_ = disk.sync_directory(directory_.path);
    if (outcome_)
      return path_;
    std::ignore = disk.remove(path_ + ".new");
    return outcome_.failure();
  }

private:
  void flush() {
    if (outcome_)
      outcome_ = file_->append(buffer_);
    buffer_.clear();
  }

  const rescue_directory& directory_;
  std::string path_;
  status outcome_;
  std::unique_ptr<storage::file> file_;
  std::string buffer_;
};

result<std::string> save_archive_chunks(const rescue_directory& directory,
                                        const std::string& name,
                                        const std::deque<std::string>& chunks) {
  rescue_file file(directory, name);
  for (const auto& chunk : chunks)
    file.append(chunk);
  return file.finish();
}

std::string consul_copy_prefix(const mover_round& round) {
  return "consul-" + std::to_string(round.local().migration->created) + "-";
}

// The name of this migration's newest copy; empty if there is none.
std::string consul_copy_name(const mover_round& round) {
  const auto& directory = round.io().rescue;
  std::string newest;
  if (!directory.disk)
    return newest;
  if (auto names = directory.disk->list(directory.path))
    for (const auto& name : *names)
      if (name.starts_with(consul_copy_prefix(round)) &&
          name.ends_with(".snap"))
        newest = name;
  return newest;
}

result<std::string> rescue_snapshot(const mover_round& round,
                                    const std::string& name,
                                    rescue_source source) {
  const auto& directory = round.io().rescue;
  if (source == rescue_source::last_consul_copy)
    return directory.path + "/" + consul_copy_name(round);
  if (source == rescue_source::praetor) {
    rescue_file file(directory, name);
    for (archive_encoder encoder(round.local(), 1, 0); !encoder.is_complete();)
      file.append(encoder.next());
    return file.finish();
  }
  // Only Consul's own archive has the records that praetor cannot store.
  auto chunks = std::make_shared<std::deque<std::string>>();
  auto response = round.call({.target = "/v1/snapshot",
                              .timeout = consul_snapshot_timeout,
                              .body_chunks = chunks});
  if (!response.is_ok())
    return fail(errc::unavailable, response.error_text());
  return save_archive_chunks(directory, name, *chunks);
}

std::string exported_key_json(const model::kv_entry& entry) {
  std::string text;
  http::json_writer json(text);
  json.begin_object();
  json.field("key", entry.key);
  if (!invalid_utf8(entry.key).empty())
    json.field("key_escaped", http::encode_path(entry.key));
  json.field("flags", entry.flags);
  json.field("value", http::encode_base64(entry.value));
  json.end_object();
  return text;
}

// Returns an empty path if there are no keys.
result<std::string> rescue_keys(const rescue_directory& directory,
                                const std::string& name,
                                const lost_data& data) {
  auto is_key = [](const model::change& record) {
    return record.kind == model::change_kind::key && record.after;
  };
  if (std::ranges::none_of(data.records, is_key))
    return std::string();
  rescue_file file(directory, name);
  const auto* separator = "[\n";
  for (const auto& record : data.records)
    if (is_key(record))
      file.append(std::exchange(separator, ",\n") +
                  exported_key_json(*record.now<model::kv_entry>()));
  file.append("\n]\n");
  return file.finish();
}

} // namespace

std::vector<std::string> lost_data::labels() const {
  std::vector<std::string> all;
  all.reserve(records.size() + other_labels.size());
  for (const auto& record : records)
    all.push_back(storage::record_label(record) +
                  (record.after ? "" : " (deleted)"));
  all.insert(all.end(), other_labels.begin(), other_labels.end());
  return all;
}

lost_data application_data(const storage::state& state) {
  storage::state none;
  none.acl = state.acl;
  auto drop = [&](const std::string&, const auto& record) {
    none.acl.drop(*record);
    return true;
  };
  state.acl.binding_rules().each("", drop);
  state.acl.auth_methods().each("", drop);
  lost_data data{key_difference(none, state).records, {}};
  std::ranges::move(configuration_difference(none, state).records,
                    std::back_inserter(data.records));
  for (const auto& session : state.catalog.sessions())
    data.records.push_back(
        {.after = session, .kind = model::change_kind::session});
  return data;
}

result<std::string> rescue(const mover_round& round, const std::string& step,
                           const lost_data& data, rescue_source source) {
  const auto& directory = round.io().rescue;
  auto name = step + "-" + std::to_string(newest_index(round.local()));
  auto labels = data.labels();
  rescue_file list_file(directory, name + ".txt");
  for (const auto& label : labels)
    list_file.append(printable(label) + "\n");
  auto list = list_file.finish();
  auto keys = list ? rescue_keys(directory, name + ".json", data) : list;
  auto snapshot = keys ? rescue_snapshot(round, name + ".snap", source) : keys;
  if (!snapshot)
    return named("failed to save the data that would be lost, on server " +
                     directory.node,
                 snapshot.failure());
  auto text =
      abridged_names(labels) + ". Saved on server " + directory.node + ":";
  if (!keys->empty())
    text += "\n" + *keys + " (the keys, for 'praetor kv import')";
  text += "\n" + *snapshot + " (all data, for 'praetor snapshot restore')\n" +
          *list + " (the complete list)";
  log::warn("agent.migration: saved the data that a step discards: list={}",
            *list);
  return text;
}

status rescue_and_warn(mover_round& round, const std::string& step,
                       const std::string& intro, const lost_data& data,
                       rescue_source source) {
  if (data.is_empty())
    return {};
  auto saved = rescue(round, step, data, source);
  if (!saved)
    return saved.failure();
  auto record = round.record();
  if (record.warnings.size() >= record_warnings_max)
    record.warnings.erase(record.warnings.begin());
  record.warnings.push_back(intro + *saved);
  return round.store(record);
}

std::string stage_consul_copy(const mover_round& round, modify_index index,
                              const std::deque<std::string>& archive) {
  const auto& directory = round.io().rescue;
  if (!directory.disk || directory.is_temporary ||
      round.local().migration->phase > model::migration_phase::copying)
    return {};
  constexpr std::size_t index_digits = 20;
  auto digits = std::to_string(index);
  digits.insert(0, index_digits - digits.size(), '0');
  auto name = consul_copy_prefix(round) + digits + ".snap";
  // A Consul that has lost its data starts with low indexes again.
  auto previous = consul_copy_name(round);
  if (name < previous && !has_copy_from_before_loss(round))
    std::ignore = directory.disk->rename(
        directory.path + "/" + previous,
        directory.path + "/" + consul_copy_prefix(round) + before_loss_suffix);
  if (name <= previous)
    return {};
  auto saved = save_archive_chunks(directory, staged_copy_name, archive);
  if (saved)
    return name;
  log::warn("agent.migration: failed to stage a snapshot of Consul: {}",
            saved.failure().text);
  return {};
}

void settle_consul_copy(const mover_round& round, const std::string& name,
                        bool is_valid) {
  if (name.empty())
    return;
  const auto& directory = round.io().rescue;
  auto staged = directory.path + "/" + staged_copy_name;
  if (!is_valid) {
    std::ignore = directory.disk->remove(staged);
    return;
  }
  auto previous = consul_copy_name(round);
  auto saved = directory.disk->rename(staged, directory.path + "/" + name);
  if (saved)
    saved = directory.disk->sync_directory(directory.path);
  if (!saved)
    log::warn("agent.migration: failed to save a snapshot of Consul: {}",
              saved.failure().text);
  else if (!previous.empty())
    std::ignore = directory.disk->remove(directory.path + "/" + previous);
}

bool has_copy_from_before_loss(const mover_round& round) {
  return consul_copy_name(round).ends_with(before_loss_suffix);
}

result<storage::state> read_consul_copy(const mover_round& round) {
  const auto& directory = round.io().rescue;
  auto name = consul_copy_name(round);
  if (name.empty())
    return fail(errc::not_found, "it has not read one as the leader");
  auto file = directory.disk->open(directory.path + "/" + name,
                                   storage::open_mode::existing);
  if (!file)
    return file.failure();
  archive_decoder decoder;
  auto read = read_in_chunks(
      **file, [&](std::string_view bytes) { return decoder.feed(bytes); });
  auto archive = read ? decoder.finish() : read.failure();
  if (!archive)
    return archive.failure();
  return std::move(archive->state);
}

} // namespace praetor::actors
