#include "actors/migration/host/unit_account.hpp"

#include "protocol/base/strings.hpp"

#include <charconv>
#include <climits>
#include <grp.h>
#include <optional>
#include <pwd.h>

namespace praetor::actors::host_move {
namespace {

std::optional<id_t> parse_account_id(const std::string& text) {
  id_t id = 0;
  const auto* end = text.data() + text.size();
  auto parsed = std::from_chars(text.data(), end, id);
  if (parsed.ec != std::errc() || parsed.ptr != end)
    return std::nullopt;
  return id;
}

result<gid_t> resolve_unit_group(const std::string& name) {
  if (auto id = parse_account_id(name))
    return *id;
  if (const auto* entry = ::getgrnam(name.c_str()))
    return entry->gr_gid;
  return bad_input("the group " + name + " does not exist");
}

} // namespace

result<unit_account> resolve_unit_account(const unit_properties& unit) {
  auto name = unit["User"];
  auto id = parse_account_id(name.empty() ? "0" : name);
  const auto* user = id ? ::getpwuid(*id) : ::getpwnam(name.c_str());
  if (user == nullptr)
    return bad_input("the user " + name + " does not exist");
  auto group = unit["Group"].empty() ? result<gid_t>(user->pw_gid)
                                     : resolve_unit_group(unit["Group"]);
  if (!group)
    return group.failure();
  int count = NGROUPS_MAX;
  unit_account account{user->pw_uid, *group, std::vector<gid_t>(count)};
  if (::getgrouplist(user->pw_name, *group, account.groups.data(), &count) < 0)
    return bad_input("the user " + name + " is in too many groups");
  account.groups.resize(count);
  for (const auto& further : split_on(unit["SupplementaryGroups"], ' ')) {
    if (further.empty())
      continue;
    group = resolve_unit_group(further);
    if (!group)
      return group.failure();
    account.groups.push_back(*group);
  }
  return account;
}

} // namespace praetor::actors::host_move
