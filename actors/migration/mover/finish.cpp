#include "actors/migration/mover/finish.hpp"

#include "actors/migration/mover/rescue.hpp"
#include "actors/migration/mover/rollback.hpp"
#include "storage/state/kv/key_reads.hpp"

namespace praetor::actors {
namespace {

result<std::string> rescue_at_finish(const mover_round& round,
                                     const std::string& intro,
                                     const lost_data& data,
                                     rescue_source source) {
  auto saved = rescue(round, "finish", data, source);
  return saved ? intro + *saved : saved;
}

result<std::string> rescue_without_consul(const mover_round& round,
                                          const error& cause) {
  auto text = "Consul cannot be read (" + cause.text + "). ";
  if (!round.record().is_consul_home())
    return text +
           "Writes that it has received since the cut-over are not "
           "saved, and its fence may be incomplete. Do not start it again.";
  text += "Its current keys and sessions are not saved. If it is lost, restore "
          "your latest backup with 'praetor snapshot restore -only=kv/ FILE'. ";
  auto copy = read_consul_copy(round);
  // Importing a copy from before the rollback would undo newer writes.
  if (round.record().epoch > 0 &&
      (!copy || copy->applied < kv_changed(round.local())))
    return text + "praetor keeps the keys that it had at the last rollback.";
  if (!copy)
    return text + "This server has no older snapshot: " + copy.failure().text;
  auto data = application_data(*copy);
  if (data.is_empty())
    return text + "The last snapshot that this server read has no keys.";
  return rescue_at_finish(round,
                          text + "An older snapshot, of index " +
                              std::to_string(copy->applied) + ", has ",
                          data, rescue_source::last_consul_copy);
}

// Empty unless Consul has lost data of which this server has a snapshot.
result<std::string> rescue_copy_from_before_loss(const mover_round& round) {
  if (!round.record().is_consul_home() || !has_copy_from_before_loss(round))
    return std::string();
  const std::string text = "Consul has lost data during the migration. ";
  auto copy = read_consul_copy(round);
  if (!copy)
    return text + "Its older snapshot is unreadable: " + copy.failure().text;
  auto data = application_data(*copy);
  if (data.is_empty())
    return text + "The last snapshot that this server read has no keys.";
  auto saved = rescue(round, "finish-before-loss", data,
                      rescue_source::last_consul_copy);
  if (!saved)
    return saved;
  return text + "An older snapshot, whose values may be outdated, has " +
         *saved;
}

} // namespace

result<std::string> rescue_before_finish(mover_round& round,
                                         consul_replica& replica) {
  auto snapshot = replica.read_snapshot(round);
  if (!snapshot)
    return rescue_without_consul(round, snapshot.failure());
  lost_data data;
  if (round.record().is_consul_home()) {
    data = application_data(snapshot->content.made);
    std::erase_if(data.records, [](const model::change& record) {
      return record.kind != model::change_kind::key &&
             record.kind !=
                 model::change_kind::session; // the rest is replicated
    });
  } else {
    data = list_direct_writes(round, snapshot->content);
  }
  std::ranges::copy(replica.unsupported(),
                    std::back_inserter(data.other_labels));
  std::ranges::copy(round.io().unmirrored,
                    std::back_inserter(data.other_labels));
  auto older = rescue_copy_from_before_loss(round);
  if (!older || data.is_empty())
    return older;
  auto saved = rescue_at_finish(round, "praetor loses access to ", data,
                                rescue_source::consul);
  return saved && !older->empty() ? *saved + "\n" + *older : saved;
}

} // namespace praetor::actors
