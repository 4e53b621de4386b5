#include "http/cli/acl/acl.hpp"

#include "http/cli/acl/create_once.hpp"
#include "http/cli/effects.hpp"
#include "http/cli/text.hpp"
#include "protocol/base/uuid.hpp"
#include "protocol/health/wording.hpp"
#include "protocol/model/acl/acl.hpp"

#include <boost/json.hpp>

namespace praetor::http::cli {
namespace json = boost::json;
namespace {

constexpr std::size_t uuid_size = 36;

std::string capitalised(std::string text) {
  text[0] = static_cast<char>(text[0] - 'a' + 'A');
  return text;
}

/// Lays out an answer of the agent as records of that kind are laid out.
result<json::value> of_kind(const acl_kind& kind, result<json::value> record) {
  if (!record)
    return record;
  return json::value(laid_out(kind.looks, *record));
}

/// The last word of the kind's name, which messages about ids use.
std::string short_noun(const acl_kind& kind) {
  return kind.noun.substr(kind.noun.rfind(' ') + 1);
}

result<std::string> id_of(const client::client& api, const acl_kind& kind,
                          const std::string& id, const std::string& name) {
  if (!id.empty())
    return whole_id(api, kind, id);
  auto all = fetch(api, api.write("GET", kind.list_path));
  if (!all)
    return all.failure();
  for (const auto& record : items_of(*all))
    if (text_of(record, "Name") == name)
      return text_of(record, kind.id);
  return fail(errc::not_found,
              "No such " + short_noun(kind) + " with name " + name);
}

/// Reads a record. Errors other than its absence begin with `context`.
result<json::value> find_record(const client::client& api, const acl_kind& kind,
                                const std::string& key, bool by_name,
                                const std::string& context) {
  auto got =
      api.call(api.write("GET", kind.path + (by_name ? "/name/" : "/") + key));
  const char* label = by_name || &kind == &acl_auth_methods ? "name " : "ID ";
  if (got && got->status == 404)
    return fail(errc::not_found, capitalised(kind.noun) + " not found with " +
                                     label + health::quote(key));
  auto record = of_kind(kind, client::json_body(got));
  return record ? record : named(context, record.failure());
}

/// The API confirms the deletion of any unknown ID, so this explains an ID that
/// is a record's secret or name. It is empty for any other.
std::string other_identifier(const client::client& api, const acl_kind& kind,
                             const std::string& id, bool is_absent) {
  if (&kind == &acl_tokens) {
    auto accessor = accessor_of_secret(api, id);
    return accessor.empty() || accessor == id
               ? ""
               : "this is the secret of a token, which is still valid. To "
                 "delete it, pass -accessor-id=" +
                     accessor;
  }
  if (is_absent && (&kind == &acl_policies || &kind == &acl_roles) &&
      id_of(api, kind, "", id))
    return "this is its name. To delete it, pass -name instead of -id.";
  return {};
}

} // namespace

void sheet::line(std::string_view label, std::string_view value) {
  std::string start = indent_ + std::string(label) + ":";
  start.resize(std::max(start.size() + 1, indent_.size() + column_), ' ');
  text += start + printable(value) + '\n';
}

void sheet::line_unless_empty(std::string_view label, std::string_view value) {
  if (!value.empty())
    line(label, value);
}

void sheet::heading(std::string_view name) {
  text += indent_ + std::string(name) + ":\n";
}

void sheet::item(std::string_view value) {
  text += indent_ + "   " + printable(value) + '\n';
}

void sheet::meta(const json::value& record, bool has_hash) {
  if (auto hash = decode_base64(text_of(record, "Hash")); hash && has_hash)
    line("Hash", to_hex(*hash));
  line("Create Index", std::to_string(number_of(record, "CreateIndex")));
  line("Modify Index", std::to_string(number_of(record, "ModifyIndex")));
}

result<std::string> whole_id(const client::client& api, const acl_kind& kind,
                             const std::string& part) {
  if (part.size() == uuid_size)
    return part;
  if (part == kind.builtin)
    return std::string(kind.builtin_id);
  if (&kind == &acl_policies && part == "builtin/global-read-only")
    return std::string(model::read_only_policy_id);
  auto all = fetch(api, api.write("GET", kind.list_path));
  if (!all)
    return all.failure();
  std::string found;
  for (const auto& record : items_of(*all)) {
    auto id = text_of(record, kind.id);
    if (!id.starts_with(part))
      continue;
    if (!found.empty())
      return bad_input("Partial " + short_noun(kind) + " ID is not unique");
    found = id;
  }
  if (found.empty())
    return fail(errc::not_found,
                "No such " + short_noun(kind) + " ID with prefix: " + part);
  return found;
}

std::optional<std::string> chosen_id(call& c, const client::client& api,
                                     const acl_kind& kind,
                                     const std::string& id,
                                     const std::string& name) {
  auto whole = id_of(api, kind, id, name);
  if (whole)
    return *whole;
  c.refuse("Error determining " + kind.noun + " ID", whole);
  return std::nullopt;
}

result<json::value> require_record(const client::client& api,
                                   const acl_kind& kind,
                                   const std::string& path) {
  return of_kind(kind, fetch(api, api.write("GET", path)));
}

result<json::value> write_record(const client::client& api,
                                 const acl_kind& kind, const std::string& path,
                                 const json::value& record) {
  auto ask = api.write("PUT", path);
  ask.body = compact(laid_out(kind.looks, record)) + "\n";
  return of_kind(kind, fetch(api, ask));
}

result<std::string> legacy_rules(const client::client& api,
                                 const std::string& id, bool is_secret) {
  auto whole = whole_id(api, acl_tokens, id);
  if (!whole)
    return whole.failure();
  auto how = api.how();
  if (is_secret)
    how.token = *whole;
  auto token =
      require_record(client::client(how), acl_tokens,
                     acl_tokens.path + "/" + (is_secret ? "self" : *whole));
  if (!token)
    return bad_input("Error reading token: " + token.failure().text);
  auto rules = text_of(*token, "Rules");
  if (rules.empty())
    return bad_input("Token is not a legacy token with rules");
  return rules;
}

acl_command::acl_command(call& c, const acl_kind& kind, bool has_meta)
    : c_(c), kind_(kind) {
  if (has_meta)
    c.flags.boolean("meta", view.with_meta,
                    "Include metadata: the Raft indexes and the content hash.");
}

int acl_command::show(const json::value& record) const {
  return show(record, kind_.describe(record, view));
}

int acl_command::show(const json::value& record,
                      const std::string& text) const {
  c_.report(record);
  return text.empty() ? 0 : c_.say(text);
}

int acl_command::create(const client::client& api,
                        const json::value& record) const {
  auto made = is_repeatable_ ? create_once(api, kind_, record)
                             : write_record(api, kind_, kind_.path, record);
  return made ? show(*made)
              : c_.refuse("Failed to create new " + kind_.noun, made);
}

void acl_command::allow_repetition(const std::string& identifier) {
  c_.flags.boolean("if-not-exists", is_repeatable_,
                   "If a " + kind_.noun + " with this " + identifier +
                       " exists, print it instead of creating one. Fails if it "
                       "grants something else.");
}

int acl_command::read(const client::client& api, const std::string& key,
                      bool by_name) const {
  auto context = "Error reading " + kind_.noun + " " + health::quote(key);
  auto record = find_record(api, kind_, key, by_name, context);
  return record ? show(*record) : c_.refuse(record.failure().text);
}

result<json::value> acl_command::current(const client::client& api,
                                         const std::string& id) const {
  return find_record(api, kind_, id, false,
                     "Error when retrieving current " + kind_.noun);
}

int acl_command::update(const client::client& api, const std::string& id,
                        const json::value& record) const {
  auto context = "Error updating " + kind_.noun + " " + health::quote(id);
  auto made = write_record(api, kind_, kind_.path + "/" + id, record);
  return made ? show(*made) : c_.refuse(context, made);
}

int list_records(call& c, const acl_kind& kind, const std::string& method) {
  acl_command acl(c, kind);
  acl.view.is_entry = true;
  auto api = c.begin();
  if (!api)
    return api.exit_code();
  auto ask = api->write("GET", kind.list_path);
  ask.add_unless_empty("authmethod", method);
  auto all = fetch(*api, ask);
  if (!all)
    return c.refuse("Failed to retrieve the " + kind.noun + " list", all);
  json::array entries;
  std::string text;
  for (const auto& entry : view_of_items(*all)) {
    json::value shown = laid_out(kind.entry_looks, entry);
    if (c.wants_json())
      entries.push_back(std::move(shown));
    else
      text.append(text.empty() ? "" : kind.between)
          .append(kind.describe(shown, acl.view));
  }
  return acl.show(entries, text);
}

int delete_record(call& c, const acl_kind& kind, const char* if_unspecified,
                  const std::string& id, const std::string& name) {
  c.flags.excludes("id", {"name"});
  auto api =
      c.begin([&] { return id.empty() && name.empty() ? if_unspecified : ""; });
  if (!api)
    return api.exit_code();
  // An auth method has no ID to look up.
  auto key =
      &kind == &acl_auth_methods ? id : chosen_id(c, *api, kind, id, name);
  if (!key)
    return 1;
  auto subject = kind.noun + " " + health::quote(*key);
  auto request = api->write("DELETE", kind.path + "/" + *key);
  bool was_absent = is_absent(*api, request);
  if (auto meant = other_identifier(*api, kind, *key, was_absent);
      !meant.empty())
    return c.refuse("Error deleting " + kind.noun + ": " + meant);
  auto done = api->call_ok(request);
  if (!done)
    return c.refuse("Error deleting " + subject, done);
  if (was_absent)
    c.warn(subject + " does not exist, so nothing was deleted");
  return c.say(capitalised(subject) + " deleted successfully");
}

} // namespace praetor::http::cli
