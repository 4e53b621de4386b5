#include "storage/state/kv/key_search.hpp"

#include "protocol/model/acl/permitted.hpp"

#include <algorithm>

namespace praetor::storage {

key_matches search_keys(const state& from, std::string_view prefix,
                        std::string_view text, std::size_t limit,
                        const model::authorizer* who) {
  PRAETOR_ASSERT(!text.empty());
  auto has_text = [wanted = model::fold(text)](std::string_view in) {
    return model::fold(in).find(wanted) != std::string::npos;
  };
  key_matches found;
  for (const auto& shard : from.shards) {
    auto end = found.keys.size() + limit;
    shard.each(prefix, [&](const kv_table::entry_ptr& entry) {
      if (who && !may_see_result(*who, *entry))
        found.has_hidden = true;
      else if (has_text(entry->key) || has_text(entry->value))
        found.keys.push_back(entry->key);
      return found.keys.size() < end;
    });
  }
  std::ranges::sort(found.keys);
  found.keys.resize(std::min(found.keys.size(), limit));
  // After an early stop, the flag would reveal where the hidden keys sort.
  found.has_hidden &= found.keys.size() < limit;
  return found;
}

} // namespace praetor::storage
