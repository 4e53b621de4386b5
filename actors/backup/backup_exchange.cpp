#include "actors/backup/backup_exchange.hpp"

#include "actors/backup/backup_store.hpp"
#include "actors/base/random.hpp"
#include "http/cloud/s3_location.hpp"

#include <caf/actor_system.hpp>
#include <caf/scoped_actor.hpp>
#include <caf/send.hpp>
#include <caf/typed_event_based_actor.hpp>
#include <openssl/crypto.h>

namespace praetor::actors {
namespace {

// Only one part is under way, so that it delays Raft's entries only briefly.
constexpr std::size_t backup_copy_part_bytes = std::size_t{512} << 10;
constexpr span backup_copy_part_timeout = std::chrono::minutes(1);

struct backup_source_deps {
  std::string secret;
  std::shared_ptr<const backup_reports> reports;
  backup_offer_listener listener;
};

std::string read_offered_part(const backup_source_deps& deps,
                              const std::string& secret, std::uint64_t backup,
                              std::uint64_t offset) {
  const auto target = deps.reports->load()->target;
  if (secret.size() != deps.secret.size() ||
      CRYPTO_memcmp(secret.data(), deps.secret.data(), secret.size()) != 0 ||
      !target || target->path.empty() || http::cloud::is_s3_url(target->path) ||
      backup == 0 || backup > INT64_MAX || offset > INT64_MAX / 2)
    return {};
  auto part = open_backup_store(target->path)
                  ->read(backup_name(static_cast<wall_ns>(backup)), offset,
                         backup_copy_part_bytes);
  return part ? *std::move(part) : std::string();
}

backup_source_actor::behavior_type
backup_source(const backup_source_deps& deps) {
  return {
      [listener = deps.listener](
          at::announce, const std::string& sender, const std::string& writer,
          const std::string& listing, const std::string& secret) {
        caf::anon_send(listener, at::announce::value, sender,
                       std::make_shared<const backup_offer>(
                           backup_offer{writer, listing, secret}));
      },
      [deps](at::read, const std::string& secret, std::uint64_t backup,
             std::uint64_t offset) {
        return read_offered_part(deps, secret, backup, offset);
      },
  };
}

result<std::string> fetch_offered_part(caf::actor_system* system,
                                       const backup_source_actor& source,
                                       const std::string& secret,
                                       wall_ns backup, std::uint64_t offset) {
  result<std::string> part = std::string();
  const caf::scoped_actor self(*system);
  self->request(source, backup_copy_part_timeout, at::read::value, secret,
                static_cast<std::uint64_t>(backup), offset)
      .receive([&](std::string& bytes) { part = std::move(bytes); },
               [&](const caf::error& cause) {
                 part = fail(errc::unavailable, system->render(cause));
               });
  return part;
}

} // namespace

backup_exchange::backup_exchange(caf::actor_system& system,
                                 io::carrier& carrier, std::string server_id)
    : system_(&system), carrier_(&carrier), server_id_(std::move(server_id)),
      secret_(make_uuid()) {}

void backup_exchange::serve(std::shared_ptr<const backup_reports> reports,
                            backup_offer_listener listener) const {
  const backup_source_deps deps{secret_, std::move(reports),
                                std::move(listener)};
  auto source =
      system_->spawn<caf::detached>([deps] { return backup_source(deps); });
  carrier_->offer(backup_source_name, caf::actor_cast<caf::actor>(source));
}

void backup_exchange::follow_servers(const leadership& raft) {
  auto previous = std::exchange(peers_, {});
  for (const auto& [id, server] : raft.servers) {
    if (!server.is_in_raft || id == server_id_)
      continue;
    auto& other = peers_[id] = {server.name, {}, previous[id].offer};
    if (!server.address.empty())
      other.source = caf::actor_cast<backup_source_actor>(carrier_->reach(
          server.address, backup_source_name, io::priority::bulk));
  }
}

void backup_exchange::send(const backup_offer& offer, const leadership& raft) {
  follow_servers(raft);
  for (const auto& [id, other] : peers_)
    if (other.source)
      caf::anon_send(other.source, at::announce::value, server_id_,
                     offer.writer, offer.listing, secret_);
}

bool backup_exchange::receive(const std::string& sender, backup_offer_ptr offer,
                              const leadership& raft) {
  follow_servers(raft);
  auto found = peers_.find(sender);
  if (found == peers_.end())
    return false;
  const auto previous = std::exchange(found->second.offer, std::move(offer));
  return !previous || *previous != *found->second.offer;
}

std::vector<backup_holder> backup_exchange::holders(const leadership& raft) {
  follow_servers(raft);
  std::vector<backup_holder> list;
  for (const auto& [id, other] : peers_)
    if (other.offer && other.source)
      list.push_back({other.name, id == raft.leader, other.offer,
                      std::bind_front(fetch_offered_part, system_, other.source,
                                      other.offer->secret)});
  return list;
}

} // namespace praetor::actors
