#include "storage/state/clients/limits.hpp"

namespace praetor::storage {
namespace {

bool lift_client_limit(state& on, const std::string& id,
                       model::change_set& changes) {
  auto table = std::make_shared<client_limit_table>(client_limits_of(on));
  if (!table->deadlines.erase(id))
    return false;
  table->records.erase(id);
  on.client_limits = table->records.empty() ? nullptr : std::move(table);
  changes.topics.emplace_back(model::topic::changes);
  return true;
}

} // namespace

const client_limit_table& client_limits_of(const state& from) {
  static const client_limit_table empty;
  return from.client_limits ? *from.client_limits : empty;
}

result<bool> apply_client_limit(state& on, modify_index at,
                                const model::client_limit_set& command,
                                model::change_set& changes) {
  if (command.ttl == span{})
    return lift_client_limit(on, command.id, changes);
  auto table = std::make_shared<client_limit_table>(client_limits_of(on));
  auto previous = table->find(command.id);
  if (!previous && table->records.size() >= model::client_limits_max)
    return fail(errc::too_large, "too many rate limits: the maximum is " +
                                     std::to_string(model::client_limits_max));
  const model::client_limit limit{command.id,
                                  command.rate,
                                  command.ttl,
                                  command.asked_at + command.ttl.count(),
                                  previous ? previous->created : at,
                                  at};
  table->deadlines.set(limit.id, {limit.ttl, limit.expires, at});
  table->records.put(limit.id,
                     std::make_shared<const model::client_limit>(limit));
  on.client_limits = std::move(table);
  changes.topics.emplace_back(model::topic::changes);
  return true;
}

void expire_client_limits(state& on, wall_ns upto, model::change_set& changes) {
  for (const auto& id : client_limits_of(on).deadlines.over_by(upto))
    lift_client_limit(on, id, changes);
}

status restore_client_limit(state& on, model::client_limit limit) {
  auto table = std::make_shared<client_limit_table>(client_limits_of(on));
  if (table->records.size() >= model::client_limits_max)
    return fail(errc::corrupt, "state: too many rate limits");
  if (auto ok = table->deadlines.restore(
          limit.id, {limit.ttl, limit.expires, limit.modified},
          newest_index(on));
      !ok)
    return ok;
  auto record = std::make_shared<const model::client_limit>(std::move(limit));
  table->records.put(record->id, record);
  on.client_limits = std::move(table);
  return {};
}

} // namespace praetor::storage
