// Moves data between the replicated state and the streams of the peerings.

#include "actors/base/wall_clock.hpp"
#include "actors/messages/job_board.hpp"
#include "actors/peering/manager.hpp"
#include "http/pki/certificates.hpp"
#include "http/records/definitions/later_records.hpp"
#include "storage/state/peering/trust.hpp"

namespace praetor::actors {
namespace {

constexpr job_kind peering_export_job{
    .name = "peering-export",
    .problem = "Failed to export an instance to a peer",
    .advice = "Correct the registration of that instance.",
    .grace = {},
    .expiry = std::chrono::minutes(5),
    .is_leader_only = true};

// The stream reconnects after each failure, so it may look healthy.
constexpr job_kind peering_import_job{
    .name = "peering-import",
    .problem = "Failed to import from a peer",
    .advice = "Correct or stop exporting that record in the peer.",
    .level = health::severity::error,
    .grace = std::chrono::seconds(5),
    .expiry = std::chrono::seconds(45),
    .is_leader_only = true,
    .must_recur = true};

// Flow control keeps a correct peer far below this.
constexpr std::size_t peer_unread_bytes_max = 2 * model::imported_bytes_max;

status check_peer_roots(const storage::state& state,
                        const storage::peer_data& stored,
                        const model::trust_bundle& bundle) {
  // Envoy would reject a whole listener for one malformed root.
  for (auto& root : bundle.roots) {
    std::size_t blocks = 0;
    for (auto at = root.find("-----BEGIN"); at != root.npos;
         at = root.find("-----BEGIN", at + 1))
      ++blocks;
    if (blocks == 0 || http::parse_certificates(root).size() != blocks)
      return bad_input("a root of the trust bundle is not a PEM certificate");
  }
  return storage::check_trust_domain(state, stored, bundle);
}

} // namespace

void peering_manager::open_stream(connection_id id, peer& remote) {
  PRAETOR_ASSERT(!remote.is_writing);
  auto* link = find(id);
  auto stored = storage::find_peer(*newest(), remote.name);
  if (!link || link->step == phase::closing || !stored)
    return;
  link->step = phase::streaming;
  link->peer_name = remote.name;
  link->secret = stored->peering->secrets.active;
  link->stream = std::make_unique<peering::stream>(
      stored->peering->id, storage::inventory_of(stored->catalog));
  link->deadline = io_.now() + peering::silence_max;
  io_.set_reading(id, true);
  remote.link = id;
  remote.status.is_connected = true;
  // The exporter must know the exports before it sees the peer's inventory.
  send_exports(remote);
  io_.post([this, id] { read_frames(id); });
}

void peering_manager::send_exports(peer& remote) {
  auto* link = find(remote.link);
  if (!link || !link->stream)
    return;
  auto state = newest();
  // A deletion or a restore may be applied before this actor is notified.
  auto stored = storage::find_peer(*state, remote.name);
  if (!stored || stored->peering->secrets.active != link->secret)
    return;
  for (auto& skipped :
       link->tracker.update(*state, *stored->peering, config_.datacenter,
                            link->stream->exports)) {
    process_jobs().fail(peering_export_job, remote.name + ": " + skipped.text,
                        remote.name);
    log::warn("agent.server.peering: failed to export an instance: "
              "peer_name={} error=\"{}\"",
              remote.name, skipped.text);
  }
  auto bytes = link->stream->take_output(io_.now());
  if (bytes.empty())
    return;
  remote.status.last_send = wall_now();
  if (io_.send(remote.link, bytes) > peer_unread_bytes_max)
    close(remote.link, fail(errc::too_large, "the peer does not read"));
}

void peering_manager::store_import(peer& remote,
                                   const storage::peer_data& stored) {
  auto* link = find(remote.link);
  auto* batch = link && link->stream ? link->stream->next_import() : nullptr;
  if (!batch)
    return;
  auto done = [this, id = remote.link,
               name = remote.name](const status& written) {
    if (!written) {
      const auto& cause = written.failure().text;
      process_jobs().fail(peering_import_job, name + ": " + cause, name);
      return close_with(id, peering::goodbye{"failed to import: " + cause});
    }
    if (auto* same = find(id); same && same->stream)
      same->stream->on_imported();
  };
  auto valid = http::check_imported_json(*batch);
  if (valid && batch->bundle)
    valid = check_peer_roots(*newest(), stored, *batch->bundle);
  if (!valid)
    return done(valid);
  write(remote, *batch, done);
}

} // namespace praetor::actors
