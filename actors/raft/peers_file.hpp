#pragma once

// The file raft/peers.json in the data directory: after a majority of the
// servers was lost for good, an operator says in it who the servers are from
// now on. It has one of Consul's two forms:
//
//     ["10.1.0.1:8300", "10.1.0.2:8300"]
//     [{"id": "adf4238a-882b-9ddc-4a9d-5b6758e4159e",
//       "address": "10.1.0.1:8300", "non_voter": false}]
//
// Addresses alone are enough for servers that the catalogue knows.

#include "actors/messages/interfaces.hpp"
#include "actors/raft/snapshot_writer.hpp"
#include "protocol/raft/configuration.hpp"
#include "protocol/raft/log.hpp"

#include <map>
#include <string>
#include <string_view>

namespace praetor::actors {

inline constexpr const char* peers_file_name = "peers.json";

/// Explains that file to operators, and lies beside it.
inline constexpr const char* peers_info_name = "peers.info";
extern const std::string_view peers_info;

/// Far more than the largest number of servers needs.
inline constexpr std::size_t peers_file_bytes_max = 256u << 10;

/// The ids of servers by "host:port".
using server_addresses = std::map<std::string, node_id>;

/// `errc::bad_input` names what is wrong with the file.
result<raft::configuration> parse_peers(std::string_view text,
                                        const server_addresses& known);

/// The optional field of the first entry; see `raft::child_generation`.
std::string peers_nonce(std::string_view text);

/// A file that names these voters.
std::string format_peers(const std::vector<node_id>& servers,
                         const std::string& nonce = {});

/// Applies the entries after the state up to that one, committed or not.
/// Fails at an entry of a newer release.
status apply_log(storage::state& to, const raft::log& log, log_index upto);

/// The servers that the catalogue has after all entries of the log, committed
/// or not.
server_addresses find_servers(const storage::state& state,
                              const raft::log& log);

/// The last configuration of the log, or else that of the snapshot before it.
raft::configuration latest_members(const raft::configuration& of_snapshot,
                                   const raft::log& log);

/// Turns configurations up to that term into no-ops. Index and term stay, by
/// which servers compare their logs.
void void_members(std::vector<raft::entry>& entries, term upto);

/// Makes `members` the configuration of a server that does not run: its
/// snapshot names them, and the log behind it no others. Of the log's entries
/// none is taken for committed: the survivors may have different ones, and the
/// first leader decides, as after every election.
status replace_members(const raft::configuration& members,
                       snapshot_files& files, state_ptr& state, raft::log& log);

} // namespace praetor::actors
