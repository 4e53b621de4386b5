#include "storage/state/acl/used_logins.hpp"

#include "protocol/base/time.hpp"

#include <vector>

namespace praetor::storage {

void add_used_login(used_logins& table, const used_login& login) {
  // Much longer than a login is valid, because the servers' clocks may differ.
  constexpr span retention = std::chrono::hours(1);
  constexpr std::size_t removals_max = 16;
  std::vector<std::string> expired;
  table.each("", [&](const std::string& id, const auto& oldest) {
    if (login.used_at < 0 ||
        oldest->used_at > login.used_at - retention.count())
      return false;
    expired.push_back(id);
    return expired.size() < removals_max;
  });
  for (const auto& id : expired)
    table.erase(id);
  table.put(login.id, std::make_shared<const used_login>(login));
}

} // namespace praetor::storage
