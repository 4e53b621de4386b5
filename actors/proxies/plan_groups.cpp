#include "actors/proxies/plan_groups.hpp"

#include "actors/runtime/client_turns.hpp"
#include "http/xds/endpoint_update.hpp"
#include "http/xds/sharing.hpp"

#include <algorithm>

namespace praetor::actors {
namespace {

bool have_same_versions(const http::xds::resources& a,
                        const http::xds::resources& b) {
  return std::ranges::equal(a, b, [](const auto& x, const auto& y) {
    return x.first == y.first && x.second.version == y.second.version;
  });
}

// Most changes of a check's output leave the plan as it is.
void replace_plan(plan_group& group, http::xds::configuration next) {
  group.is_current = true;
  if (group.plan) {
    const auto& [resources, fault, proof, sources, listeners, is_specific] =
        group.plan->content;
    if (fault == next.fault && sources == next.sources &&
        listeners == next.own_listeners &&
        is_specific == next.is_instance_specific &&
        std::ranges::equal(resources, next.resources, have_same_versions))
      return;
    group.plan->is_replaced = true;
  }
  group.plan = std::make_shared<const shared_plan>(std::move(next));
}

void charge_group(plan_group& group) {
  const auto& proxy = *group.registration.instance.proxy;
  auto bytes =
      sizeof group + group.known.held_bytes() +
      (group.registration.upstreams.size() * sizeof(model::upstream)) +
      (2 * (proxy.upstreams_json.text.size() + proxy.config_json.size()));
  if (group.plan)
    bytes += planned_bytes(group.plan->content.resources,
                           group.plan->content.sources);
  io::bill_message(group.client);
  group.charge.update({group.client, bytes});
}

} // namespace

plan_group& plan_groups::join(stream_key member, const scoped_token& token,
                              const std::string& proxy_key,
                              const model::service& proxy,
                              const http::xds::proxy_site& site,
                              client_id client) {
  auto key = token.scope + site.envoy_version + "/" + proxy_key;
  auto found = by_key_.find(key);
  if (found == by_key_.end()) {
    auto id = static_cast<std::int32_t>(++last_id_);
    while (by_id_.contains(id))
      id = static_cast<std::int32_t>(++last_id_);
    found = by_key_
                .emplace(key,
                         plan_group{id, key, token.scope, token.reads_catalog,
                                    http::xds::proxy_registration(proxy), site})
                .first;
    by_id_[id] = &found->second;
    found->second.client = client;
    if (open_charge_)
      found->second.charge = open_charge_(id);
    charge_group(found->second);
    enqueue(found->second);
  }
  found->second.members.insert(member);
  return found->second;
}

void plan_groups::leave(stream_key member, plan_group& group) {
  group.members.erase(member);
  if (!group.members.empty())
    return;
  follow(group, group.known.questions(), false);
  by_id_.erase(group.id);
  by_key_.erase(by_key_.find(group.key));
}

void plan_groups::follow(const plan_group& group,
                         const std::vector<std::string>& queries,
                         bool follows) {
  for (const auto& query : queries) {
    const bool is_common =
        group.reads_catalog &&
        http::xds::is_common_query(query, group.site.datacenter);
    subscribe_(group, is_common ? catalog_readers : group.scope, query,
               follows);
  }
}

void plan_groups::enqueue(plan_group& group) {
  group.is_current = false;
  if (!std::exchange(group.is_queued, true))
    queue_.push_back(group.client, group.id);
}

plan_group* plan_groups::learn(const feed_news& news) {
  auto found = by_id_.find(news.call);
  if (found == by_id_.end())
    return nullptr;
  auto& group = *found->second;
  if (news.is_evicted) {
    group.refusal =
        std::make_shared<const http::xds::answer>(429, client_memory_text);
    return &group;
  }
  if (!group.known.learn(news.question, news.answer))
    return nullptr;
  if (group.is_current && group.known.affects_only_endpoints(news.question)) {
    auto next = group.plan->content;
    if (auto updated = with_updated_endpoints(next.resources, next.sources,
                                              news.question, *news.answer)) {
      next.resources = *updated;
      replace_plan(group, std::move(next));
      charge_group(group);
      return &group;
    }
  }
  enqueue(group);
  return nullptr;
}

plan_group* plan_groups::plan_next() {
  auto found = by_id_.find(queue_.pop());
  if (found == by_id_.end() || found->second->charge.is_evicted())
    return nullptr;
  auto& group = *found->second;
  group.is_queued = false;
  http::xds::mesh view(group.known, group.site);
  auto planned = configure_proxy(view, group.registration);
  auto round = group.known.conclude();
  follow(group, round.begun, true);
  follow(group, round.ended, false);
  group.refusal = round.refusal;
  if (!planned && planned.failure().code == errc::bad_input)
    group.refusal =
        std::make_shared<const http::xds::answer>(400, planned.failure().text);
  if (planned && round.is_complete)
    replace_plan(group, *std::move(planned));
  charge_group(group);
  return &group;
}

} // namespace praetor::actors
