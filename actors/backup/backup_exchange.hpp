#pragma once

// How servers learn of each other's backups, and read them.
//
// Each server sends an offer to the others in its Raft configuration, and they
// fetch what they lack. An offer has a secret that reads must present. So
// backups go only where the Raft log goes, even if the transport has no TLS, or
// admits the servers of other datacenters.

#include "actors/backup/backup_report.hpp"
#include "actors/messages/interfaces.hpp"
#include "actors/messages/raft_status.hpp"
#include "actors/transport/carrier.hpp"

namespace praetor::actors {

inline constexpr auto backup_source_name = caf::atom("backups");

/// The backups of its cluster that a server has in a directory of its own.
struct backup_offer {
  std::string writer;  // the ID under which it keeps them
  std::string listing; // from `encode_backup_listing`; empty: it has none
  std::string secret = {};
  bool operator==(const backup_offer&) const = default;
};

using backup_offer_ptr = std::shared_ptr<const backup_offer>;

/// Another server and its latest offer.
struct backup_holder {
  std::string name;
  bool leads = false;
  backup_offer_ptr offer;
  /// Returns the part of a backup at an offset, or nothing if the server cannot
  /// read it. Blocks.
  std::function<result<std::string>(wall_ns backup, std::uint64_t offset)> read;
};

using backup_source_actor = caf::typed_actor<
    /// An offer: the sender's node ID, its writer ID, listing and secret.
    caf::reacts_to<at::announce, std::string, std::string, std::string,
                   std::string>,
    /// See `backup_holder::read`: the secret, the backup's time and the offset.
    caf::replies_to<at::read, std::string, std::uint64_t,
                    std::uint64_t>::with<std::string>>;

using backup_offer_listener = caf::typed_actor<
    /// The offer of the server with this node ID.
    caf::reacts_to<at::announce, std::string, backup_offer_ptr>>;

/// One server's view of the offers. It belongs to one actor.
class backup_exchange {
public:
  backup_exchange(caf::actor_system& system, io::carrier& carrier,
                  std::string server_id);

  /// Serves the directory of `reports` to other servers, on a thread of its
  /// own. Must be called before the carrier starts.
  void serve(std::shared_ptr<const backup_reports> reports,
             backup_offer_listener listener) const;
  void send(const backup_offer& offer, const leadership& raft);
  /// Returns whether it is news from a server of this cluster.
  bool receive(const std::string& sender, backup_offer_ptr offer,
               const leadership& raft);
  /// Includes servers that are down, whose disks still have their backups.
  std::vector<backup_holder> holders(const leadership& raft);

private:
  struct peer {
    std::string name;
    backup_source_actor source; // null while its address is unknown
    backup_offer_ptr offer;
  };

  void follow_servers(const leadership& raft);

  caf::actor_system* system_;
  io::carrier* carrier_;
  std::string server_id_;
  std::string secret_;
  std::map<std::string, peer> peers_; // by node ID
};

} // namespace praetor::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::backup_offer_ptr)
