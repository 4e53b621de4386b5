// /v1/operator/servers: what each server measures, and its clock. The server
// that is asked asks all others, so monitoring need not reach them.

#include "actors/agent/agent.hpp"

#include "actors/runtime/caf/ask.hpp"
#include "actors/messages/remote_interfaces.hpp"
#include "http/json/write.hpp"
#include "http/replies.hpp"

namespace praetor::actors {
namespace {

using http::json_writer;

struct server_report {
  std::string address;
  std::uint64_t asked_ms = 0;
  std::uint64_t answered_ms = 0;
  int status = 0;   // of HTTP; 0: no answer
  std::string text; // the report or, unless the status is 200, an error
};

struct report_job {
  std::vector<server_report> all;
  std::size_t pending = 0;
  bool pretty = false;
  bool is_list_of_one = false;
  agent_reply promise;
};

// What stands between the brackets of a list.
std::string_view items_of(std::string_view list) {
  auto begin = list.find('[');
  auto end = list.rfind(']');
  bool is_list = begin != list.npos && end != list.npos && begin < end;
  return is_list ? list.substr(begin + 1, end - begin - 1) : "null";
}

http::rendered_ptr render(const report_job& job) {
  std::string body;
  json_writer json(body, job.pretty);
  json.begin_array();
  for (auto& one : job.all) {
    bool is_good = one.status == 200;
    json.begin_object();
    json.field("Address", one.address);
    json.field("AskedUnixMs", one.asked_ms);
    json.field("AnsweredUnixMs", one.answered_ms);
    json.field("Status", one.status);
    json.field("Error", is_good ? "" : one.text);
    json.key("Report");
    json.raw(!is_good             ? "null"
             : job.is_list_of_one ? items_of(one.text)
                                  : std::string_view(one.text));
    json.end_object();
  }
  json.end_array();
  return http::json_reply(std::move(body), job.pretty);
}

// A list of one.
http::rendered_ptr render_own(const agent_state& state, bool pretty) {
  std::string body;
  json_writer json(body, pretty);
  json.begin_array();
  json.begin_object();
  json.field("Name", state.parts->facts->config.node_name);
  json.field("UnixMs", state.parts->wall_ms());
  json.key("Metrics");
  json.raw(*render_metrics(state, {}, false)->body);
  json.end_object();
  json.end_array();
  return http::json_reply(std::move(body), pretty);
}

remote_request make_request(agent_state& state, const std::string& target,
                            const std::string& token) {
  remote_request out;
  out.ticket = state.chance.next() | 1;
  out.node = state.parts->facts->config.node_name;
  out.method = "GET";
  out.target = target;
  if (!token.empty())
    out.headers.push_back({"X-Consul-Token", token});
  return out;
}

} // namespace

agent_reply report_servers(agent_ptr self, http::agent::health_form form,
                           bool pretty, const std::string& token) {
  if (form == http::agent::health_form::own_report)
    return answer_now(self, render_own(self->state, pretty));
  return ask_servers(self, "/v1/operator/servers?local-only=true", true, pretty,
                     token);
}

agent_reply ask_servers(agent_ptr self, const std::string& target,
                        bool is_list_of_one, bool pretty,
                        const std::string& token) {
  auto& state = self->state;
  auto& parts = *state.parts;
  auto leads = parts.readers->who_leads();
  auto job = std::make_shared<report_job>();
  job->pretty = pretty;
  job->is_list_of_one = is_list_of_one;
  if (!parts.carrier || leads->peer_addresses.empty())
    return answer_now(self, render(*job));
  job->promise = answer_later(self);
  job->pending = leads->peer_addresses.size();
  job->all.resize(job->pending);
  auto settle = [=](std::size_t i, int status, std::string text) {
    auto& one = job->all[i];
    one.answered_ms = self->state.parts->wall_ms();
    one.status = status;
    one.text = std::move(text);
    if (--job->pending == 0)
      job->promise.deliver(render(*job));
  };
  for (std::size_t i = 0; i < job->all.size(); ++i) {
    auto& one = job->all[i];
    one.address = leads->peer_addresses[i];
    one.asked_ms = parts.wall_ms();
    // The carrier has this server's own actor for its own address.
    auto whom = caf::actor_cast<rpc_server_actor>(parts.carrier->reach(
        one.address, rpc_server_name, io::priority::control));
    request(self, whom, at::call::value, make_request(state, target, token))
        .then(
            [=](const remote_reply& given) {
              bool has_failed = given.failure.code != errc::ok;
              settle(i, has_failed ? 0 : given.status,
                     has_failed ? given.failure.text : given.body);
            },
            [=](caf::error&) {
              settle(i, 0, "failed to connect to the server");
            });
  }
  return job->promise;
}

} // namespace praetor::actors
