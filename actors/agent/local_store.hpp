#pragma once

// The files of what an agent was told over its API: one for each service in
// DIRECTORY/services and for each check in DIRECTORY/checks, one for all TTL
// checks, DIRECTORY/expiries, and one for the latest results of checks,
// DIRECTORY/check-results. DIRECTORY/unsynced-tags has one with the ID of each
// service whose tags no server has acknowledged. A file is
//
//     u32   0x434c5250, in the file `PRLC`
//     ...   the service or check (protocol/model/local_codec.hpp)
//     u32   CRC-32C of all before it
//
// and is written aside and renamed, so that at every moment it is whole.

#include "actors/messages/interfaces.hpp"
#include "actors/runtime/loop.hpp"
#include "storage/disk/disk.hpp"

namespace praetor::actors {

/// A file of more bytes is none of ours; far above any request we take.
inline constexpr std::size_t local_file_bytes_max = 32u << 20;

/// What a kept service or check is called on disk: as much of its id as
/// people can read and a directory can hold, and a hash of all of it.
std::string local_file_name(std::string_view id);

/// Where the agent persists its services and checks.
class local_persistence {
public:
  virtual ~local_persistence() = default;

  /// What is kept. A damaged file is named in the log and left alone; an
  /// error means that the directories themselves cannot be read.
  virtual result<model::kept_local> load() = 0;

  /// Each is durable when it returns.
  virtual status save(const model::service_definition& definition) = 0;
  virtual status save(const model::kept_check& check) = 0;
  virtual status save(const model::kept_expiries& expiries) = 0;
  virtual status save(const model::saved_results& results) = 0;
  virtual status mark_tags(const std::string& id, bool is_unsynced) = 0;
  /// No error when there is no such file.
  virtual status remove_service(const std::string& id) = 0;
  virtual status remove_check(const std::string& id) = 0;
};

class local_files final : public local_persistence {
public:
  local_files(std::shared_ptr<storage::disk> on, std::string directory);

  result<model::kept_local> load() override;
  status save(const model::service_definition& what) override;
  status save(const model::kept_check& what) override;
  status save(const model::kept_expiries& what) override;
  status save(const model::saved_results& results) override;
  std::optional<model::saved_results> load_results();
  status mark_tags(const std::string& id, bool is_unsynced) override;
  std::vector<std::string> load_unsynced_tags();
  status remove_service(const std::string& id) override;
  status remove_check(const std::string& id) override;

private:
  template <class T, class Decode>
  status load_each(const std::string& directory, Decode decode,
                   std::vector<T>& into);
  status write(const std::string& directory, const std::string& name,
               std::string_view content);
  status remove(const std::string& directory, const std::string& id);

  std::shared_ptr<storage::disk> disk_;
  std::string directory_;
  std::string services_;
  std::string checks_;
};

struct local_store_state {
  local_store_state() = default;
  static inline const char* name = "local_store";
  std::shared_ptr<local_persistence> files;
};

/// `tick` renews the run marker in that data directory, from then on.
using local_store_interface =
    local_store_actor::extend<caf::reacts_to<at::tick, std::string>>;
using local_store_ptr =
    local_store_interface::stateful_pointer<local_store_state>;

/// Carries out one request after the other. Blocks, so it is spawned
/// detached.
local_store_interface::behavior_type
local_store(local_store_ptr self, std::shared_ptr<local_persistence> files);

} // namespace praetor::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(
    std::shared_ptr<praetor::actors::local_persistence>)
