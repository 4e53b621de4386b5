// Writes a data folder for what a Consul agent had. The new folder begins with
// a snapshot at the last index of Consul's log, so indexes go on from there.

#include "actors/offline/migrate.hpp"

#include "actors/agent/local_store.hpp"
#include "actors/backup/state_assessment.hpp"
#include "actors/offline/consul_folder.hpp"
#include "actors/offline/new_server.hpp"
#include "protocol/gossip/features.hpp"
#include "storage/disk/posix_disk.hpp"

#include <filesystem>
#include <ostream>

namespace praetor::actors {
namespace {

using http::cli::migration;
using http::cli::streams;

// Files that both have in the same form, and the most that one may have.
constexpr const char* shared_files[] = {"acl-tokens.json", "serf/local.keyring",
                                        "serf/remote.keyring"};
constexpr std::size_t shared_bytes_max = std::size_t{1} << 20;

void describe(const consul_server& server, std::ostream& out) {
  out << "  last entry: index " << server.last.value << ", term "
      << server.last_term.value
      << "\n  state: " << contents_of(server.state.made) << "\n";
  if (server.voters > 0)
    out << "  cluster: "
        << counted(server.voters, "voting server", "voting servers") << "\n";
  for (auto& [name, count] : server.state.left_out)
    out << "  skipped unsupported records: " << name << " (" << count << ")\n";
  for (const auto& finding : assess_import(server.state))
    out << "  warning: " << finding << "\n";
  for (auto& why : server.damaged)
    out << "  skipped a damaged snapshot, using an older one and the log: "
        << why << "\n";
}

void describe(const consul_agent& agent, std::ostream& out) {
  out << "  agent data: node ID "
      << (agent.node_id.empty() ? "(none)" : agent.node_id) << ", "
      << counted(agent.services.size(), "service", "services") << ", "
      << counted(agent.checks.size(), "check", "checks") << "\n";
  for (auto& why : agent.damaged)
    out << "  skipped an unreadable file: " << why << "\n";
}

status copy_shared_files(const std::string& from, const std::string& to) {
  storage::posix_disk disk;
  for (std::string name : shared_files) {
    auto bytes = disk.read_all(from + "/" + name, shared_bytes_max);
    if (!bytes && bytes.failure().code == errc::not_found)
      continue;
    if (!bytes)
      return bytes.failure();
    auto path = to + "/" + name;
    auto directory = storage::directory_of(path);
    if (auto ok = disk.create_directory(directory); !ok)
      return ok;
    if (auto ok = storage::replace_file(
            disk, directory, path.substr(directory.size() + 1), *bytes);
        !ok)
      return ok;
  }
  return {};
}

status write_agent(const consul_agent& agent, const std::string& to) {
  auto disk = std::make_shared<storage::posix_disk>();
  if (!agent.node_id.empty())
    if (auto ok = storage::replace_file(*disk, to, "node-id", agent.node_id);
        !ok)
      return ok;
  for (auto* name : {"/services", "/checks"})
    if (auto ok = disk->create_directory(to + name); !ok)
      return ok;
  local_files files(disk, to);
  for (auto& one : agent.services)
    if (auto ok = files.save(one); !ok)
      return ok;
  for (auto& one : agent.checks)
    if (auto ok = files.save(one); !ok)
      return ok;
  return {};
}

// Nobody may lose what is there already.
status check_is_free(const std::string& to) {
  std::error_code failed;
  bool is_free = !std::filesystem::exists(to, failed) ||
                 std::filesystem::is_empty(to, failed);
  if (failed)
    return fail(errc::io, to + ": " + failed.message());
  if (is_free)
    return {};
  return fail(errc::conflict,
              to + " is not empty: specify a new or empty directory");
}

status write_all(const migration& what, const consul_agent& agent,
                 const std::optional<consul_server>& server) {
  if (auto ok = check_is_free(what.to); !ok)
    return ok;
  auto lock = storage::directory_lock::take(what.to);
  if (!lock)
    return lock.failure();
  if (auto ok = copy_shared_files(what.from, what.to); !ok)
    return ok;
  if (auto ok = write_agent(agent, what.to); !ok)
    return ok;
  if (!server)
    return {};
  // There is no release to roll back to, so the feature gates are open.
  storage::posix_disk disk;
  for (const auto& feature : gossip::features)
    if (auto ok =
            storage::replace_file(disk, what.to + "/serf", feature.file,
                                  gossip::encode_since(gossip::known_ever));
        !ok)
      return ok;
  return write_server(
      {server->state.made, server->last, server->last_term, server->current},
      agent.node_id, what.to + "/raft");
}

// What to do with several servers, or empty.
std::string missing_choice(const migration& what, const consul_server& server) {
  if (what.to.empty() || server.voters == 1 || what.is_first)
    return {};
  return "The cluster has " +
         (server.voters == 0 ? "an unknown number of"
                             : std::to_string(server.voters)) +
         " servers, and its state must be migrated from exactly one. Use "
         "-first on the last leader, or on the server whose last entry has the "
         "highest term and index. Use -join on the others, and start them once "
         "the first is running.";
}

int refuse_migration(const streams& to, const std::string& why) {
  to.err << "Failed to migrate: " << why << "\n" << std::flush;
  return 1;
}

} // namespace

int migrate(const migration& what, const streams& to) {
  std::error_code ignored;
  if (!std::filesystem::is_directory(what.from, ignored))
    return refuse_migration(to, what.from + " is not a directory");
  bool serves = is_consul_server(what.from);
  auto agent = read_consul_agent(what.from);
  if (!agent)
    return refuse_migration(to, agent.failure().text);
  if (!serves && agent->node_id.empty())
    return refuse_migration(
        to, what.from + " is not the data directory of a Consul agent: it has "
                        "neither raft/raft.db nor node-id");
  to.out << what.from << " is the data directory of a Consul "
         << (serves ? "server" : "client agent") << ":\n";
  std::optional<consul_server> server;
  if (serves && !what.joins_others) {
    auto read = read_consul_server(what.from);
    if (!read)
      return refuse_migration(to, read.failure().text);
    server = *std::move(read);
    describe(*server, to.out);
  }
  describe(*agent, to.out);
  to.out << std::flush;
  if (what.to.empty())
    return 0;
  if (server && agent->node_id.empty())
    return refuse_migration(to, what.from + " has no node-id file");
  if (server)
    if (auto text = missing_choice(what, *server); !text.empty())
      return refuse_migration(to, text);
  if (auto ok = write_all(what, *agent, server); !ok)
    return refuse_migration(to, ok.failure().text);
  to.out << "Migrated to " << what.to
         << ". Start praetor with -data-dir=" << what.to << "\n"
         << std::flush;
  return 0;
}

} // namespace praetor::actors
