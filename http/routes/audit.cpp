#include "http/routes/audit.hpp"

#include "http/json/members.hpp"
#include "http/json/read.hpp"
#include "protocol/base/public_text.hpp"

namespace praetor::http {
namespace {

std::string within_limit(std::string text) {
  if (text.size() > audit_text_bytes_max) {
    text.resize(audit_text_bytes_max);
    text += "...";
  }
  return text;
}

std::string header_text(const request& asked, std::string_view name) {
  auto* found = asked.find_header(name);
  return found ? within_limit(without_secrets(*found)) : std::string();
}

void write_holder(json_writer& json, const token_holder& who) {
  json.key("auth");
  json.begin_object();
  json.field("accessor_id", who.accessor);
  json.field("description", within_limit(who.description));
  if (!who.user.empty())
    json.field("user", who.user);
  if (who.made != 0)
    json.field("create_time", format_rfc3339(who.made));
  json.end_object();
}

void write_request(json_writer& json, const request& asked,
                   const std::string& client) {
  // Secrets are known by what stands around them, so all is looked at as one.
  auto target = without_secrets(asked.raw_path + "?" + asked.raw_query);
  auto mark = target.find('?');
  if (mark == target.npos) { // it was hidden as a part of a secret
    mark = target.size();
    target += '?';
  }
  json.key("request");
  json.begin_object();
  json.field("operation", within_limit(asked.method_text));
  json.field("endpoint", within_limit(target.substr(0, mark)));
  if (mark + 1 < target.size())
    json.field("query", within_limit(target.substr(mark + 1)));
  json.field("remote_addr", client);
  json.field("user_agent", header_text(asked, "User-Agent"));
  json.field("host", header_text(asked, "Host"));
  json.end_object();
}

void write_answer(json_writer& json, const rendered& answer) {
  json.key("response");
  json.begin_object();
  json.field("status", std::to_string(answer.status));
  if (answer.status >= 400 && answer.body)
    json.field("error", within_limit(without_secrets(*answer.body)));
  json.end_object();
}

} // namespace

token_holder read_holder(std::string_view token) {
  auto given = parse_json(token);
  if (!given)
    return {};
  auto made = parse_rfc3339(text_of(*given, "CreateTime"));
  return {text_of(*given, "AccessorID"), text_of(*given, "Description"),
          made ? *made : 0, text_of(*given, "User")};
}

bool is_audited(const request& asked, int status) {
  if (is_write(asked))
    return true;
  bool is_absent = status == 404 || status == 410;
  // So tells an agent that a service has a warning.
  bool is_health = status == 429 && asked.policy().has(trait::health_status);
  return status >= 400 && status < 500 && !is_absent && !is_health;
}

bool is_login(const request& asked, int status) {
  return status == 200 && asked.policy().has(trait::login);
}

std::string audit_line(const request& asked, const audit_facts& facts,
                       const node_context& node, wall_ns now,
                       const rendered* answer) {
  std::string line;
  json_writer json(line);
  json.begin_object();
  json.field("created_at", format_rfc3339(now));
  json.field("event_type", "audit");
  json.key("payload");
  json.begin_object();
  json.field("id", facts.id);
  json.field("version", "1");
  json.field("type", "HTTPEvent");
  json.field("timestamp", format_rfc3339(facts.came));
  json.field("node", node.node_name);
  json.field("datacenter", node.datacenter);
  write_holder(json, facts.who);
  write_request(json, asked, facts.client);
  if (answer)
    write_answer(json, *answer);
  json.field("stage", answer ? "OperationComplete" : "OperationStart");
  json.end_object();
  json.end_object();
  return line + "\n";
}

} // namespace praetor::http
