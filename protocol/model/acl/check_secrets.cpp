#include "protocol/model/acl/check_secrets.hpp"

#include "protocol/base/public_text.hpp"
#include "protocol/model/acl/permitted.hpp"
#include "protocol/model/later_json.hpp"

#include <utility>

namespace praetor::model {
namespace {

bool has_credentials(const check_spec& spec) {
  return !spec.header.empty() || !spec.body.empty() ||
         spec.http.find_first_of("?@") != std::string::npos ||
         spec.later_json.text.find("\"ScriptArgs\"") != std::string::npos;
}

bool writes_queried_service(const authorizer& who, const read_query& query) {
  return !query.name.empty() &&
         who.allows(resource::service, query.name, access::write);
}

} // namespace

shared_check without_credentials(const shared_check& stored) {
  if (!stored->definition || !has_credentials(*stored->definition))
    return stored;
  auto shown = std::make_shared<check>(*stored);
  auto spec = *stored->definition;
  const auto url = std::exchange(spec.http, public_url(spec.http));
  if (auto at = shown->output.find(url); at != std::string::npos)
    shown->output.replace(at, url.size(), spec.http);
  shown->output = public_output(shown->output);
  for (auto& [name, values] : spec.header)
    values.assign(values.size(), hidden_secret);
  if (!spec.body.empty())
    spec.body = hidden_secret;
  set_later_member(spec.later_json.text, "ScriptArgs", "");
  shown->definition = std::move(spec);
  return shown;
}

bool may_write_check(const authorizer& who, const check& one) {
  return one.service_id.empty()
             ? who.allows(resource::node, one.node, access::write)
             : who.allows(resource::service, one.service_name, access::write);
}

bool hide_credentials(const authorizer& who, const read_query& query,
                      service_entry& entry) {
  auto is_writer = [&](const check& one) {
    if (one.service_id.empty())
      return who.allows_writing_all(resource::node);
    return who.allows_writing_all(resource::service) ||
           (one.service_name == query.name &&
            writes_queried_service(who, query));
  };
  bool has_hidden = false;
  for (auto& one : entry.checks)
    if (one->definition && has_credentials(*one->definition) &&
        !is_writer(*one)) {
      one = without_credentials(one);
      has_hidden = true;
    }
  return has_hidden;
}

std::string credential_scope(const authorizer& who, const read_query& query) {
  const bool writes_nodes = who.allows_writing_all(resource::node);
  const bool writes_services = who.allows_writing_all(resource::service);
  switch (query.kind) {
  case query_kind::health_node:
  case query_kind::health_checks:
  case query_kind::health_state:
  case query_kind::node_info:
  case query_kind::node_dump:
    if (writes_nodes && writes_services)
      return "all";
    return who.allows_any_write() ? std::to_string(who.id()) : "";
  case query_kind::catalog_service:
  case query_kind::catalog_connect:
  case query_kind::health_service:
  case query_kind::health_connect:
  case query_kind::ingress_service:
  case query_kind::service_dump:
    return std::string(writes_nodes ? "n" : "") +
           (writes_services                      ? "s"
            : writes_queried_service(who, query) ? "q"
                                                 : "");
  default:
    return "";
  }
}

} // namespace praetor::model
