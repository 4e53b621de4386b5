#include "protocol/gossip/own_cluster.hpp"

#include "protocol/base/strings.hpp"

#include <algorithm>

namespace praetor::gossip {
namespace {

// Tags have little room. Raft changes one voter at a time, so the lowest three
// hashes of consecutive configurations overlap.
constexpr std::size_t tagged_voters_max = 3;
constexpr std::size_t id_hash_letters = 5;
constexpr std::size_t foreign_hashes_max = 1024;
constexpr char successor_mark = '+';

std::string hash_node_id(std::string_view id) {
  constexpr unsigned letters = 26;
  std::string text;
  for (auto hash = fnv1a(id); text.size() < id_hash_letters; hash /= letters)
    text += static_cast<char>('a' + (hash % letters));
  return text;
}

std::set<std::string> split_hashes(std::string_view text) {
  std::set<std::string> hashes;
  for (; text.size() >= id_hash_letters; text.remove_prefix(id_hash_letters))
    hashes.emplace(text.substr(0, id_hash_letters));
  return hashes;
}

std::string join_hashes(const std::set<std::string>& hashes) {
  std::string text;
  for (const auto& hash : hashes)
    text += hash;
  return text;
}

} // namespace

std::string encode_voters(const std::vector<std::string>& ids,
                          bool is_successor) {
  std::set<std::string> hashes;
  for (const auto& id : ids)
    hashes.insert(hash_node_id(id));
  auto text =
      join_hashes(hashes).substr(0, tagged_voters_max * id_hash_letters);
  return is_successor && !text.empty() ? text + successor_mark : text;
}

struct own_cluster::server {
  std::string name;
  std::string tag;
  hash_set hashes; // its own, and those in `tag`

  bool overlaps(const hash_set& others) const {
    return std::ranges::any_of(
        hashes, [&](const auto& hash) { return others.contains(hash); });
  }
};

own_cluster::own_cluster(std::string_view saved) {
  for (auto* hashes : {&current_, &former_, &foreign_}) {
    const auto end = saved.find('\n');
    if (end == std::string_view::npos)
      return;
    *hashes = split_hashes(saved.substr(0, end));
    saved.remove_prefix(end + 1);
  }
}

std::string own_cluster::encode() const {
  return join_hashes(current_) + '\n' + join_hashes(former_) + '\n' +
         join_hashes(foreign_) + '\n';
}

// Removes and returns the servers that overlap `known`, also indirectly.
std::vector<own_cluster::server>
own_cluster::take_cluster(std::vector<server>& servers, hash_set known) {
  std::vector<server> cluster;
  for (;;) {
    auto next = std::ranges::find_if(
        servers, [&](const server& other) { return other.overlaps(known); });
    if (next == servers.end())
      return cluster;
    known.insert(next->hashes.begin(), next->hashes.end());
    cluster.push_back(std::move(*next));
    servers.erase(next);
  }
}

std::vector<own_cluster::server>
own_cluster::take_own(std::vector<server>& present, bool have_left,
                      instant now) {
  // A single survivor of a replaced cluster must not attract the agents.
  auto others = present;
  if (const auto returned = take_cluster(others, former_);
      !returned.empty() &&
      2 * returned.size() > returned.front().tag.size() / id_hash_letters)
    current_ = std::exchange(former_, {});
  if (auto own = take_cluster(present, current_); !own.empty())
    return own;
  // A leave after a failure may be the work of the other cluster's autopilot.
  const auto since =
      missing_since_.value_or(have_left ? now - failure_wait : now);
  missing_since_ = since;
  if (!current_.empty() && now - first_server_at_.value_or(now) < join_wait)
    return {};
  const auto replacement =
      std::ranges::find_if(present, [&](const server& other) {
        return !other.overlaps(foreign_) || now - since >= failure_wait;
      });
  if (replacement == present.end())
    return {};
  if (former_.empty())
    former_ = current_;
  return take_cluster(present, replacement->hashes);
}

std::set<std::string>
own_cluster::exclude(const std::map<std::string, member>& servers,
                     instant now) {
  std::vector<server> present;
  std::set<member_status> own_statuses;
  for (const auto& [name, listed] : servers) {
    const auto hash = hash_node_id(tag_of(listed.tags, "id"));
    const auto tag = tag_of(listed.tags, voters_tag);
    first_server_at_ = first_server_at_.value_or(now);
    if (current_.contains(hash))
      own_statuses.insert(listed.status);
    // A server has no tag for a moment after its start.
    if (is_present(listed) &&
        (!tag.empty() || current_.contains(hash) || foreign_.contains(hash) ||
         !tag_of(listed.tags, "bootstrap").empty()))
      present.push_back({name, tag, split_hashes(hash + tag)});
  }
  const auto own =
      take_own(present, own_statuses == std::set{member_status::left}, now);
  const bool is_tagged = std::ranges::any_of(
      own, [](const server& ours) { return !ours.tag.empty(); });
  if (is_tagged || std::ranges::any_of(own, [&](const server& ours) {
        return !ours.overlaps(current_);
      }))
    current_.clear();
  for (const auto& ours : own) {
    missing_since_.reset();
    current_.insert(ours.hashes.begin(), ours.hashes.end());
    if (ours.tag.ends_with(successor_mark))
      former_.clear();
  }
  std::erase_if(foreign_,
                [&](const auto& hash) { return current_.contains(hash); });
  std::set<std::string> excluded;
  for (const auto& other : present) {
    excluded.insert(other.name);
    if (is_tagged && foreign_.size() < foreign_hashes_max)
      foreign_.insert(other.hashes.begin(), other.hashes.end());
  }
  return excluded;
}

} // namespace praetor::gossip
