#include "protocol/model/acl/session_owner.hpp"

#include "protocol/base/bytes.hpp"
#include "protocol/base/strings.hpp"
#include "protocol/base/uuid.hpp"

#include <set>

namespace praetor::model {
namespace {

constexpr std::string_view application_prefix = "application/";

// The last two groups of a UUID are "MMMM-MMMMOOOOOOOO": M shows that there is
// a mark, and O is the owner. Both depend on the 64 random bits before them.
constexpr std::size_t random_length = 19;
constexpr std::size_t owner_length = 8;

std::string hash_digits(std::string_view id, std::string_view name) {
  std::string bytes;
  byte_writer(bytes).u64(
      fnv1a(std::string(name).append(id.substr(0, random_length))));
  return to_hex(bytes).substr(0, owner_length);
}

std::string marked(std::string_view id, std::string_view owner) {
  auto mark = hash_digits(id, "marked").insert(4, "-");
  return std::string(id.substr(0, random_length)) + mark +
         hash_digits(id, owner);
}

std::set<std::string> applications_of(const authorizer& who) {
  std::set<std::string> names;
  who.has_rule(resource::session, &acl_rules::named::exact,
               [&](const std::string& name, access level) {
                 if (level == access::write &&
                     name.starts_with(application_prefix))
                   names.insert(name);
                 return false;
               });
  return names;
}

} // namespace

std::string with_session_owner(std::string_view id, const authorizer& who) {
  PRAETOR_ASSERT(is_uuid(id));
  auto names = applications_of(who);
  return marked(id, names.empty() ? "" : *names.begin());
}

status check_session_owner(const authorizer& who, std::string_view id) {
  auto names = applications_of(who);
  if (names.empty() || !is_uuid(id) ||
      who.allows(resource::session, application_prefix, access::write))
    return {};
  const auto mark_end = id.size() - owner_length;
  if (id.substr(0, mark_end) != marked(id, "").substr(0, mark_end))
    return {};
  for (const auto& name : names)
    if (id == marked(id, name))
      return {};
  return fail(errc::denied,
              "Permission denied: the session belongs to another application");
}

} // namespace praetor::model
