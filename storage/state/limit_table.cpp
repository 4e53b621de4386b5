#include "storage/state/limit_table.hpp"

#include "protocol/model/command.hpp"

namespace praetor::storage {
namespace {

constexpr std::size_t end_bytes = sizeof(wall_ns);

std::string end_key(wall_ns end, std::string_view name) {
  PRAETOR_ASSERT(end >= 0);
  std::string key;
  key.reserve(end_bytes + name.size());
  for (auto byte = end_bytes; byte > 0; --byte)
    key += static_cast<char>(end >> (8 * (byte - 1)));
  key += name;
  return key;
}

} // namespace

wall_ns limit_table::end_in(std::string_view key) {
  PRAETOR_ASSERT(key.size() >= end_bytes);
  wall_ns end = 0;
  for (char byte : key.substr(0, end_bytes))
    end = (end << 8) | static_cast<unsigned char>(byte);
  return end;
}

void limit_table::set(const std::string& name, const model::time_limit& limit) {
  PRAETOR_ASSERT(limit.ttl > span{});
  PRAETOR_ASSERT(limit.renewed >= renewed_);
  if (auto* old = find(name))
    by_end_.erase(end_key(old->end, name));
  by_name_.put(name, limit);
  by_end_.put(end_key(limit.end, name), true);
  renewed_ = limit.renewed;
}

bool limit_table::erase(const std::string& name) {
  auto* old = find(name);
  if (!old)
    return false;
  by_end_.erase(end_key(old->end, name));
  return by_name_.erase(name);
}

std::vector<std::string> limit_table::over_by(wall_ns upto) const {
  std::vector<std::string> names;
  by_end_.each("", [&](const std::string& key, bool) {
    if (end_in(key) > upto)
      return false;
    names.push_back(key.substr(end_bytes));
    return true;
  });
  return names;
}

status limit_table::restore(const std::string& name,
                            const model::time_limit& limit,
                            modify_index newest) {
  if (limit.ttl <= span{} || limit.ttl > model::time_to_live_max ||
      limit.end < 0 || limit.renewed > newest)
    return fail(errc::corrupt, "invalid expiry of \"" + name + "\": time " +
                                   std::to_string(limit.end) +
                                   ", renewed at index " +
                                   std::to_string(limit.renewed) +
                                   ", last index " + std::to_string(newest));
  if (find(name))
    return fail(errc::corrupt, "the expiry of \"" + name + "\" occurs twice");
  by_name_.put(name, limit);
  by_end_.put(end_key(limit.end, name), true);
  renewed_ = std::max(renewed_, limit.renewed);
  return {};
}

void limit_table::check_invariants() const {
  PRAETOR_ASSERT(by_name_.size() == by_end_.size());
  each("", [&](const std::string& name, const model::time_limit& one) {
    PRAETOR_ASSERT(by_end_.find(end_key(one.end, name)));
    PRAETOR_ASSERT(one.renewed <= renewed_);
    return true;
  });
}

} // namespace praetor::storage
