#include "http/cli/acl/create_once.hpp"

#include "http/cli/text.hpp"
#include "http/client/json.hpp"
#include "protocol/base/ascii.hpp"
#include "protocol/base/blake2b.hpp"
#include "protocol/base/uuid.hpp"
#include "protocol/model/acl/permitted.hpp"

#include <boost/json.hpp>

#include <algorithm>
#include <set>

namespace praetor::http::cli {
namespace repeated_creation {
namespace {

using boost::json::value;

std::set<std::string> datacenters_of(const value& record) {
  const auto names = strings_of(member_of(record, "Datacenters"));
  return {names.begin(), names.end()};
}

bool are_same_variables(const value& wanted, const value& stored) {
  return std::ranges::all_of(fields_of(wanted), [&](const auto& variable) {
    return variable.value() == member_of(stored, variable.key());
  });
}

// A request has the ID or the name of a link, and the response has both.
bool is_same_grant(const value& wanted, const value& stored) {
  return datacenters_of(wanted) == datacenters_of(stored) &&
         std::ranges::all_of(fields_of(wanted), [&](const auto& field) {
           const std::string_view key = field.key();
           if (key == "Name" || key == "TemplateName")
             return equals_ignoring_case(text_of(wanted, key),
                                         text_of(stored, key));
           if (field.value().is_object())
             return are_same_variables(field.value(), member_of(stored, key));
           return key == "Datacenters" ||
                  field.value() == member_of(stored, key);
         });
}

bool are_same_grants(const std::vector<value>& wanted,
                     const std::vector<value>& stored) {
  std::set<const value*> matched;
  for (const auto& grant : wanted) {
    auto same = std::ranges::find_if(stored, [&](const value& other) {
      return is_same_grant(grant, other);
    });
    if (same == stored.end())
      return false;
    matched.insert(&*same);
  }
  return matched.size() == stored.size();
}

// The first field that differs, or null.
const char* difference(const value& wanted, const value& stored) {
  for (const auto* list : {"Policies", "Roles", "ServiceIdentities",
                           "NodeIdentities", "TemplatedPolicies"})
    if (!are_same_grants(items_of(member_of(wanted, list)),
                         items_of(member_of(stored, list))))
      return list;
  if (trimmed(text_of(wanted, "Rules")) != trimmed(text_of(stored, "Rules")))
    return "Rules";
  if (datacenters_of(wanted) != datacenters_of(stored))
    return "Datacenters";
  if (truth_of(wanted, "Local") != truth_of(stored, "Local"))
    return "Local";
  if (member_of(wanted, "ExpirationTTL").is_null() !=
      text_of(stored, "ExpirationTime").empty())
    return "ExpirationTime";
  const auto secret = text_of(wanted, "SecretID");
  return secret.empty() || secret == text_of(stored, "SecretID") ? nullptr
                                                                 : "SecretID";
}

struct search_result {
  std::string id;    // empty if there is no such record
  std::string index; // of the list
};

// During a rotation, a token and its newer clone have the same description.
result<search_result> find_newest(const client::client& api,
                                  const acl_kind& kind, const char* field,
                                  const std::string& text) {
  auto response = api.call(api.write("GET", kind.list_path));
  auto records = client::json_body(response);
  if (!records)
    return records.failure();
  search_result found{"", response->headers["x-consul-index"]};
  std::uint64_t newest = 0;
  for (const auto& record : items_of(*records))
    if (text_of(record, field) == text &&
        text_of(record, "AuthMethod").empty() &&
        number_of(record, "CreateIndex") >= newest) {
      newest = number_of(record, "CreateIndex");
      found.id = text_of(record, kind.id);
    }
  return found;
}

result<value> reuse(const client::client& api, const acl_kind& kind,
                    const std::string& id, const value& wanted) {
  auto stored = require_record(api, kind, kind.path + "/" + id);
  if (!stored)
    return stored;
  if (text_of(*stored, "SecretID") == model::hidden_secret)
    return fail(errc::denied,
                "it exists, but reading its secret needs acl:write");
  if (const auto* field = difference(wanted, *stored))
    return fail(errc::conflict, "it exists as " + id + ", but differs in " +
                                    field + "; change it with 'praetor acl " +
                                    kind.noun + " update', or delete it");
  return stored;
}

} // namespace
} // namespace repeated_creation

result<boost::json::value> create_once(const client::client& api,
                                       const acl_kind& kind,
                                       boost::json::value wanted) {
  using namespace repeated_creation;
  const bool is_token = &kind == &acl_tokens;
  const bool needs_id = is_token && text_of(wanted, kind.id).empty();
  const auto* field = needs_id ? "Description" : is_token ? kind.id : "Name";
  const auto text = text_of(wanted, field);
  if (text.empty())
    return bad_input("-if-not-exists needs -description or -accessor");
  auto found = find_newest(api, kind, field, text);
  if (!found)
    return found.failure();
  if (!found->id.empty())
    return reuse(api, kind, found->id, wanted);
  // Commands that have seen the same list choose the same ID, so only one of
  // them succeeds. The index keeps a deleted token's ID from being used again.
  if (constexpr std::size_t id_bytes = 16; needs_id)
    wanted.get_object()[kind.id] = to_uuid(to_hex(
        blake2b_256(found->index + compact(wanted)).substr(0, id_bytes)));
  auto created = write_record(api, kind, kind.path, wanted);
  if (created)
    return created;
  found = find_newest(api, kind, field, text);
  return found && !found->id.empty() ? reuse(api, kind, found->id, wanted)
                                     : created;
}

} // namespace praetor::http::cli
