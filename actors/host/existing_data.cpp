#include "actors/host/existing_data.hpp"

#include "actors/config/identity_files.hpp"
#include "actors/offline/new_server.hpp"
#include "actors/offline/survivor.hpp"
#include "http/pki/host_certificates.hpp"
#include "storage/state/mesh/mesh_table.hpp"

#include <algorithm>
#include <array>
#include <filesystem>
#include <unistd.h>

namespace praetor::actors {
namespace {

/// Limits the memory for inspecting a server. An unused one is far smaller.
constexpr std::uintmax_t unused_raft_bytes_max = std::uintmax_t{128} << 20;

/// In this order, what an interrupted move leaves is still unused, or empty.
constexpr std::array agent_data_names{"services", "checks", "serf", "raft",
                                      "node-id"};

bool has_data_entry(const std::string& directory, const std::string& name) {
  return ::access((directory + "/" + name).c_str(), F_OK) == 0;
}

bool pem_has_pin(const std::string& pem, const std::string& pin) {
  return std::ranges::any_of(http::parse_certificates(pem),
                             [&](const auto& certificate) {
                               return http::pin_of(*certificate) == pin;
                             });
}

bool configures_ca(const tls_protocol_settings& tls, const std::string& pin) {
  std::vector<std::string> files{tls.ca_file, tls.cert_file};
  if (!tls.ca_path.empty())
    if (auto listed = http::list_files(tls.ca_path))
      files.insert(files.end(), listed->begin(), listed->end());
  return std::ranges::any_of(files, [&](const std::string& file) {
    auto pem = http::read_file(file);
    return pem && pem_has_pin(*pem, pin);
  });
}

/// Returns why the command is not a repetition, or nothing.
std::string enrollment_conflict(const http::cli::host_setup& setup,
                                const model::host_identity& identity) {
  const auto& host = identity.host;
  const std::string role = model::to_text(host.role);
  if (setup.is_init)
    return host.join_token_id.empty()
               ? ""
               : "has already joined a cluster as a " + role;
  if (!setup.token ||
      http::join_token_id(setup.token->secret) == host.join_token_id)
    return {};
  if (setup.token->role != host.role)
    return "is already enrolled as a " + role + ", and cannot change its role";
  return {};
}

// The agent registers the services of its configuration files again.
bool has_only_configured_services(const storage::state& state,
                                  const agent_config& config) {
  std::vector<std::string> ids{"consul"};
  for (const auto& definition : config.services) {
    const auto& service = definition.service;
    ids.push_back(service.id.empty() ? service.name : service.id);
    if (!definition.sidecar_json.empty())
      ids.push_back(ids.back() + "-sidecar-proxy");
  }
  for (const auto& node : state.catalog.nodes())
    for (const auto& service : state.catalog.services_of_node(node->name))
      if (std::ranges::count(ids, service->id) == 0)
        return false;
  return true;
}

bool is_unused_cluster(const survivor& server, const agent_config& config) {
  const auto& state = server.state;
  const auto& mesh = storage::mesh_of(state);
  auto nodes = state.catalog.nodes();
  model::read_query tokens;
  tokens.kind = model::query_kind::acl_list;
  auto records = state.catalog.sessions().size() + state.queries.all().size() +
                 state.acl.find(tokens).tokens.size() + mesh.entries().size() +
                 mesh.intentions().size();
  for (const auto& shard : state.shards)
    records += shard.size();
  return records == 0 && !state.migration && !state.peerings &&
         !state.enrollment && server.damage.empty() &&
         server.members.voters.size() == 1 &&
         server.members.nonvoters.empty() && nodes.size() <= 1 &&
         (nodes.empty() || nodes.front()->address.starts_with("127.")) &&
         has_only_configured_services(state, config);
}

/// Returns nothing if the data can be set aside.
std::string describe_used_data(const agent_config& config) {
  const auto& directory = config.data_dir;
  auto files = http::list_files(directory + "/raft");
  if (!files || !has_data_entry(directory, "lock"))
    return "the data of another agent";
  std::uintmax_t bytes = 0;
  for (const auto& file : *files) {
    std::error_code failure;
    auto size = std::filesystem::file_size(file, failure);
    bytes += failure ? 0 : size;
  }
  if (bytes > unused_raft_bytes_max || !has_data_entry(directory, "node-id"))
    return "the data of a cluster";
  auto server = peek_survivor(directory);
  if (!server)
    return server.failure().code == errc::not_found
               ? ""
               : "unreadable data (" + server.failure().text + ")";
  if (is_unused_cluster(*server, config))
    return {};
  return "the data of a cluster (" + contents_of(server->state) + ")";
}

status move_data_entry(const std::string& from, const std::string& to,
                       const std::string& name) {
  if (!has_data_entry(from, name))
    return {};
  storage::posix_disk disk;
  auto ok = disk.rename(from + "/" + name, to + "/" + name);
  if (ok)
    ok = disk.sync_directory(to);
  return ok ? disk.sync_directory(from) : ok;
}

} // namespace

result<host_data> inspect_host_data(const http::cli::host_setup& setup,
                                    const agent_config& config) {
  const auto& directory = config.data_dir;
  auto start_over = "To start over, stop the agent and move " + directory +
                    " to another place.";
  auto identity = load_host_identity(directory);
  if (identity) {
    auto conflict = enrollment_conflict(setup, *identity);
    if (conflict.empty())
      return host_data::enrolled;
    return fail(errc::conflict,
                "this host " + conflict +
                    ".\nTo start it unchanged, run 'praetor cluster join' "
                    "without a token.\n" +
                    start_over);
  }
  if (identity.failure().code != errc::not_found)
    return identity.failure();
  if (!setup.is_init && !setup.token)
    return setup.token.failure();
  const bool is_server = has_data_entry(directory, "raft");
  if (!is_server && !has_data_entry(directory, "serf"))
    return host_data::none;
  const bool has_ca =
      setup.token && configures_ca(config.tls.rpc, setup.token->ca_pin);
  auto contents = describe_used_data(config);
  if (contents.empty())
    return host_data::unused;
  if (!has_ca)
    return fail(errc::conflict,
                directory + " already contains " + contents +
                    ", which was not changed.\nTo keep that cluster, use "
                    "'praetor cluster adopt', and join with its own token and "
                    "this agent's configuration.\n" +
                    start_over);
  if (is_server == (setup.token->role == model::host_role::server))
    return host_data::member;
  const std::string role = is_server ? "server" : "client";
  return fail(errc::conflict, directory + " belongs to a " + role +
                                  "; use a token with -role=" + role);
}

result<std::string> set_data_aside(const std::string& data_dir) {
  auto lock = storage::directory_lock::take(data_dir);
  if (!lock)
    return lock.failure();
  std::string name = "unused-cluster";
  for (int number = 2; has_data_entry(data_dir, name); ++number)
    name = "unused-cluster-" + std::to_string(number);
  auto aside = data_dir + "/" + name;
  if (auto ok = storage::posix_disk().create_directory(aside); !ok)
    return ok.failure();
  for (const auto* entry : agent_data_names)
    if (auto ok = move_data_entry(data_dir, aside, entry); !ok)
      return ok.failure();
  return aside;
}

status put_data_back(const std::string& data_dir, const std::string& aside) {
  auto lock = storage::directory_lock::take(data_dir);
  if (!lock)
    return lock.failure();
  auto names = agent_data_names;
  std::ranges::reverse(names);
  for (const auto* entry : names)
    if (auto ok = move_data_entry(aside, data_dir, entry); !ok)
      return ok;
  ::rmdir(aside.c_str());
  return {};
}

} // namespace praetor::actors
