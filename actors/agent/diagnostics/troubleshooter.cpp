#include "actors/agent/diagnostics/troubleshooter.hpp"

#include "actors/agent/diagnostics/dns_explanation.hpp"
#include "actors/base/sender.hpp"
#include "actors/serving/http/own_api.hpp"
#include "http/doctor/report.hpp"

#include <algorithm>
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
};

struct troubleshooter_state {
  troubleshooter_state() = default;
  static inline const char* name = "troubleshooter";

  agent_context_ptr context;
  std::list<own_api> reads;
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
  if (state.reads.size() + missing.size() > doctor_reads_max)
    return run->respond(
        http::error_reply(429, "failed to diagnose the cluster: the limit of " +
                                   std::to_string(doctor_reads_max) +
                                   " pending reads is reached; retry later"));
  run->pending = missing.size();
  for (const auto& path : missing) {
    auto read = state.reads.emplace(state.reads.end());
    read->call(
        self, state.context->open_api_session,
        {.target = path, .token = run->token},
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
  continue_doctor(self, std::make_shared<doctor_run>(
                            doctor_run{call.token, respond, {}, 0}));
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
