#include "actors/dns/dns_cache.hpp"

#include "dns/recursion.hpp"
#include "protocol/base/assert.hpp"

namespace praetor::actors {
namespace {

// What a reply depends on: the query without its id, and the transport, which
// limits the size.
std::string key_of(const std::string& query, dns::transport via) {
  PRAETOR_ASSERT(query.size() >= dns::header_size);
  auto key = query.substr(2);
  key += via == dns::transport::udp ? 'u' : 't';
  return key;
}

} // namespace

void dns_cache::keep(const std::string& scope, const std::string& query,
                     dns::transport via, const std::string& reply,
                     instant now) {
  if (!dns::is_settled(reply))
    return;
  if (replies_.size() >= dns_replies_kept_max)
    replies_.clear();
  replies_[scope + '\0' + key_of(query, via)] = {reply, now};
}

std::optional<std::string> dns_cache::find(const std::string& scope,
                                           const std::string& query,
                                           dns::transport via, instant now,
                                           span age_max) const {
  auto found = replies_.find(scope + '\0' + key_of(query, via));
  if (found == replies_.end() ||
      (age_max > span{} && now - found->second.at > age_max))
    return std::nullopt;
  auto reply = found->second.reply;
  dns::set_id(reply, dns::id_of(query));
  return reply;
}

} // namespace praetor::actors
