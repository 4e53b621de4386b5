#include "actors/serving/views/sent_bodies.hpp"

#include "protocol/base/byte_delta.hpp"

#include <algorithm>
#include <utility>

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
    if (old->successor != encoded.version)
      add_delta(base, encoded.version, make_delta(*old->body, *body));
    encoded.delta = old->delta;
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
  by_address_.erase(dropped.mapped().address);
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
  if (auto known = by_address_.find(body.get());
      known != by_address_.end() &&
      by_version_.at(known->second).original.lock() == body)
    return known->second;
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
  auto& stored = by_version_.at(version);
  by_address_.erase(std::exchange(stored.address, body.get()));
  stored.original = body;
  return by_address_[body.get()] = version;
}

std::optional<sent_bodies::missing_delta>
sent_bodies::prepare(const body_ptr& body, std::uint64_t base,
                     const std::string& token, instant now, client_id client) {
  auto version = encode(body, 0, token, now, client).version;
  auto* old = find_sent(base, token);
  if (version == 0 || old == nullptr || old->successor == version)
    return std::nullopt;
  return missing_delta{old->body, version};
}

void sent_bodies::add_delta(std::uint64_t base, std::uint64_t version,
                            std::string_view delta) {
  auto found = by_version_.find(base);
  if (found == by_version_.end() || found->second.successor == version)
    return;
  auto& old = found->second;
  old.bytes = old.bytes - (old.delta ? old.delta->size() : 0) + delta.size();
  old.successor = version;
  old.delta = std::make_shared<const std::string>(delta);
  charges_.put(base, {}, old.bytes); // the entry keeps its client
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
