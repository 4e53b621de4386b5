#include "actors/backup/restore_enrollment.hpp"

#include "http/pki/generated_tokens.hpp"
#include "http/pki/host_certificates.hpp"
#include "protocol/model/cluster_identity.hpp"
#include "storage/state/enrollment/revoked_nodes.hpp"
#include "storage/state/enrollment/table.hpp"

#include <algorithm>

namespace praetor::actors {

status prepare_enrollment(storage::state& backup, const storage::state& running,
                          wall_ns saved_at) {
  storage::revoke_lost_servers(backup, running);
  storage::remove_revoked_nodes(backup, running);
  const auto* saved = storage::trust_of(backup);
  const auto* current = storage::trust_of(running);
  if (saved == nullptr || current == nullptr ||
      saved->cluster_id == current->cluster_id)
    return {};
  if (backup.identity && running.identity &&
      running.identity->has_written(backup.identity->id)) {
    auto identity = std::make_shared<model::cluster_identity>(*backup.identity);
    identity->saved_at = saved_at;
    backup.identity = std::move(identity);
  }
  auto trust = std::make_shared<model::cluster_trust>(*saved);
  if (auto ok = http::succeed_agent_cas(*trust, *current); !ok)
    return named("its agent CA is unusable", ok.failure());
  auto tokens = running.enrollment->tokens.values("");
  std::ranges::copy(backup.enrollment->tokens.values(""),
                    std::back_inserter(tokens));
  if (auto ok = http::retain_token_root(*trust, tokens); !ok)
    return ok;
  auto table = std::make_shared<storage::enrollment_table>(*backup.enrollment);
  table->trust = std::move(trust);
  backup.enrollment = std::move(table);
  return {};
}

} // namespace praetor::actors
