#include "actors/serving/outage/reply_pool.hpp"

#include "storage/state/views/record_patch.hpp"

namespace praetor::actors {

std::size_t memory_of(const remote_reply& reply) {
  constexpr std::size_t index_bytes = 96;
  constexpr std::size_t leaf_bytes = 128;
  auto bytes = sizeof reply + index_bytes + reply.body.size() +
               (reply.records ? reply.records->size() * leaf_bytes : 0);
  for (const auto& header : reply.headers)
    bytes += sizeof header + header.name.size() + header.value.size();
  return bytes;
}

std::size_t reply_pool::by_content::operator()(const saved_reply& reply) const {
  return std::hash<std::string>()(reply->body) + reply->source.index +
         std::hash<model::record_set_ptr>()(reply->records);
}

bool reply_pool::by_content::operator()(const saved_reply& left,
                                        const saved_reply& right) const {
  auto content = [](const remote_reply& reply) {
    return std::tie(reply.status, reply.source.index, reply.records,
                    reply.is_read, reply.source.tells_consistency,
                    reply.content_type, reply.headers, reply.body);
  };
  return left == right || content(*left) == content(*right);
}

saved_reply reply_pool::acquire(const saved_reply& reply) {
  auto& [pooled, users] = *users_.try_emplace(reply).first;
  if (users++ == 0)
    bytes_ += memory_of(*pooled);
  return pooled;
}

void reply_pool::release(const saved_reply& reply) {
  auto pooled = users_.find(reply);
  PRAETOR_ASSERT(pooled != users_.end());
  if (--pooled->second > 0)
    return;
  bytes_ -= memory_of(*reply);
  users_.erase(pooled);
}

} // namespace praetor::actors
