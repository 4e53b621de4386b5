#include "actors/agent/consul_local_files.hpp"

#include "actors/base/log_line.hpp"
#include "actors/base/wall_clock.hpp"
#include "http/records/operator/snapshot_archive.hpp"
#include "protocol/base/uuid.hpp"
#include "protocol/model/mesh/sidecar.hpp"
#include "storage/disk/posix_disk.hpp"

#include <openssl/evp.h>

#include <filesystem>

namespace praetor::actors {
namespace {

constexpr const char* consul_format_marker = "consul-format";
constexpr const char* consul_services = "/services";
constexpr const char* consul_checks = "/checks";
constexpr const char* consul_check_states = "/checks/state";
constexpr std::size_t md5_digits = 32;

bool path_exists(const std::string& path) {
  std::error_code ignored;
  return std::filesystem::exists(path, ignored);
}

// Consul names a file after a hash of the ID. Other files are temporary.
bool is_consul_file_name(const std::string& name) {
  return name.size() >= md5_digits &&
         name.find_first_not_of("0123456789abcdef") == std::string::npos;
}

// Consul up to 1.10 only knows the MD5 name. Later releases rename such a file
// to its SHA-256 name.
std::string consul_file_name(const std::string& directory,
                             const std::string& id) {
  auto sha256_name = http::sha256(id);
  std::array<unsigned char, md5_digits / 2> md5{};
  if (path_exists(directory + "/" + sha256_name) ||
      EVP_Digest(id.data(), id.size(), md5.data(), nullptr, EVP_md5(),
                 nullptr) != 1)
    return sha256_name;
  return to_hex(std::string(md5.begin(), md5.end()));
}

template <class Record>
result<std::vector<Record>>
decode_consul_directory(storage::disk& disk, const std::string& directory,
                        result<Record> (*decode)(std::string_view),
                        std::vector<std::string>& damaged) {
  std::vector<Record> records;
  if (!path_exists(directory))
    return records;
  auto names = disk.list(directory);
  if (!names)
    return names.failure();
  std::erase_if(*names, std::not_fn(is_consul_file_name));
  for (const auto& name : *names) {
    auto path = (std::filesystem::path(directory) / name).string();
    auto text = disk.read_all(path, local_file_bytes_max);
    if (!text)
      return text.failure();
    if (auto record = decode(*text))
      records.push_back(*std::move(record));
    else
      damaged.push_back(path + ": " + record.failure().text);
  }
  return records;
}

// Consul marks the sidecar, whereas praetor marks the service that owns it.
std::vector<model::service_definition>
link_sidecars(const std::vector<http::persisted_service>& files) {
  std::set<std::string> sidecar_ids;
  for (const auto& file : files)
    if (file.is_sidecar)
      sidecar_ids.insert(file.definition.service.id);
  std::vector<model::service_definition> services;
  for (const auto& file : files) {
    auto& definition = services.emplace_back(file.definition);
    if (sidecar_ids.contains(model::sidecar_id(definition.service.id)))
      definition.sidecar_json = "{}";
  }
  return services;
}

} // namespace

status adopt_consul_format(const std::string& data_dir) {
  storage::posix_disk disk;
  auto has_consul_files = [&](const char* subdirectory) {
    auto names = disk.list(data_dir + subdirectory);
    return names && std::ranges::any_of(*names, is_consul_file_name);
  };
  if (!path_exists(data_dir + "/serf/local.snapshot") &&
      !has_consul_files(consul_services) && !has_consul_files(consul_checks))
    return {};
  return storage::replace_file(
      disk, data_dir, consul_format_marker,
      "praetor stores services and checks here in Consul's format.\n");
}

bool has_consul_format(const std::string& data_dir) {
  return path_exists(data_dir + "/" + consul_format_marker);
}

result<model::kept_local> read_consul_files(storage::disk& disk,
                                            const std::string& data_dir,
                                            std::vector<std::string>& damaged) {
  auto services = decode_consul_directory(disk, data_dir + consul_services,
                                          http::decode_service_file, damaged);
  if (!services)
    return services.failure();
  auto checks = decode_consul_directory(disk, data_dir + consul_checks,
                                        http::decode_check_file, damaged);
  if (!checks)
    return checks.failure();
  auto states = decode_consul_directory(disk, data_dir + consul_check_states,
                                        http::decode_check_state_file, damaged);
  if (!states)
    return states.failure();
  model::kept_expiries expiries;
  for (auto& check : *checks) {
    if (check.definition.ttl == span())
      continue;
    // As in Consul, a check without a state file counts as expired.
    auto& expires_ms = expiries.by_check[check.definition.id];
    auto state = std::ranges::find(*states, check.definition.id,
                                   &http::persisted_check_state::check_id);
    if (state == states->end())
      continue;
    check.status = state->status;
    check.output = state->output;
    expires_ms = state->expires_seconds * std::milli::den;
  }
  return model::kept_local{link_sidecars(*services), *std::move(checks),
                           std::move(expiries)};
}

consul_local_files::consul_local_files(std::shared_ptr<storage::disk> disk,
                                       std::string data_dir, std::string node)
    : disk_(std::move(disk)), data_dir_(std::move(data_dir)),
      node_(std::move(node)) {}

result<model::kept_local> consul_local_files::load() {
  for (const auto* subdirectory : {consul_services, consul_check_states})
    if (auto ok = disk_->create_directory(data_dir_ + subdirectory); !ok)
      return ok.failure();
  std::vector<std::string> damaged;
  auto local = read_consul_files(*disk_, data_dir_, damaged);
  if (!local)
    return local;
  for (const auto& cause : damaged)
    log::error("agent: failed to load a state file, skipping it: {}", cause);
  for (const auto& definition : local->services)
    track_sidecar(definition);
  for (const auto& check : local->checks)
    if (const auto& id = check.definition.id; check.definition.ttl != span())
      ttl_states_[id] = {id, check.status, check.output,
                         local->expiries.by_check[id] / std::milli::den};
  local->results = local_files(disk_, data_dir_).load_results();
  local->unsynced_tags = local_files(disk_, data_dir_).load_unsynced_tags();
  return local;
}

bool consul_local_files::track_sidecar(const model::service_definition& owner) {
  auto id = model::sidecar_id(owner.service.id);
  return owner.sidecar_json.empty() ? sidecar_ids_.erase(id) > 0
                                    : sidecar_ids_.insert(id).second;
}

status
consul_local_files::write_service(const model::service_definition& definition) {
  const auto& id = definition.service.id;
  return write(
      consul_services, id,
      http::encode_service_file({definition, sidecar_ids_.contains(id)}));
}

status consul_local_files::save(const model::service_definition& definition) {
  if (auto ok = write_service(definition); !ok || !track_sidecar(definition))
    return ok;
  // A sidecar that was saved before its owner still lacks its mark.
  auto directory = data_dir_ + consul_services;
  auto name =
      consul_file_name(directory, model::sidecar_id(definition.service.id));
  auto text = disk_->read_all(directory + "/" + name, local_file_bytes_max);
  if (!text)
    return text.failure().code == errc::not_found ? status() : text.failure();
  auto sidecar = http::decode_service_file(*text);
  return sidecar ? write_service(sidecar->definition) : sidecar.failure();
}

status consul_local_files::save(const model::kept_check& check) {
  const auto& id = check.definition.id;
  auto ok = write(consul_checks, id, http::encode_check_file(check, node_));
  if (!ok || check.definition.ttl == span())
    return ok;
  auto ttl = std::chrono::floor<std::chrono::seconds>(check.definition.ttl);
  auto& state = ttl_states_[id];
  state = {id, check.status, check.output,
           (wall_now_ms() / std::milli::den) +
               static_cast<std::uint64_t>(ttl.count())};
  return write(consul_check_states, id, http::encode_check_state_file(state));
}

status consul_local_files::save(const model::saved_results& results) {
  return local_files(disk_, data_dir_).save(results);
}

status consul_local_files::save(const model::kept_expiries& expiries) {
  for (const auto& [id, expires_ms] : expiries.by_check) {
    auto found = ttl_states_.find(id);
    auto expires_seconds = expires_ms / std::milli::den;
    if (found == ttl_states_.end() ||
        found->second.expires_seconds >= expires_seconds)
      continue;
    found->second.expires_seconds = expires_seconds;
    if (auto ok = write(consul_check_states, id,
                        http::encode_check_state_file(found->second));
        !ok)
      return ok;
  }
  return {};
}

status consul_local_files::mark_tags(const std::string& id, bool is_unsynced) {
  return local_files(disk_, data_dir_).mark_tags(id, is_unsynced);
}

status consul_local_files::remove_service(const std::string& id) {
  sidecar_ids_.erase(model::sidecar_id(id));
  return remove(consul_services, id);
}

status consul_local_files::remove_check(const std::string& id) {
  ttl_states_.erase(id);
  auto ok = remove(consul_check_states, id);
  return ok ? remove(consul_checks, id) : ok;
}

status consul_local_files::write(const char* subdirectory,
                                 const std::string& id, std::string_view text) {
  if (text.size() > local_file_bytes_max)
    return fail(errc::too_large, "the definition exceeds the size limit of " +
                                     std::to_string(local_file_bytes_max));
  auto directory = data_dir_ + subdirectory;
  return storage::replace_file(*disk_, directory,
                               consul_file_name(directory, id), text);
}

status consul_local_files::remove(const char* subdirectory,
                                  const std::string& id) {
  auto directory = data_dir_ + subdirectory;
  auto ok = disk_->remove(directory + "/" + consul_file_name(directory, id));
  if (ok)
    return disk_->sync_directory(directory);
  return ok.failure().code == errc::not_found ? status() : ok;
}

} // namespace praetor::actors
