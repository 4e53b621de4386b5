#include "protocol/gossip/features.hpp"

#include "protocol/base/assert.hpp"

#include <algorithm>
#include <charconv>
#include <utility>

namespace praetor::gossip {

feature_use use_of(const feature& which,
                   const std::map<std::string, tag_map>& servers,
                   bool has_way_back) {
  feature_use out;
  std::int64_t known = known_ever;
  for (auto& [name, tags] : servers) {
    auto found = tags.find(which.tag);
    auto since =
        found == tags.end() ? std::nullopt : decode_since(found->second);
    if (since)
      known = std::max(known, *since);
    else
      out.without.push_back(name);
  }
  out.from =
      has_way_back && known > known_ever ? known + way_back_seconds : known;
  return out;
}

bool feature_watch::observe(const feature_use& seen, std::int64_t now) {
  PRAETOR_ASSERT(now >= known_ever);
  bool was_lacking = std::exchange(is_lacking_, !seen.without.empty());
  if (!was_lacking || is_lacking_)
    return false;
  since_ = now;
  return true;
}

bool feature_watch::end_way_back(std::int64_t now) {
  const auto latest = std::max(now - way_back_seconds, known_ever);
  return std::exchange(since_, std::min(since_, latest)) > latest;
}

void add_feature_tags(tag_map& tags, const feature_watches& watches) {
  for (std::size_t i = 0; i < features.size(); ++i)
    tags[features[i].tag] = encode_since(watches[i].since());
}

std::string encode_since(std::int64_t since) {
  PRAETOR_ASSERT(since >= known_ever);
  return std::to_string(since);
}

std::optional<std::int64_t> decode_since(std::string_view bytes) {
  // The year 33658: no sum of such a time and a span overflows.
  constexpr std::int64_t since_max = 1'000'000'000'000;
  std::int64_t since = 0;
  auto* end = bytes.data() + bytes.size();
  auto read = std::from_chars(bytes.data(), end, since);
  bool is_valid = read.ec == std::errc() && read.ptr == end &&
                  since >= known_ever && since <= since_max;
  return is_valid ? std::optional(since) : std::nullopt;
}

} // namespace praetor::gossip
