// Indexes the groups of blocking queries by the keys and topics that they
// watch.

#include "actors/serving/blocking_queries.hpp"

namespace praetor::actors {
namespace {

void remove_from(blocking_queries_state::group_index& index,
                 const std::string& key,
                 blocking_queries_state::group* waiting) {
  auto found = index.find(key);
  PRAETOR_ASSERT(found != index.end());
  found->second.erase(waiting);
  if (found->second.empty())
    index.erase(found);
}

} // namespace

void blocking_queries_state::link(group* waiting) {
  everybody.insert(waiting);
  auto& interest = waiting->interest;
  switch (interest.what) {
  case model::interest::shape::key:
    by_key[interest.key].insert(waiting);
    break;
  case model::interest::shape::key_prefix:
    by_prefix[interest.key].insert(waiting);
    ++prefix_lengths[interest.key.size()];
    break;
  case model::interest::shape::topics:
    for (auto& topic : interest.topics)
      by_topic[topic].insert(waiting);
    break;
  }
}

// Logins are frequent and edits are rare, so only edits visit all groups.
void blocking_queries_state::note_edited_permissions(
    const state_ptr& published) {
  if (published->acl.changed() == checked_acl.changed())
    return;
  if (storage::has_edited_permissions(checked_acl, published->acl))
    changes.push_back({published, {{nullptr, ""}}, 0, checked_acl.changed()});
  checked_acl = published->acl;
}

void blocking_queries_state::unlink(group* waiting) {
  everybody.erase(waiting);
  auto& interest = waiting->interest;
  switch (interest.what) {
  case model::interest::shape::key:
    remove_from(by_key, interest.key, waiting);
    break;
  case model::interest::shape::key_prefix:
    remove_from(by_prefix, interest.key, waiting);
    if (--prefix_lengths[interest.key.size()] == 0)
      prefix_lengths.erase(interest.key.size());
    break;
  case model::interest::shape::topics:
    for (auto& topic : interest.topics)
      remove_from(by_topic, topic, waiting);
    break;
  }
}

} // namespace praetor::actors
