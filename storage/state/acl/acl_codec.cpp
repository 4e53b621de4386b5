// The serialization of ACL records in snapshots: a byte for the kind of record,
// then its fields (FORMATS.md).

#include "protocol/model/acl/acl_archive.hpp"
#include "storage/state/acl/acl_table.hpp"
#include "storage/state/restore/repairs.hpp"

#include <algorithm>

namespace praetor::storage {
namespace {

namespace archive = model::archive;

enum class acl_part : std::uint8_t {
  indexes,
  token,
  policy,
  role,
  binding_rule,
  auth_method,
  used_login,
  login_home,
};

template <class Archive, archive::is_a<used_login> T>
void fields(Archive& a, T& x) {
  auto& [id, used_at] = x;
  in_order(a, id, used_at);
}

template <class Archive, archive::is_a<acl_table::table_indexes> T>
void fields(Archive& a, T& x) {
  auto& [tokens, policies, roles, binding_rules, auth_methods, bootstrap] = x;
  in_order(a, tokens, policies, roles, binding_rules, auth_methods, bootstrap);
}

template <class Record>
std::string pack_as(acl_part kind, const Record& record) {
  return archive::written([&](archive::writer& out) {
    out.out.u8(static_cast<std::uint8_t>(kind));
    fields(out, record);
  });
}

error corrupt(const std::string& what, const std::string& why) {
  return fail(errc::corrupt, "invalid ACL state: " + what + " " + why);
}

// Whether the record's indexes fit the last change of its kind.
template <class Record>
bool is_in_time(const Record& record, modify_index newest) {
  return record.created <= record.modified && record.modified <= newest;
}

template <class Record>
status take(acl_table& into, archive::reader& in) {
  Record record;
  fields(in, record);
  if (in.failed() || !in.in.at_end())
    return corrupt("a record", "cannot be decoded");
  return into.restore(std::move(record));
}

template <class Record>
std::optional<std::string> take_misdated(acl_table& into, archive::reader& in,
                                         const std::string& kind,
                                         std::string Record::*id) {
  Record record;
  fields(in, record);
  record.created = std::min(record.created, record.modified);
  if (in.failed() || !in.in.at_end() || !into.restore(record))
    return std::nullopt;
  return kind + " " + record.*id;
}

} // namespace

std::optional<std::string> restore_misdated_acl(acl_table& into,
                                                std::string_view bytes) {
  archive::reader in{byte_reader(bytes)};
  switch (static_cast<acl_part>(in.in.u8())) {
  case acl_part::token:
    return take_misdated(into, in, "token", &model::acl_token::accessor);
  case acl_part::policy:
    return take_misdated(into, in, "policy", &model::acl_policy::id);
  case acl_part::role:
    return take_misdated(into, in, "role", &model::acl_role::id);
  case acl_part::binding_rule:
    return take_misdated(into, in, "binding rule",
                         &model::acl_binding_rule::id);
  case acl_part::auth_method:
    return take_misdated(into, in, "auth method",
                         &model::acl_auth_method::name);
  default:
    return std::nullopt;
  }
}

std::string pack(const acl_table::table_indexes& record) {
  return pack_as(acl_part::indexes, record);
}
std::string pack(const model::acl_token& record) {
  return pack_as(acl_part::token, record);
}
std::string pack(const model::acl_policy& record) {
  return pack_as(acl_part::policy, record);
}
std::string pack(const model::acl_role& record) {
  return pack_as(acl_part::role, record);
}
std::string pack(const model::acl_binding_rule& record) {
  return pack_as(acl_part::binding_rule, record);
}
std::string pack(const model::acl_auth_method& record) {
  return pack_as(acl_part::auth_method, record);
}
std::string pack(const used_login& record) {
  return pack_as(acl_part::used_login, record);
}
std::string pack(model::login_home record) {
  return {static_cast<char>(acl_part::login_home), static_cast<char>(record)};
}

status acl_table::restore(std::string_view bytes, modify_index newest) {
  archive::reader in{byte_reader(bytes)};
  switch (static_cast<acl_part>(in.in.u8())) {
  case acl_part::indexes: {
    table_indexes read;
    fields(in, read);
    restore(read);
    if (in.failed() || !in.in.at_end() || changed() > newest)
      return corrupt("the table indexes", "are greater than the last index");
    return {};
  }
  case acl_part::token:
    return take<model::acl_token>(*this, in);
  case acl_part::policy:
    return take<model::acl_policy>(*this, in);
  case acl_part::role:
    return take<model::acl_role>(*this, in);
  case acl_part::binding_rule:
    return take<model::acl_binding_rule>(*this, in);
  case acl_part::auth_method:
    return take<model::acl_auth_method>(*this, in);
  case acl_part::login_home:
    in.small(login_home_, model::login_home::local);
    if (in.failed() || !in.in.at_end() || changed() == 0)
      return corrupt("the home of logins", "cannot be decoded");
    return {};
  case acl_part::used_login: {
    auto login = std::make_shared<used_login>();
    fields(in, *login);
    if (in.failed() || !in.in.at_end() || login->id.empty() || changed() == 0)
      return corrupt("a used login", "cannot be decoded");
    used_logins_.put(login->id, login);
    return {};
  }
  }
  return corrupt("a record", "is of an unknown kind");
}

status acl_table::restore(model::acl_token record) {
  auto what = "token \"" + record.accessor + "\"";
  if (record.accessor.empty() || record.secret.empty() || record.expires < 0)
    return corrupt(what, "has no ID");
  if (!is_in_time(record, indexes_.tokens))
    return corrupt(what, "has an index greater than that of the token table");
  if (token(record.accessor) || token_of_secret(record.secret))
    return corrupt(what, "occurs twice");
  put(std::make_shared<const model::acl_token>(std::move(record)));
  return {};
}

status acl_table::restore(model::acl_policy record) {
  auto what = "policy \"" + record.id + "\"";
  if (record.id.empty() || record.name.empty())
    return corrupt(what, "has no ID or no name");
  if (!is_in_time(record, indexes_.policies))
    return corrupt(what, "has an index greater than that of the policy table");
  if (policy(record.id) || policy_named(record.name))
    return corrupt(what, "occurs twice");
  put(std::make_shared<const model::acl_policy>(std::move(record)));
  return {};
}

status acl_table::restore(model::acl_role record) {
  auto what = "role \"" + record.id + "\"";
  if (record.id.empty() || record.name.empty())
    return corrupt(what, "has no ID or no name");
  if (!is_in_time(record, indexes_.roles))
    return corrupt(what, "has an index greater than that of the role table");
  if (role(record.id) || role_named(record.name))
    return corrupt(what, "occurs twice");
  put(std::make_shared<const model::acl_role>(std::move(record)));
  return {};
}

status acl_table::restore(model::acl_binding_rule record) {
  auto what = "binding rule \"" + record.id + "\"";
  if (record.id.empty() || binding_rule(record.id))
    return corrupt(what, "has no ID, or occurs twice");
  if (!auth_method(record.auth_method))
    return corrupt(what, "belongs to no auth method");
  if (!is_in_time(record, indexes_.binding_rules))
    return corrupt(what,
                   "has an index greater than that of the binding rule table");
  put(std::make_shared<const model::acl_binding_rule>(std::move(record)));
  return {};
}

status acl_table::restore(model::acl_auth_method record) {
  auto what = "auth method \"" + record.name + "\"";
  if (record.name.empty() || auth_method(record.name))
    return corrupt(what, "has no name, or occurs twice");
  if (!is_in_time(record, indexes_.auth_methods))
    return corrupt(what,
                   "has an index greater than that of the auth method table");
  put(std::make_shared<const model::acl_auth_method>(std::move(record)));
  return {};
}

void acl_table::check_invariants() const {
  std::size_t ending = 0;
  for (auto& one : tokens().values("")) {
    PRAETOR_ASSERT(token_of_secret(one->secret) == one);
    PRAETOR_ASSERT(is_in_time(*one, indexes_.tokens));
    ending += one->expires > 0 ? 1 : 0;
  }
  PRAETOR_ASSERT(ending == by_end_.size());
  for (auto& one : policies().values(""))
    PRAETOR_ASSERT(policy_named(one->name) == one &&
                   is_in_time(*one, indexes_.policies));
  for (auto& one : roles().values(""))
    PRAETOR_ASSERT(role_named(one->name) == one &&
                   is_in_time(*one, indexes_.roles));
  for (auto& one : binding_rules().values(""))
    PRAETOR_ASSERT(auth_method(one->auth_method));
}

} // namespace praetor::storage
