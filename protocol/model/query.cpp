#include "protocol/model/query.hpp"

#include "protocol/base/ascii.hpp"
#include "protocol/model/change.hpp"
#include "protocol/model/query_descriptor.hpp"

#include <algorithm>

namespace praetor::model {

const char* name_of(intention_default policy) {
  return policy == intention_default::allow ? "allow" : "deny";
}

PRAETOR_COPIES(answer_records);

interest watched_by(const read_query& query) {
  auto watched = descriptor_of(query.kind).watches(query);
  // The journal has the changes of all catalogs under one topic.
  if (query.kind == query_kind::changes)
    return watched;
  auto& topics = watched.topics;
  if (auto peer = fold(query.peer); !peer.empty()) {
    for (auto& name : topics)
      name = topic::imported(peer, name);
    topics.emplace_back(topic::peerings);
  }
  if (merges_central_config(query))
    topics.emplace_back(topic::all_config);
  return watched;
}

bool merges_central_config(const read_query& query) {
  // Local config entries do not apply to imported proxies.
  return query.merge_central_config && query.peer.empty();
}

bool reads_key(const read_query& query, std::string_view key) {
  if (query.kind == query_kind::changes)
    return std::ranges::any_of(query.changes->prefixes, [&](auto& prefix) {
      return key.starts_with(prefix);
    });
  if (query.kind == query_kind::kv_list || query.kind == query_kind::kv_keys)
    return key.starts_with(query.name);
  return query.kind == query_kind::kv_get && key == query.name;
}

bool reads_service(const read_query& query, std::string_view service) {
  if (!query.peer.empty())
    return false;
  if (query.kind == query_kind::changes)
    return std::ranges::count(query.changes->services, fold(service)) > 0;
  return has_trait(query, query_trait::of_service) &&
         equal_folded(query.name, service);
}

std::string fold(std::string_view name) {
  std::string folded(name);
  for (auto& c : folded)
    c = to_lower(c);
  return folded;
}

bool equal_folded(std::string_view a, std::string_view b) {
  return equals_ignoring_case(a, b);
}

} // namespace praetor::model
