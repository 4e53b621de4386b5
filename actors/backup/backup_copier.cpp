#include "actors/backup/backup_copier.hpp"

#include "actors/backup/backup_location.hpp"
#include "actors/base/log_line.hpp"
#include "http/cloud/backup_list.hpp"
#include "protocol/base/backup_copies.hpp"

namespace praetor::actors {
namespace {

// Keeps an offer near 1 MB, also if all backups are retained.
constexpr std::size_t offered_backups_max = 5000;
// Until a server is asked again for a backup that it failed to provide.
constexpr span copy_retry = std::chrono::minutes(1);

using backups_by_time = std::map<wall_ns, backup_entry>;

backup_times times_of_backups(const backups_by_time& backups) {
  backup_times times;
  for (const auto& [time, backup] : backups)
    times.insert(time);
  return times;
}

backups_by_time index_backups(const std::vector<backup_entry>& backups) {
  backups_by_time indexed;
  for (const auto& backup : backups)
    indexed[backup.created_at] = backup;
  return indexed;
}

std::string encode_offered_backups(const backups_by_time& backups) {
  std::vector<stored_file> files;
  for (const auto& [time, backup] : backups) {
    files.push_back({backup_name(time), backup.bytes});
    if (!backup.label.cluster.empty())
      files.push_back({label_file_name(backup)});
    if (!backup.key.empty())
      files.push_back({key_file_name(backup)});
  }
  return http::cloud::encode_backup_listing({{"", files}});
}

class backup_copier {
public:
  backup_copier(backup_writer_state& state, const copy_request& request)
      : state_(state), request_(request), target_(request.target),
        folder_(open_folder(state, target_.path)),
        time_max_(request.current.now + span(std::chrono::hours(1)).count()) {
    for (const auto& holder : request.holders) {
      auto listing = http::cloud::decode_backup_listing(holder.offer->listing);
      offers_.push_back({&holder, listing ? index_backups(find_backups(
                                                listing->current.files))
                                          : backups_by_time()});
      offered_.merge(times_of_backups(offers_.back().backups));
    }
  }

  copy_outcome run() {
    const auto leader = std::ranges::find_if(
        offers_, [](const offer& other) { return other.holder->leads; });
    const bool has_leader = leader != offers_.end();
    auto inventory = take_inventory(
        state_, target_, request_.current,
        has_leader ? label_field(leader->holder->offer->writer) : "");
    // The job `backup-access` reports a directory that cannot be listed.
    if (!inventory || folder_.writer.empty())
      return {};
    own_ = index_backups(inventory->by_writer()[folder_.writer]);
    if (has_leader)
      expire(*inventory, times_of_backups(leader->backups));
    remember_held(*inventory);
    forget_old_attempts();
    copy_next();
    // A file without a size cannot be opened.
    std::erase_if(own_, [](const auto& own) { return own.second.bytes == 0; });
    while (own_.size() > offered_backups_max)
      own_.erase(own_.begin());
    outcome_.offer = {folder_.writer, encode_offered_backups(own_)};
    for (const auto& [time, backup] : own_)
      outcome_.uncopied += may_copy(backup) && !offered_.contains(time) ? 1 : 0;
    return outcome_;
  }

private:
  struct offer {
    const backup_holder* holder;
    backups_by_time backups;
  };

  // Once the cluster encrypts, its unencrypted backups must not spread.
  bool may_copy(const backup_entry& backup) const {
    return target_.key.empty() || backup.key != no_backup_key;
  }

  void expire(const backup_inventory& inventory, const backup_times& leader) {
    const auto expired = expired_copies(times_of_backups(own_), leader,
                                        time_max_, target_.retention);
    if (expired.empty())
      return;
    auto ok = remove_backup_files(
        folder_,
        inventory.files_of(folder_.writer, *expired.rbegin() + 1, expired));
    if (!ok)
      outcome_.failure = "failed to remove old copies: " + ok.failure().text;
    for (const auto time : expired)
      own_.erase(time);
  }

  // A file that is here under another writer's ID is left as it is.
  void remember_held(const backup_inventory& inventory) {
    std::erase_if(folder_.held,
                  [this](wall_ns time) { return !offered_.contains(time); });
    for (const auto& [writer, backups] : inventory.by_writer())
      for (const auto& backup : backups)
        folder_.held.insert(backup.created_at);
  }

