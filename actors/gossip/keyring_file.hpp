#pragma once

// A pool's keys on disk, in Consul's format: a JSON list of keys in base64, of
// which the first one encrypts. Only the owner may read the file.

#include "protocol/gossip/keyring.hpp"
#include "storage/disk/disk.hpp"

namespace praetor::actors {

struct agent_config;

/// A file larger than this is not a list of keys.
inline constexpr std::size_t keyring_file_bytes_max = 16'384;

class keyring_file {
public:
  /// `name`: "local.keyring", or "remote.keyring" in the WAN.
  keyring_file(std::shared_ptr<storage::disk> on, std::string directory,
               std::string name)
      : disk_(std::move(on)), directory_(std::move(directory)),
        name_(std::move(name)) {}

  /// The saved keys; none if there is no file. `errc::corrupt` names the file.
  result<gossip::keyring> load() const;
  /// Durable when it returns.
  status save(const gossip::keyring& ring) const;
  std::string path() const { return directory_ + "/" + name_; }

private:
  std::shared_ptr<storage::disk> disk_;
  std::string directory_;
  std::string name_;
};

/// The keys that an agent with this configuration would load at its start.
result<gossip::keyring> load_saved_lan_keyring(const agent_config& config);

} // namespace praetor::actors
