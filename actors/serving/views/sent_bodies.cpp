#include "actors/serving/views/sent_bodies.hpp"

#include "protocol/base/byte_delta.hpp"

#include <algorithm>

namespace praetor::actors {

void sent_bodies::retain(std::uint64_t base, const std::string& token,
                         instant now) {
  if (find_sent(base, token) != nullptr)
    set_expiry(base, now + awaited_body_lifetime);
}

sent_bodies::encoding sent_bodies::encode(const body_ptr& body,
                                          std::uint64_t base,
                                          const std::string& token, instant now,
                                          client_id client) {
  constexpr std::size_t token_overhead = 96;
  if (!body || body->size() < sent_body_bytes_min ||
      body->size() > delta_version_bytes_max)
    return {};
  encoding encoded{intern(body), nullptr};
  if (auto* old = find_sent(base, token)) {
    encoded.delta = delta_between(*old, encoded.version);
    charges_.put(base, client, old->bytes);
    if (base != encoded.version)
      set_expiry(base, std::min(old->expires, now + replaced_body_lifetime));
  }
  auto& current = by_version_.at(encoded.version);
  if (current.tokens.insert(token).second)
    current.bytes += token.size() + token_overhead;
  charges_.put(encoded.version, client, current.bytes);
  set_expiry(encoded.version,
             std::max(current.expires, now + sent_body_lifetime));
  trim(now);
  return encoded;
}

void sent_bodies::trim(instant now) {
  while (!by_expiry_.empty() && by_expiry_.begin()->first <= now)
    drop(by_expiry_.begin()->second);
  while (bytes() > sent_bodies_bytes_max)
    drop(charges_.victim());
}

void sent_bodies::drop(std::uint64_t version) {
  auto dropped = by_version_.extract(version);
  by_expiry_.erase({dropped.mapped().expires, version});
  by_hash_.erase(dropped.mapped().hash);
  charges_.erase(version);
}

sent_bodies::entry* sent_bodies::find_sent(std::uint64_t version,
                                           const std::string& token) {
  auto found = by_version_.find(version);
  return found != by_version_.end() && found->second.tokens.contains(token)
             ? &found->second
             : nullptr;
}

std::uint64_t sent_bodies::intern(const body_ptr& body) {
  constexpr std::size_t entry_overhead = 384;
  if (last_body_.lock() == body && by_version_.contains(last_version_))
    return last_version_;
  auto hash = std::hash<std::string>()(*body);
  auto& version = by_hash_[hash];
  if (version == 0 || *by_version_.at(version).body != *body) {
    // Versions are random, because an agent takes its own to the next server.
    version = chance_.next() | 1;
    auto& added = by_version_[version];
    // The original has spare capacity, and counts as an unsent response.
    added.body = std::make_shared<const std::string>(*body);
    added.hash = hash;
    added.bytes = body->size() + entry_overhead;
  }
  last_body_ = body;
  return last_version_ = version;
}

sent_bodies::body_ptr sent_bodies::delta_between(entry& base,
                                                 std::uint64_t version) {
  if (base.successor != version) {
    auto replaced = base.delta ? base.delta->size() : 0;
    base.successor = version;
    base.delta = std::make_shared<const std::string>(
        make_delta(*base.body, *by_version_.at(version).body));
    base.bytes = base.bytes - replaced + base.delta->size();
  }
  return base.delta;
}

void sent_bodies::set_expiry(std::uint64_t version, instant expires) {
  auto& stored = by_version_.at(version);
  by_expiry_.erase({stored.expires, version});
  by_expiry_.emplace(expires, version);
  // A replaced version must not outlast those on which fetches wait.
  if (expires > stored.expires)
    charges_.find(version);
  else if (expires < stored.expires)
    charges_.demote(version);
  stored.expires = expires;
}

} // namespace praetor::actors
