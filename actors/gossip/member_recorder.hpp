#pragma once

// The files DIRECTORY/serf/members and, on servers, wan_members: the members
// that a node knows in each pool, to rejoin them after a restart. Each is
// written to a temporary file and renamed, so it is never incomplete:
//
//     u32   0x4d4c5250, in the file `PRLM`
//     ...   the members (protocol/model/known_members.cpp)
//     u32   CRC-32C of all before it

#include "actors/messages/gossip_interfaces.hpp"
#include "actors/runtime/loop.hpp"
#include "protocol/model/known_members.hpp"
#include "storage/disk/disk.hpp"

namespace praetor::actors {

/// Changes are collected for this long and written together: when a cluster
/// starts, all its members join within a moment. Servers are written at once.
inline constexpr span member_write_delay = std::chrono::seconds(1);

/// More than `known_members_max` members with the longest names need.
inline constexpr std::size_t member_file_bytes_max = 256u << 10;

class member_file {
public:
  member_file(std::shared_ptr<storage::disk> on, std::string directory,
              std::string name = "members");

  /// Empty if there is no file, or a damaged one, which is logged.
  model::known_members load();
  status save(const model::known_members& what);

private:
  std::shared_ptr<storage::disk> disk_;
  std::string directory_;
  std::string name_;
};

struct member_recorder_state {
  member_recorder_state() = default;
  static inline const char* name = "member_recorder";

  std::shared_ptr<member_file> file;
  std::string self;
  std::map<std::string, model::known_member> known; // by name
  bool left = false;
  bool due = false; // a write is scheduled
};

using member_recorder_ptr =
    member_recorder_actor::stateful_pointer<member_recorder_state>;

/// Writes to the disk, so it must not run on a loop.
member_recorder_actor::behavior_type
member_recorder(member_recorder_ptr self, std::shared_ptr<member_file> file,
                const std::string& name);

} // namespace praetor::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(std::shared_ptr<praetor::actors::member_file>)
