// For each class of request bodies: the limit, the setting that changes it, and
// the permission that a large body needs.

#include "http/routes/bodies.hpp"

#include "http/connection.hpp"
#include "http/options.hpp"
#include "http/routes/router.hpp"
#include "protocol/model/acl/permitted.hpp"

#include <algorithm>

namespace praetor::http {
namespace {

using model::access;
using model::resource;

/// JSON may be a little longer than what it carries, so that the route can say
/// in its own words what is too large.
constexpr std::uint64_t json_slack_bytes = 64 * 1024;

/// The credentials of a login are a token of some KiB.
constexpr std::uint64_t credentials_bytes_max = 64 * 1024;

struct body_limit {
  std::uint64_t (*bytes_max)(const body_settings& set);
  std::string_view setting; // that moves it; empty: none
};

constexpr body_limit of_json = {
    [](const body_settings& set) {
      return std::max(set.kv_value, set.transaction) + json_slack_bytes;
    },
    "limits.txn_max_req_len"};
constexpr body_limit of_value = {
    [](const body_settings& set) { return set.kv_value; },
    "limits.kv_max_value_size"};
constexpr body_limit of_transaction = {
    [](const body_settings& set) { return set.transaction; },
    "limits.txn_max_req_len"};
constexpr body_limit of_login = {
    [](const body_settings&) { return credentials_bytes_max; }, {}};
constexpr body_limit of_archive = {
    [](const body_settings&) -> std::uint64_t { return streamed_body; }, {}};

/// Who may send more than `open_body_bytes_max`.
enum class sender : std::uint8_t {
  anybody,
  writer,      // of anything: the body says of what
  of_resource, // which has no names
  of_named,    // what the rest of the path names
  of_agent,    // this one
};

struct body_rule {
  const body_limit& size = of_json;
  sender who = sender::writer;
  resource what = resource::acl;
  access wanted = access::write;
};

body_rule rule_of(body_class body) {
  switch (body) {
  case body_class::json:
    break;
  case body_class::value:
    return {of_value, sender::of_named, resource::key};
  case body_class::transaction:
    return {of_transaction};
  case body_class::event:
    return {of_json, sender::of_named, resource::event};
  case body_class::credentials:
    return {of_login, sender::anybody};
  case body_class::archive:
    return {of_archive, sender::of_resource, resource::acl};
  case body_class::acl_read:
    return {of_json, sender::of_resource, resource::acl, access::read};
  case body_class::acl_write:
    return {of_json, sender::of_resource, resource::acl};
  case body_class::agent_write:
    return {of_json, sender::of_agent, resource::agent};
  case body_class::keyring_write:
    return {of_json, sender::of_resource, resource::keyring};
  case body_class::operator_write:
    return {of_json, sender::of_resource, resource::operators};
  }
  return {of_json};
}

status may_send(const model::authorizer& who, const body_rule& rule,
                const request& head, const node_context& node) {
  switch (rule.who) {
  case sender::anybody:
    return {};
  case sender::writer:
    if (who.allows_any_write())
      return {};
    break;
  case sender::of_resource:
    return require(who, rule.what, rule.wanted);
  case sender::of_named:
    return require(who, rule.what,
                   head.path.substr(head.match.row->pattern.size()),
                   rule.wanted);
  case sender::of_agent:
    return require_stored(who, rule.what, node.node_name, rule.wanted,
                          "this agent");
  }
  return token_lacks(
      who, "a write permission, which a request body of this size requires");
}

} // namespace

std::uint64_t body_bytes_max(body_class body, const body_settings& set) {
  return rule_of(body).size.bytes_max(set);
}

std::string_view body_setting(body_class body) {
  return rule_of(body).size.setting;
}

status may_send_body(const request& head, const result<model::rights>& who,
                     const node_context& node) {
  auto rule = rule_of(head.policy().body);
  if (rule.who == sender::anybody)
    return {};
  // Another datacenter may know tokens that this one does not. A whole archive
  // is kept for none of them.
  bool is_known_there = !token_of(head).empty() && other_datacenter(head, node);
  if (is_known_there && &rule.size != &of_archive)
    return {};
  if (!who)
    return who.failure();
  return *who ? may_send(**who, rule, head, node) : status();
}

} // namespace praetor::http
