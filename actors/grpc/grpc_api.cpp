#include "actors/grpc/grpc_api.hpp"

#include "actors/acl/ask_rights.hpp"
#include "actors/grpc/ready_servers.hpp"
#include "actors/net/dns_outcome.hpp"
#include "actors/runtime/cached_time.hpp"
#include "protocol/base/ascii.hpp"
#include "storage/state/mesh/mesh_reads.hpp"

#include <caf/send.hpp>

#include <algorithm>

namespace praetor::actors {
namespace {

using grpc_key = grpc_api_state::call_key;
using grpc_method = http::grpc::rpc;

void finish_grpc_call(const grpc_key& key, http::grpc::call_result result,
                      bool authenticates = false) {
  grpc_output output{key.second, nullptr, result.code};
  if (result.code == http::grpc_code::ok) {
    output.message =
        std::make_shared<const std::string>(std::move(result.content));
    output.is_authenticated = authenticates;
  } else {
    output.cause = std::move(result.content);
  }
  caf::anon_send(key.first, at::report::value, std::move(output));
}

// -- DNS ----------------------------------------------------------------------

// Runs on the responder's loop, which drops an invalid query without a reply.
class grpc_dns_port final : public dns_reply_port {
public:
  grpc_dns_port(grpc_key key, bool has_token, const ip_address& client,
                instant received)
      : key_(std::move(key)), client_(client), received_(received),
        has_token_(has_token) {}
  grpc_dns_port(const grpc_dns_port&) = delete;
  grpc_dns_port& operator=(const grpc_dns_port&) = delete;
  ~grpc_dns_port() override { finish({}); }

  void send(std::string bytes) override {
    // Timing the query across loops would take a clock read.
    io::count_dns_response(bytes, client_, received_, received_);
    finish(bytes);
  }

private:
  void finish(std::string_view packet) {
    if (!std::exchange(is_finished_, true))
      finish_grpc_call(key_, http::grpc::dns_result(packet), has_token_);
  }

