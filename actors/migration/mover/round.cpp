#include "actors/migration/mover/round.hpp"

#include "actors/backup/consul_tools.hpp"

#include <algorithm>

namespace praetor::actors {

mover_round::mover_round(const mover_io& io, state_ptr local)
    : io_(io), local_(std::move(local)) {
  PRAETOR_ASSERT(local_->migration);
}

consul_response mover_round::call(consul_request request) const {
  request.pool = consul_pool::replica;
  if (deadline_)
    request.timeout = std::min(request.timeout, *deadline_ - io_.now());
  if (request.timeout <= span{})
    return {.failure = fail(errc::unavailable,
                            "writes have been paused for too long")};
  return io_.call(request);
}

status mover_round::propose(model::migration_command::verb_of verb,
                            std::string payload) {
  auto outcome = io_.propose(model::migration_command{
      verb, local_->migration->modified, std::move(payload)});
  if (outcome.failure.code != errc::ok)
    return outcome.failure;
  auto next = io_.local();
  if (!outcome.accepted || !next->migration ||
      next->migration->modified != outcome.index) {
    is_superseded_ = true;
    return fail(errc::conflict, "the migration has changed meanwhile");
  }
  local_ = std::move(next);
  return {};
}

status mover_round::store(const model::migration& record) {
  return propose(model::migration_command::verb_of::put,
                 encode_migration(record));
}

status mover_round::commit(const storage::import_batch& batch) {
  return propose(model::migration_command::verb_of::copy, encode_import(batch));
}

status mover_round::commit_in_parts(storage::import_batch batch) {
  for (const auto& part : split_import(std::move(batch)))
    if (auto committed = commit(part); !committed)
      return committed;
  return {};
}

status mover_round::stay_above(modify_index consul_index) {
  // More than Consul writes between two rounds.
  constexpr modify_index margin = 5000;
  if (newest_index(*local_) > consul_index + margin)
    return {};
  return commit({.index_floor = consul_index + 2 * margin});
}

result<storage::msgpack_value> json_as_record(const consul_response& from) {
  if (!from.is_ok())
    return fail(errc::unavailable, from.error_text());
  auto encoded = consul_tools().from_json(*from.body, true);
  std::string_view bytes = encoded;
  auto value = storage::read_msgpack(bytes);
  if (value && value->is_null())
    return bad_input("the response is not a JSON object or array");
  return value;
}

std::string abridged_names(const std::vector<std::string>& names) {
  constexpr std::size_t shown_max = 10;
  std::string text;
  for (std::size_t i = 0; i < std::min(names.size(), shown_max); ++i)
    text += (i == 0 ? "" : ", ") + names[i];
  if (names.size() > shown_max)
    text += " and " + std::to_string(names.size() - shown_max) + " more";
  return text;
}

} // namespace praetor::actors
