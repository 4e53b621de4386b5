#include "actors/node/identity.hpp"

#include "actors/agent/consul_local_files.hpp"
#include "actors/base/own_disk.hpp"
#include "actors/base/random.hpp"
#include "actors/config/host_node_id.hpp"

namespace praetor::actors {

result<std::string> find_node_id(const agent_config& config) {
  bool keep = !config.dev_mode && !config.data_dir.empty();
  auto fresh = [&] {
    if (!config.node_id.empty())
      return config.node_id;
    auto of_host =
        config.disable_host_node_id ? std::string() : host_node_id("/");
    return of_host.empty() ? make_uuid() : of_host;
  };
  if (!keep)
    return fresh();
  if (config.node_id.empty()) {
    auto known = read_node_id(config.data_dir);
    if (!known && known.failure().code == errc::corrupt)
      return bad_input("failed to setup node ID: " + known.failure().text);
    if (known || known.failure().code != errc::not_found)
      return known;
  }
  auto id = fresh();
  if (auto ok = storage::replace_file(*make_own_disk(), config.data_dir,
                                      "node-id", id);
      !ok)
    return ok.failure();
  return id;
}

std::shared_ptr<local_persistence>
open_local_files(const agent_config& config) {
  if (config.dev_mode || config.data_dir.empty())
    return nullptr;
  if (has_consul_format(config.data_dir))
    return std::make_shared<consul_local_files>(
        make_own_disk(), config.data_dir, config.node_name);
  return std::make_shared<local_files>(make_own_disk(), config.data_dir);
}

} // namespace praetor::actors
