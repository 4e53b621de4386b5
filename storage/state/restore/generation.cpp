#include "storage/state/restore/generation.hpp"

#include "protocol/model/cluster_identity.hpp"

namespace praetor::storage {

void begin_generation(state& on, modify_index at,
                      const model::generation_begin& command,
                      model::change_set& changes) {
  if (on.identity && on.identity->id.generation == command.generation)
    return;
  model::cluster_identity identity{{0, command.generation}};
  identity.index_origin = model::index_origin_of(at, command.now);
  if (on.identity || command.parent) {
    identity = model::recovered(
        on.identity ? *on.identity
                    : model::cluster_identity{{0, command.parent.value_or(0)}},
        command.generation);
    identity.recovered_at = at;
    // Every result may have lost changes, so each gets a new index.
    on.restored =
        model::index_after_loss(at, command.now, identity.index_origin);
    on.ahead += on.restored - at;
    changes.everything = true;
  }
  if (identity.id.cluster == 0)
    identity.id.cluster = command.cluster;
  on.identity =
      std::make_shared<const model::cluster_identity>(std::move(identity));
}

void prepare_succession(state& backup, const state& running,
                        bool may_store_identity, wall_ns now) {
  if (!running.identity && !may_store_identity) {
    backup.identity = nullptr;
    return;
  }
  const auto source =
      backup.identity ? backup.identity->id : model::generation_id{};
  // A backup without an ID may come from any cluster.
  if (source.key() != 0 && running.identity &&
      running.identity->has_written(source))
    return;
  const auto newest = newest_index(backup);
  backup.ahead +=
      model::index_after_loss(
          newest, now, backup.identity ? backup.identity->index_origin : 0) -
      newest;
}

status store_identity(state& on, std::string_view bytes) {
  auto identity = model::decode_cluster_identity(bytes);
  if (!identity)
    return identity.failure();
  on.identity =
      std::make_shared<const model::cluster_identity>(*std::move(identity));
  return {};
}

} // namespace praetor::storage
