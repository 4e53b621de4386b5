#include "actors/migration/mover/fence/acl_fence.hpp"

#include "actors/migration/mover/acl_reader.hpp"
#include "actors/migration/mover/fence/requests.hpp"
#include "http/json/members.hpp"
#include "http/uri.hpp"
#include "storage/state/migration/fence_plan.hpp"

namespace praetor::actors {
namespace {

// Edits Consul's own JSON, so that the fields of any release are preserved.
status write_fence_link(const mover_round& round,
                        const storage::fence_link& link,
                        const std::string& policy_id) {
  auto path = "/v1/acl/" + link.kind + "/" + http::encode_path(link.id);
  auto record = fence_request(round, "GET", path);
  if (!record)
    return unless_absent(record);
  if (!record->is_object())
    return bad_input(path + ": the response is not a JSON object");
  boost::json::array policies;
  for (const auto& policy :
       http::items_of(http::member_of(*record, "Policies")))
    if (http::text_of(policy, "ID") != policy_id)
      policies.push_back(policy);
  if (link.is_wanted)
    policies.emplace_back(boost::json::object{{"ID", policy_id}});
  record->get_object()["Policies"] = std::move(policies);
  return unless_absent(fence_request(round, "PUT", path, *record));
}

} // namespace

result<std::string> acl_fence::store_policy(mover_round& round,
                                            const std::string& rules) {
  auto existing = consul_.policy_named(model::consul_fence_name);
  if (existing && existing->rules == rules)
    return existing->id;
  auto stored = fence_request(
      round, "PUT", "/v1/acl/policy" + (existing ? "/" + existing->id : ""),
      {{"Name", model::consul_fence_name},
       {"Description", "Keys and sessions have moved to praetor"},
       {"Rules", rules}});
  if (!stored)
    return stored.failure();
  return http::text_of(*stored, "ID");
}

status acl_fence::update(mover_round& round, modify_index index) {
  if (index == 0 || index == fenced_index_)
    return {};
  // Starting from our copy saves a request for each unchanged record.
  if (consul_.size() == 0)
    consul_ = round.local().acl;
  if (auto read = read_consul_acls(round, consul_); !read)
    return read.failure();
  auto plan = storage::plan_acl_fence(consul_, round.record().consul.token,
                                      round.io().allows_by_default);
  auto policy_id = store_policy(round, plan.rules);
  if (!policy_id)
    return policy_id.failure();
  // Proves that the policy is older than any rollback, which will remove it.
  if (!plan.links.empty())
    if (auto confirmed = round.store(round.record()); !confirmed)
      return confirmed;
  status outcome;
  for (const auto& link : plan.links) {
    if (auto linked = write_fence_link(round, link, *policy_id); !linked)
      outcome = linked;
    if (auto ok = may_continue_fence(round, outcome); !ok)
      return ok;
  }
  if (outcome)
    fenced_index_ = index;
  return outcome;
}

} // namespace praetor::actors
