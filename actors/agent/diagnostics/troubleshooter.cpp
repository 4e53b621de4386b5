#include "actors/agent/diagnostics/troubleshooter.hpp"

#include "actors/agent/authorized.hpp"
#include "actors/agent/context.hpp"
#include "actors/agent/diagnostics/token_checks.hpp"
#include "actors/base/sender.hpp"
#include "actors/serving/http/own_api.hpp"
#include "dns/query.hpp"
#include "dns/recursion.hpp"
#include "http/agent_action.hpp"
#include "http/doctor/marker.hpp"
#include "http/doctor/report.hpp"
#include "http/json/write.hpp"
#include "protocol/model/acl/permitted.hpp"

#include <algorithm>
#include <caf/send.hpp>
#include <list>
#include <set>

namespace praetor::actors {
namespace {

// A diagnosis has about ten reads in flight, each with an HTTP session.
constexpr std::size_t doctor_reads_max = 256;

struct doctor_run {
  std::string token;
  reply_callback respond;
  std::map<std::string, http::client::response> responses; // by path
  std::size_t pending = 0;
  client_id client{};
  quota_lease lease = {};
};

struct troubleshooter_state {
  troubleshooter_state() = default;
  static inline const char* name = "troubleshooter";

  agent_context_ptr context;
  std::list<own_api> reads;
  fair_quota read_quota{doctor_reads_max};
  std::map<std::uint64_t, reply_callback> lookups;
  std::uint64_t last_lookup = 0;
};

using troubleshooter_ptr =
    io::pinned_ptr<troubleshooter_actor, troubleshooter_state>;

// The command's code is synchronous, and an actor must not block. It therefore
// runs on the responses received so far, until it needs no further ones.
void continue_doctor(troubleshooter_ptr self,
                     const std::shared_ptr<doctor_run>& run) {
  std::set<std::string> missing;
  auto report = http::doctor::doctor_report(
      [&](const std::string& path) -> result<http::client::response> {
        if (auto found = run->responses.find(path);
            found != run->responses.end())
          return found->second;
        missing.insert(path);
        return fail(errc::not_found, "the response is pending");
      });
  if (missing.empty() && !report)
    return run->respond(http::error_reply(500, report.failure().text));
  if (missing.empty())
    return run->respond(http::json_reply(std::move(*report), true));
  auto& state = self->state;
  run->lease = nullptr;
  run->lease = state.read_quota.acquire(run->client, missing.size());
  if (!run->lease)
    return run->respond(
        http::error_reply(429, "failed to diagnose the cluster: the limit of " +
                                   std::to_string(doctor_reads_max) +
                                   " pending reads is reached; retry later"));
  run->pending = missing.size();
  for (const auto& path : missing) {
    auto read = state.reads.emplace(state.reads.end());
    read->call(
        self, state.context->open_api_session,
        {.target = path,
         .token = run->token,
         .headers = {{http::doctor::marker_header, "1"}}},
        [=](const http::api_response& response) {
          self->state.reads.erase(read);
          run->responses[path] = {
              response.status == 0 ? 500 : response.status, response.body, {}};
          if (--run->pending == 0)
            continue_doctor(self, run);
        });
  }
}

void start_doctor(troubleshooter_ptr self,
                  const authorized<http::agent::doctor>& call,
                  const reply_callback& respond) {
  // The token becomes a header, but may have come from the query string.
  if (std::ranges::any_of(call.token, [](unsigned char c) { return c < ' '; }))
    return respond(
        http::error_reply(400, "the ACL token contains a control character"));
  if (!self->state.context->open_api_session)
    return respond(http::error_reply(501, "this node has no HTTP API"));
  continue_doctor(self, std::make_shared<doctor_run>(doctor_run{
                            call.token, respond, {}, 0, call.client()}));
}

// GET /v1/agent/dns: which ACL token this agent's DNS interface uses, and how
// its responder answers a name.

struct dns_explanation {
  bool pretty = false;
  bool is_enabled = false;
  bool only_passing = false;
  model::locality location; // empty unless the lookup may prefer a zone
  bool multiple_tags = false;
  bool weighted_order = false;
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
  if (!explanation.location.empty()) {
    json.key("Locality");
    write(json, explanation.location);
  }
  if (explanation.multiple_tags)
    json.field("MultipleTags", true);
  if (explanation.weighted_order)
    json.field("WeightedOrder", true);
  json.field("Token", explanation.token_source);
  json.field("TokenProblem", explanation.token_problem);
  if (!explanation.name.empty()) {
    auto response = dns::decode_srv_response(packet);
    json.field("Name", explanation.name);
    json.field("MissingPermission", explanation.missing_permission);
    json.field("Code", rcode_name(response.code));
    if (response.is_full)
      json.field("Full", true);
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
  explanation.token_problem = dns_token_problem(rights);
  if (!rights)
    return;
  const auto& token = **rights;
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

// `respond` may be called on the loop of the DNS responder.
void explain_dns(caf::scheduled_actor* self, const agent_context_ptr& context,
                 const authorized<http::agent::explain_dns>& call,
                 const reply_callback& respond) {
  auto config = context->current_config();
  const dns::zones zones{config->domain, config->alt_domain};
  dns_explanation explanation;
  explanation.pretty = call.pretty;
  explanation.is_enabled = !context->config().addresses.dns.empty();
  explanation.only_passing = config->dns.only_passing;
  explanation.multiple_tags = config->dns.multiple_tags;
  explanation.weighted_order = config->dns.weighted_order;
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
  auto question = question_in_packet(packet, zones);
  if (question.what != dns::asked::kind::prepared &&
      (question.datacenter.empty() ||
       model::equal_folded(question.datacenter, config->datacenter)))
    explanation.location = {config->locality_region, config->locality_zone};
  if (context->access == nullptr)
    return query_responder(*context, packet, explanation, respond);
  auto tokens = context->tokens->now();
  auto secret = dns_secret(*tokens);
  explanation.token_source = dns_token_source(*tokens);
  ask_rights(self, {context->access, context->cluster, context->datacenters},
             secret, [=]() mutable {
               auto state = context->published->state.newest();
               assess_dns_token(context->access->rights_of(secret, *state),
                                question, explanation);
               query_responder(*context, packet, explanation, respond);
             });
}

void start_dns_explanation(troubleshooter_ptr self,
                           const authorized<http::agent::explain_dns>& call,
                           const reply_callback& respond) {
  // A response promise may be fulfilled only on this actor's loop.
  auto number = ++self->state.last_lookup;
  self->state.lookups[number] = respond;
  explain_dns(self, self->state.context, call,
              [send = sender_to(self), number](http::rendered_ptr response) {
                send(at::report::value, number, std::move(response));
              });
}

troubleshooter_actor::behavior_type troubleshooter(troubleshooter_ptr self,
                                                   agent_context_ptr context) {
  self->state.context = std::move(context);
  return {
      api_handler(self, start_doctor),
      api_handler(self, start_dns_explanation),
      [=](at::report, std::uint64_t number,
          const http::rendered_ptr& response) {
        if (auto lookup = self->state.lookups.extract(number))
          lookup.mapped()(response);
      },
  };
}

} // namespace

troubleshooter_actor spawn_troubleshooter(caf::actor_system& system,
                                          const agent_context_ptr& context) {
  return io::spawn_on(system, context->loop, troubleshooter, context);
}

} // namespace praetor::actors
