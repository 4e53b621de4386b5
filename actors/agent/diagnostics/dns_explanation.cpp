#include "actors/agent/diagnostics/dns_explanation.hpp"

#include "dns/query.hpp"
#include "dns/recursion.hpp"
#include "http/json/write.hpp"
#include "protocol/model/acl/permitted.hpp"

#include <caf/send.hpp>

namespace praetor::actors {
namespace {

struct dns_explanation {
  bool pretty = false;
  bool is_enabled = false;
  bool only_passing = false;
  std::string token_source; // empty: ACLs are disabled
  std::string token_problem;
  std::string name; // empty: no lookup was requested
  std::string missing_permission;
};

std::string_view rcode_name(dns::rcode code) {
  switch (code) {
  case dns::rcode::no_error:
    return "NOERROR";
  case dns::rcode::name_error:
    return "NXDOMAIN";
  case dns::rcode::refused:
    return "REFUSED";
  default:
    return "SERVFAIL";
  }
}

http::rendered_ptr render_dns_explanation(const dns_explanation& explanation,
                                          std::string_view packet = {}) {
  std::string body;
  http::json_writer json(body, explanation.pretty);
  json.begin_object();
  json.field("Enabled", explanation.is_enabled);
  json.field("OnlyPassing", explanation.only_passing);
  json.field("Token", explanation.token_source);
  json.field("TokenProblem", explanation.token_problem);
  if (!explanation.name.empty()) {
    auto response = dns::decode_srv_response(packet);
    json.field("Name", explanation.name);
    json.field("MissingPermission", explanation.missing_permission);
    json.field("Code", rcode_name(response.code));
    json.key("Records");
    json.begin_array();
    for (const auto& record : response.targets) {
      json.begin_object();
      json.field("Target", record.name);
      json.field("Address", record.address);
      json.field("Port", std::uint64_t{record.port});
      json.end_object();
    }
    json.end_array();
  }
  json.end_object();
  return http::json_reply(std::move(body), explanation.pretty);
}

// Takes the place of a client's socket. A dropped query counts as SERVFAIL.
class explanation_port final : public dns_reply_port {
public:
  explanation_port(dns_explanation explanation, reply_callback respond)
      : explanation_(std::move(explanation)), respond_(std::move(respond)) {}
  explanation_port(const explanation_port&) = delete;
  explanation_port& operator=(const explanation_port&) = delete;
  ~explanation_port() override { send({}); }

  void send(std::string bytes) override {
    if (auto respond = std::exchange(respond_, nullptr))
      respond(render_dns_explanation(explanation_, bytes));
  }

private:
  dns_explanation explanation_;
  reply_callback respond_;
};

void assess_dns_token(const result<model::rights>& rights,
                      const dns::asked& question,
                      dns_explanation& explanation) {
  using model::resource;
  if (!rights) {
    explanation.token_problem = "cannot be resolved: " + rights.failure().text;
    return;
  }
  const auto& token = **rights;
  if (!token.allows_reading_any(resource::service))
    explanation.token_problem = "cannot read any service";
  else if (!token.allows_reading_any(resource::node))
    explanation.token_problem = "cannot read any node";
  if (!question.peer.empty()) {
    if (!may_read_imports(token, resource::service) ||
        !may_read_imports(token, resource::node))
      explanation.missing_permission = "read access to all services and nodes";
    return;
  }
  const auto& service = question.name;
  bool is_service = question.what == dns::asked::kind::service ||
                    question.what == dns::asked::kind::connect;
  if (is_service &&
      !token.allows(resource::service, service, model::access::read))
    explanation.missing_permission = "service:read on \"" + service + "\"";
  else if (!token.allows_reading_all(resource::node))
    explanation.missing_permission = "node:read on some nodes";
}

dns::asked question_in_packet(std::string_view packet,
                              const dns::zones& zones) {
  dns::query_message query;
  if (dns::decode_query(packet, query) != dns::decoded::query)
    return {};
  return dns::parse_question(query.name, query.type, zones);
}

void query_responder(const agent_context& context, const std::string& packet,
                     const dns_explanation& explanation,
                     const reply_callback& respond) {
  if (packet.empty() || !context.dns_responder)
    return respond(render_dns_explanation(explanation));
  dns_question question;
  question.packet = std::make_shared<const std::string>(packet);
  question.via = dns::transport::tcp; // UDP returns only a few instances
  question.from = std::make_shared<explanation_port>(explanation, respond);
  caf::anon_send(context.dns_responder(), at::received::value,
                 std::move(question));
}

} // namespace

void explain_dns(caf::scheduled_actor* self, const agent_context_ptr& context,
                 const authorized<http::agent::explain_dns>& call,
                 const reply_callback& respond) {
  auto config = context->current_config();
  const dns::zones zones{config->domain, config->alt_domain};
  dns_explanation explanation;
  explanation.pretty = call.pretty;
  explanation.is_enabled = !context->config().addresses.dns.empty();
  explanation.only_passing = config->dns.only_passing;
  std::string packet;
  if (const auto& name = call.request.name; !name.empty()) {
    // Other names are relative, so this endpoint is no proxy for the recursors.
    explanation.name =
        dns::is_ours(name, zones) ? name : name + "." + config->domain;
    packet = dns::make_address_query(explanation.name, dns::type::srv);
    if (packet.empty())
      return respond(http::error_reply(
          400, "invalid name: a DNS name has at most 255 bytes, in labels of 1 "
               "to 63 bytes"));
  }
  if (context->access == nullptr)
    return query_responder(*context, packet, explanation, respond);
  auto tokens = context->tokens->now();
  auto secret = dns_secret(*tokens);
  explanation.token_source = tokens->dns.empty() ? "default" : "dns";
  if (secret.empty())
    explanation.token_source = "anonymous";
  ask_rights(self, {context->access, context->cluster, context->datacenters},
             secret,
             [=, question = question_in_packet(packet, zones)]() mutable {
               auto state = context->published->state.newest();
               assess_dns_token(context->access->rights_of(secret, *state),
                                question, explanation);
               query_responder(*context, packet, explanation, respond);
             });
}

} // namespace praetor::actors
