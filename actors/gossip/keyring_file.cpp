#include "actors/gossip/keyring_file.hpp"

#include "actors/config/config.hpp"
#include "http/json/read.hpp"
#include "http/json/write.hpp"
#include "storage/disk/posix_disk.hpp"

#include <boost/json.hpp>

namespace praetor::actors {

result<gossip::keyring> keyring_file::load() const {
  auto bytes = disk_->read_all(path(), keyring_file_bytes_max);
  if (!bytes && bytes.failure().code == errc::not_found)
    return gossip::keyring();
  if (!bytes)
    return bytes.failure();
  auto broken = [&](const std::string& why) {
    return fail(errc::corrupt, path() + ": " + why);
  };
  auto list = http::parse_json_document(*bytes);
  if (!list)
    return broken("the keyring file is not a JSON list of keys: " +
                  list.failure().text);
  if (!list->is_array())
    return broken("the keyring file is not a JSON list of keys");
  gossip::keyring ring;
  for (auto& one : list->get_array()) {
    if (!one.is_string())
      return broken("a key in the keyring file is not a string");
    auto key = http::decode_base64(std::string_view(one.get_string()));
    if (!key)
      return broken(key.failure().text);
    if (auto ok = ring.install(*key); !ok)
      return broken(ok.failure().text);
  }
  if (ring.empty())
    return broken("the keyring file contains no keys");
  return ring;
}

status keyring_file::save(const gossip::keyring& ring) const {
  std::string text;
  http::json_writer json(text, true);
  json.begin_array();
  for (auto& key : ring.keys())
    json.base64(key);
  json.end_array();
  return storage::replace_file(*disk_, directory_, name_, text);
}

result<gossip::keyring> load_saved_lan_keyring(const agent_config& config) {
  if (config.encryption.disable_keyring_file || config.data_dir.empty())
    return gossip::keyring();
  return keyring_file(std::make_shared<storage::posix_disk>(),
                      config.data_dir + "/serf", "local.keyring")
      .load();
}

} // namespace praetor::actors