  grpc_key key_;
  ip_address client_;
  instant received_;
  bool has_token_;
  bool is_finished_ = false;
};

void resolve_grpc_query(grpc_api_ptr self, const grpc_key& key,
                        bool has_token) {
  const auto& call = self->state.calls.at(key);
  dns_question question;
  question.packet = std::make_shared<const std::string>(call.request.dns_query);
  question.via =
      call.request.is_dns_over_tcp ? dns::transport::tcp : dns::transport::udp;
  question.token = call.request.token;
  question.client = client_at(call.address);
  question.source = parse_ip_address(call.address);
  const auto* usage = self->state.parts->services->usage;
  question.from = std::make_shared<grpc_dns_port>(
      key, has_token, question.source.value_or(ip_address()),
      usage ? io::cached_time(usage->loop()) : instant());
  caf::anon_send(self->state.parts->dns, at::received::value,
                 std::move(question));
}

// -- watches ------------------------------------------------------------------

void request_for_grpc_call(grpc_api_ptr self, const grpc_key& key);

// An empty list would make clients forget the servers that they know.
void refresh_grpc_messages(grpc_api_state& state) {
  auto update = [](grpc_api_state::message_ptr& latest, std::string message) {
    if (!message.empty() && (!latest || *latest != message))
      latest = std::make_shared<const std::string>(std::move(message));
  };
  auto& readers = *state.parts->services->readers;
  auto snapshot = readers.newest();
  auto raft = readers.source().raft.current_leadership();
  for (const bool is_wan : {false, true})
    update(is_wan ? state.wan_servers : state.lan_servers,
           http::grpc::servers_message(
               ready_servers(snapshot->catalog, raft->peer_addresses, is_wan)));
  if (const auto& ca = storage::mesh_of(*snapshot).authority())
    update(state.roots, http::grpc::roots_message(*ca));
}

const grpc_api_state::message_ptr&
latest_grpc_message(const grpc_api_state& state,
                    const http::grpc::translated_call& request) {
  if (request.what == grpc_method::watch_roots)
    return state.roots;
  return request.wants_wan ? state.wan_servers : state.lan_servers;
}

void schedule_grpc_tick(grpc_api_ptr self) {
  if (!std::exchange(self->state.is_tick_scheduled, true))
    self->state.parts->services->time->remind(self, grpc_watch_interval,
                                              at::tick::value);
}

// The watch's token has just been accepted.
void continue_grpc_watch(grpc_api_ptr self, const grpc_key& key) {
  auto& state = self->state;
  auto& call = state.calls.at(key);
  call.is_idle_watch = true;
  const auto& services = *state.parts->services;
  // While the primary datacenter is down, every check is a request to it.
  const bool is_unresolved =
      services.access && services.access->must_ask(call.request.token);
  call.next_check =
      services.time->now() + (grpc_token_interval * (is_unresolved ? 5 : 1));
  const auto& latest = latest_grpc_message(state, call.request);
  if (std::exchange(call.sent, latest) != latest)
    caf::anon_send(key.first, at::report::value,
                   grpc_output{.call = key.second,
                               .message = latest,
                               .is_authenticated = true});
  schedule_grpc_tick(self);
}

// A token that is missing here may only be newer than this server's state. The
// HTTP API decides that, and writes the denial to the audit log.
void check_grpc_watch(grpc_api_ptr self, const grpc_key& key,
                      const std::string& token) {
  const auto& services = *self->state.parts->services;
  ask_rights(self, {services.access, services.cluster, services.datacenters},
             token, [self, key, &services] {
               auto found = self->state.calls.find(key);
               if (found == self->state.calls.end())
                 return;
               if (rights_of(services, found->second.request.token))
                 continue_grpc_watch(self, key);
               else
                 request_for_grpc_call(self, key);
             });
}

void update_grpc_watches(grpc_api_ptr self) {
  auto& state = self->state;
  state.is_tick_scheduled = false;
  refresh_grpc_messages(state);
  auto now = state.parts->services->time->now();
  for (auto& [key, call] : state.calls) {
    if (!call.is_idle_watch)
      continue;
    schedule_grpc_tick(self);
    if (call.next_check <= now ||
        call.sent != latest_grpc_message(state, call.request)) {
      call.is_idle_watch = false;
      check_grpc_watch(self, key, call.request.token);
    }
  }
}

// -- calls --------------------------------------------------------------------

void on_grpc_api_response(grpc_api_ptr self, const grpc_key& key,
                          const http::api_response& response) {
  auto& state = self->state;
  auto& call = state.calls.at(key);
  const auto what = call.request.what;
  if (response.is_ok() && (what == grpc_method::watch_servers ||
                           what == grpc_method::watch_roots)) {
    call.api = own_api(); // releases the HTTP session
    refresh_grpc_messages(state);
    continue_grpc_watch(self, key);
    return;
  }
  const auto& token = call.request.token;
  const bool authenticates = !state.parts->services->access ||
                             what == grpc_method::login ||
                             (what != grpc_method::logout && !token.empty() &&
                              token != model::anonymous_secret);
  if (response.is_ok() && what == grpc_method::dns_query)
    resolve_grpc_query(self, key, authenticates);
  else
    finish_grpc_call(key, http::grpc::translate_response(what, response),
                     authenticates);
  state.calls.erase(key);
}

void request_for_grpc_call(grpc_api_ptr self, const grpc_key& key) {
  auto& call = self->state.calls.at(key);
  api_request query{.method = call.request.method,
                    .target = call.request.target,
                    .token = call.request.token,
                    .body = std::exchange(call.request.body, {}),
                    .headers = call.request.headers};
  // As in Consul, a gRPC client does not get the agent's default token.
  if (query.token.empty())
    query.token = model::anonymous_secret;
  query.headers.push_back({client_header, call.address});
  call.api.call(self, self->state.parts->open_api, std::move(query),
                std::bind_front(on_grpc_api_response, self, key));
}

// The primary executes all logins, and would issue a token for any name. A
// client agent knows no other datacenters.
bool is_unknown_login_datacenter(const http_services& services,
                                 const std::string& name) {
  auto matches = [&](auto& known) { return equals_ignoring_case(known, name); };
  return !name.empty() && !services.has_no_state &&
         !matches(services.node_context->datacenter) &&
         std::ranges::none_of(*services.readers->source().gossip.datacenters(),
                              matches);
}

void start_grpc_call(grpc_api_ptr self, const grpc_call& received) {
  const grpc_key key{received.session, received.id};
  auto translated = http::grpc::translate_call(
      received.path, received.metadata, received.message,
      !self->state.parts->services->has_no_state);
  if (auto* request = std::get_if<http::grpc::translated_call>(&translated);
      request && is_unknown_login_datacenter(*self->state.parts->services,
                                             request->datacenter))
    translated = http::grpc::call_result{http::grpc_code::unavailable,
                                         "No path to datacenter"};
  if (auto* rejection = std::get_if<http::grpc::call_result>(&translated)) {
    symptoms::count(symptoms::channel::grpc,
                    rejection->code == http::grpc_code::ok
                        ? symptoms::outcome::ok
                        : symptoms::outcome::rejected,
                    rejection->content, received.address);
    finish_grpc_call(key, std::move(*rejection));
    return;
  }
  auto& call = self->state.calls[key];
  call.request = std::get<http::grpc::translated_call>(std::move(translated));
  call.address = received.address;
  request_for_grpc_call(self, key);
}

} // namespace

grpc_api_actor::behavior_type
grpc_api(grpc_api_ptr self, std::shared_ptr<const grpc_api_parts> parts) {
  self->state.parts = std::move(parts);
  return {
      [=](at::call, const grpc_call& call) { start_grpc_call(self, call); },
      [=](at::unwatch, const grpc_call& call) {
        self->state.calls.erase({call.session, call.id});
      },
      [=](at::tick) { update_grpc_watches(self); },
  };
}

} // namespace praetor::actors
