#include "storage/state/history/hidden_versions.hpp"

#include <map>

namespace praetor::storage {
namespace {

using model::change;
using model::kv_entry;

void hide_version(std::shared_ptr<const void>& version) {
  if (version)
    version =
        model::without_value(*static_cast<const kv_entry*>(version.get()));
}

// Changes from before a token's creation. Whether the token may see the value
// that one has written depends on the next change of the same key.
class undecided_values {
public:
  explicit undecided_values(modify_index first) : first_visible_(first) {}

  void add(change& one) { by_key_[one.now<kv_entry>()->key] = &one; }

  void note_next(const change& next) {
    auto found = by_key_.find(next.any<kv_entry>().key);
    if (found == by_key_.end())
      return;
    auto& earlier = *found->second;
    if (next.index <= first_visible_ || !next.before ||
        *next.old<kv_entry>() != *earlier.now<kv_entry>())
      hide_version(earlier.after);
    by_key_.erase(found);
  }

  void decide_rest(const state& from) {
    std::erase_if(by_key_, [&](const auto& item) {
      auto current = from.shard_for(item.first).get(item.first);
      return current && *current == *item.second->template now<kv_entry>();
    });
    if (!by_key_.empty())
      search(from.journal);
    for (auto& [key, one] : by_key_)
      hide_version(one->after);
  }

private:
  void search(const journal& history) {
    model::change_filter keys{.kinds = {model::change_kind::key}};
    if (by_key_.size() == 1)
      keys.key = by_key_.begin()->first;
    modify_index oldest = UINT64_MAX;
    for (const auto& [key, one] : by_key_)
      oldest = std::min(oldest, one->index);
    history.each_after(oldest, keys, [&](const change& next) {
      if (next.kind != model::change_kind::key)
        return true;
      auto found = by_key_.find(next.any<kv_entry>().key);
      if (found != by_key_.end() && next.index > found->second->index)
        note_next(next);
      return !by_key_.empty();
    });
  }

  modify_index first_visible_;
  std::map<std::string, change*> by_key_;
};

} // namespace

modify_index first_visible_index(const state& from,
                                 const model::authorizer& who) {
  auto token = from.acl.token(who.accessor());
  if (!token)
    return newest_index(from);
  // The anonymous token is as old as the cluster, but is granted to nobody
  // before it gets rights.
  return token->accessor == model::anonymous_token_id ? token->modified
                                                      : token->created;
}

void hide_earlier_values(const state& from, const model::authorizer& who,
                         std::vector<change>& changes) {
  const auto first_visible = first_visible_index(from, who);
  undecided_values undecided(first_visible);
  for (auto& one : changes) {
    if (one.kind != model::change_kind::key)
      continue;
    undecided.note_next(one);
    if (one.index > first_visible ||
        who.allows(model::resource::key, one.any<kv_entry>().key,
                   model::access::write))
      continue;
    hide_version(one.before);
    if (one.after)
      undecided.add(one);
  }
  undecided.decide_rest(from);
}

} // namespace praetor::storage