  // The wait begins with the step after a failure, which may have been slow.
  void forget_old_attempts() {
    for (auto& [backup, attempt] : folder_.failed_copies)
      if (attempt.at == 0)
        attempt.at = request_.current.now;
    std::erase_if(folder_.failed_copies, [this](const auto& attempt) {
      return std::abs(request_.current.now - attempt.second.at) >=
             copy_retry.count();
    });
  }

  // Starts with the newest. A server that is down, or has a damaged file,
  // delays neither the other servers nor the other backups.
  void copy_next() {
    const auto missing = backups_to_copy(times_of_backups(own_), offered_,
                                         time_max_, target_.retention);
    for (auto time = missing.rbegin(); time != missing.rend(); ++time)
      for (const auto& [holder, backups] : offers_) {
        auto backup = backups.find(*time);
        if (backup == backups.end() || !may_copy(backup->second) ||
            folder_.held.contains(*time))
          continue;
        auto failed =
            folder_.failed_copies.find({*time, holder->offer->secret});
        if (failed == folder_.failed_copies.end())
          return attempt(*holder, backup->second);
        if (!failed->second.problem.empty())
          outcome_.failure = failed->second.problem;
      }
  }

  void attempt(const backup_holder& holder, const backup_entry& backup) {
    const auto name = backup_name(backup.created_at);
    auto ok = copy(holder, backup);
    if (ok) {
      log::info("agent.snapshot: copied a backup: file={}/{} from={}",
                target_.path, name, holder.name);
      own_[backup.created_at] = backup;
      outcome_.has_more = true;
      return;
    }
    const auto code = ok.failure().code;
    // Other findings report a server that is down.
    if (code != errc::unavailable) {
      outcome_.failure =
          name + " from " + holder.name + ": " + ok.failure().text;
      log::warn("agent.snapshot: failed to copy a backup: {}",
                outcome_.failure);
    }
    // A failure of this server's disk would repeat with every other backup.
    outcome_.has_more = code == errc::unavailable || code == errc::corrupt;
    if (outcome_.has_more)
      folder_.failed_copies[{backup.created_at, holder.offer->secret}] = {
          .problem = code == errc::corrupt ? outcome_.failure : std::string()};
  }

  status copy(const backup_holder& holder, const backup_entry& backup) {
    if (auto ok = check_space_for_copy(target_.path, backup.bytes); !ok)
      return ok;
    std::uint64_t offset = 0;
    const chunk_source next_part = [&]() -> result<std::string> {
      if (offset >= backup.bytes)
        return std::string();
      auto part = holder.read(backup.created_at, offset);
      if (part && part->empty())
        return fail(errc::corrupt, "that server failed to read it");
      offset += part ? part->size() : 0;
      return part;
    };
    auto bytes =
        add_backup(folder_, backup, request_.current.cluster.servers, [&] {
          return folder_.store->write(
              backup.created_at, next_part,
              [&](const auto& written) { return verify(backup, written); });
        });
    return bytes ? status() : bytes.failure();
  }

  // A server without the key can still keep a backup for those that have it.
  status verify(const backup_entry& backup,
                const http::range_source& written) const {
    auto file = state_.read_keys(target_.key_file);
    const auto keys = file ? *file : http::backup_keys();
    if (backup.key != no_backup_key &&
        std::ranges::count(keys, backup.key, http::backup_key_fingerprint) == 0)
      return {};
    auto facts = verify_backup(written, keys, false);
    return facts ? status() : fail(errc::corrupt, facts.failure().text);
  }

  backup_writer_state& state_;
  const copy_request& request_;
  const backup_target& target_;
  backup_folder& folder_;
  wall_ns time_max_;
  std::vector<offer> offers_;
  backup_times offered_; // by any other server
  backups_by_time own_;
  copy_outcome outcome_;
};

} // namespace

copy_outcome copy_backups(backup_writer_state& state,
                          const copy_request& request) {
  const auto& path = request.target.path;
  if (path.empty() || is_outside_servers(path, state.data_dir))
    return {};
  return backup_copier(state, request).run();
}

} // namespace praetor::actors
