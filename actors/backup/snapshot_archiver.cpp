// Makes and restores archives of the state. A restored state goes through the
// log in pieces, so that every server adopts it at the same index. The archive
// is decoded and checked as a whole before the first piece is proposed.

#include "actors/backup/snapshot_archiver.hpp"

#include "actors/backup/restore_keys.hpp"
#include "actors/backup/restore_parts.hpp"
#include "actors/backup/state_archive.hpp"
#include "actors/base/log_line.hpp"
#include "actors/base/wall_clock.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "http/replies.hpp"
#include "storage/state/mesh_table.hpp"

#include <caf/actor_system.hpp>

namespace praetor::actors {
namespace {

constexpr const char* left_out_header = "X-Praetor-Left-Out";

http::rendered_ptr save(snapshot_archiver_ptr self,
                        const archive_request& asked) {
  auto made = make_archive(
      *asked.state, asked.in_term, self->state.parts.wall_clock(),
      asked.for_consul ? archive_reader::consul : archive_reader::praetor);
  if (!made)
    return http::error_reply(500, made.failure().text);
  log::info("agent.snapshot: saved snapshot {} ({} bytes)", made->facts.id,
            made->bytes.size());
  auto out = std::make_shared<http::rendered>();
  out->content_type = "application/x-gzip";
  out->index = made->facts.index;
  if (!made->left_out.empty())
    out->headers.push_back({left_out_header, made->left_out});
  out->body = std::make_shared<const std::string>(std::move(made->bytes));
  return out;
}

struct restoring {
  std::string id;
  std::string bytes;    // compressed
  std::string left_out; // reported to the client
  std::uint64_t next = 0;
  model::stamp when;
  caf::typed_response_promise<http::rendered_ptr> promise;
};
using restoring_ptr = std::shared_ptr<restoring>;

void send_next(snapshot_archiver_ptr self, const restoring_ptr& job);

void give_up(snapshot_archiver_ptr self, const restoring_ptr& job,
             const std::string& why) {
  log::error("agent.snapshot: failed to restore the snapshot: {}", why);
  proposal abort{std::make_shared<const std::string>(
      model::encode(model::restore_abort{job->id}))};
  request(self, self->state.parts.cluster, at::propose::value, std::move(abort))
      .then([](const model::outcome&) {}, [](caf::error&) {});
  job->promise.deliver(http::error_reply(500, why));
}

void finish(const restoring_ptr& job) {
  log::info("agent.snapshot: restored a snapshot of {} compressed bytes",
            job->bytes.size());
  // Clients expect an empty body, so a header says what was left out.
  auto answer = std::make_shared<http::rendered>(*http::empty_reply(200));
  if (!job->left_out.empty()) {
    log::warn("agent.snapshot: the restore skipped record types that praetor "
              "does not support: {}",
              job->left_out);
    answer->headers.push_back({left_out_header, job->left_out});
  }
  job->promise.deliver(http::rendered_ptr(std::move(answer)));
}

void send_next(snapshot_archiver_ptr self, const restoring_ptr& job) {
  model::restore_part part;
  part.id = job->id;
  part.number = job->next++;
  auto from = part.number * storage::restore_part_bytes_max;
  part.bytes = job->bytes.substr(from, storage::restore_part_bytes_max);
  part.last = from + part.bytes.size() == job->bytes.size();
  bool last = part.last;
  model::command command(std::move(part));
  proposal one{std::make_shared<const std::string>(
      job->when ? model::encode(job->when, command) : model::encode(command))};
  request(self, self->state.parts.cluster, at::propose::value, std::move(one))
      .then(
          [=](const model::outcome& done) {
            if (done.failure.code != errc::ok)
              give_up(self, job, done.failure.text);
            else if (last)
              finish(job);
            else
              send_next(self, job);
          },
          [=](caf::error& why) {
            give_up(self, job, self->system().render(why));
          });
}

caf::typed_response_promise<http::rendered_ptr>
restore(snapshot_archiver_ptr self, const full_restore_request& given) {
  auto promise = self->make_response_promise<http::rendered_ptr>();
  auto stream = open_archive(*given.archive);
  if (!stream) {
    promise.deliver(http::error_reply(500, stream.failure().text));
    return promise;
  }
  if (!given.when)
    drop_key_history(*stream);
  // Older servers could not decode the state, and would continue with theirs.
  if (auto& cluster = self->state.parts.cluster_state;
      cluster && !cluster->gossip.allows(gossip::feature_id::current_api) &&
      (mesh_of(stream->state).virtual_ips.is_enabled() ||
       stream->state.peerings)) {
    promise.deliver(http::error_reply(
        503,
        "failed to restore the snapshot: its virtual IPs or peerings "
        "require the current-api feature (see 'praetor operator features')"));
    return promise;
  }
  stream->state = storage::state(); // takes memory, and was only a check
  auto job = std::make_shared<restoring>();
  job->id = self->state.parts.make_id();
  job->bytes = storage::compress_state(stream->stream);
  job->left_out = std::move(stream->left_out);
  job->when = given.when;
  job->promise = promise;
  if (job->bytes.size() > storage::restore_bytes_max)
    promise.deliver(
        http::error_reply(413, "the snapshot is too large to restore: " +
                                   std::to_string(job->bytes.size()) +
                                   " compressed bytes exceed the limit of " +
                                   std::to_string(storage::restore_bytes_max)));
  else
    send_next(self, job);
  return promise;
}

} // namespace

snapshot_archiver_actor::behavior_type
snapshot_archiver(snapshot_archiver_ptr self,
                  std::shared_ptr<snapshot_archiver_parts> parts) {
  PRAETOR_ASSERT(parts && parts->cluster);
  self->state.parts = *parts;
  return {
      [=](at::save, const archive_request& asked) { return save(self, asked); },
      [=](at::install, const full_restore_request& given) {
        return restore(self, given);
      },
      [=](at::install, const part_request& asked) {
        return restore_parts(self, asked);
      },
      [=](at::install, const keys_request& asked) {
        return restore_keys(self, asked);
      },
  };
}

snapshot_archiver_actor
spawn_snapshot_archiver(caf::actor_system& system, cluster_client_actor cluster,
                        const http::node_context& about,
                        std::shared_ptr<const shared_state> cluster_state) {
  auto parts = std::make_shared<snapshot_archiver_parts>();
  parts->cluster = std::move(cluster);
  parts->cluster_state = std::move(cluster_state);
  parts->make_id = about.make_id;
  parts->wall_clock = wall_now_ms;
  return system.spawn(snapshot_archiver, std::move(parts));
}

} // namespace praetor::actors
