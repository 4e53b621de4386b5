// Finds the nodes that have changed in Consul. The lists of nodes and checks
// name them. The list of services does not, so a change of it is looked up in
// the list of all instances that Consul provides for its web UI.

#include "actors/migration/mirror/mirror_state.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "http/record_path.hpp"

namespace praetor::actors::mirror {
namespace {

// The pause after a list limits it to 10 MB per second.
constexpr span list_pause_per_byte = std::chrono::nanoseconds(100);
constexpr span full_scan_pause_per_node = std::chrono::milliseconds(30);
constexpr span list_timeout = std::chrono::minutes(1);
constexpr const char* check_list_path = "/v1/health/state/any";
constexpr const char* service_list_path = "/v1/catalog/services";
constexpr const char* instance_list_path = "/v1/internal/ui/nodes";
constexpr const char* node_list_path = "/v1/catalog/nodes";

using response_reader = status (*)(mirror_state&, const consul_response&);

on_response read_with(mirror_ptr self, response_reader reader,
                      const std::string& path, const on_status& done) {
  return [=](const consul_response& response) {
    auto ok = response.is_ok() ? reader(self->state, response)
                               : fail(errc::unavailable, response.error_text());
    done(ok ? ok : named("failed to read from Consul: " + path, ok.failure()));
  };
}

// Consul always lists its own servers, unless ACLs filter them.
error hidden_catalog() {
  return fail(errc::denied, "the response is empty; check that the migration's "
                            "token is still a management token");
}

status accept_versions(mirror_state& state, repeated_read& list,
                       const consul_response& response) {
  auto versions = http::read_node_versions(*response.body);
  if (!versions || versions->empty())
    return versions ? hidden_catalog() : versions.failure();
  std::vector<std::pair<std::string, std::uint64_t>> changed;
  std::ranges::set_symmetric_difference(list.versions, *versions,
                                        std::back_inserter(changed));
  for (const auto& [name, version] : changed)
    queue_node(state, name);
  list.versions = *std::move(versions);
  return {};
}

// A Consul that lacks even the copies of our servers has lost its catalog, so
// the absence of other nodes does not mean that they were deregistered.
status check_catalog_survived(const mirror_state& state,
                              const std::vector<model::node>& consul_nodes) {
  std::set<std::string> names;
  for (const auto& node : consul_nodes) {
    if (is_copy_from(model::mirror_side::praetor, node))
      return {};
    names.insert(model::fold(node.name));
  }
  auto newest = state.shared->state.newest();
  for (const auto& [name, tracked] : state.nodes) {
    auto node = newest->catalog.node(name);
    if (node && !names.contains(name) &&
        (tracked.base || is_copy_from(model::mirror_side::consul, *node)))
      return fail(errc::conflict,
                  "Consul has lost its catalog, including node \"" + name +
                      "\"; restore it, or deregister that node in praetor");
  }
  return {};
}

status accept_nodes(mirror_state& state, const consul_response& response) {
  auto nodes = http::read_consul_nodes(*response.body);
  if (!nodes || nodes->empty())
    return nodes ? hidden_catalog() : nodes.failure();
  if (auto ok = check_catalog_survived(state, *nodes); !ok)
    return ok;
  state.consul_node_ids.clear();
  for (const auto& node : *nodes)
    if (!node.id.empty() && !is_copy_from(model::mirror_side::praetor, node))
      state.consul_node_ids[model::fold(node.id)] = model::fold(node.name);
  if (auto ok = accept_versions(state, state.node_list, response); !ok)
    return ok;
  // A node that was copied and deregistered between two lists is in neither.
  for (const auto& [name, tracked] : state.nodes)
    if (tracked.base && !tracked.due &&
        !state.node_list.versions.contains(name))
      queue_node(state, name);
  return {};
}

status accept_services(mirror_state& state, const consul_response& response) {
  state.services_index = response.index;
  return {};
}

status accept_servers(mirror_state&, const consul_response& response) {
  auto servers = http::read_node_versions(*response.body);
  if (!servers || servers->empty())
    return servers ? hidden_catalog() : servers.failure();
  return {};
}

status accept_members(mirror_state& state, const consul_response& response) {
  auto members = http::read_consul_members(*response.body);
  if (!members || members->empty())
    return members ? hidden_catalog() : members.failure();
  for (const auto& [name, member] : *members) {
    auto known = state.consul_members.find(name);
    if (known == state.consul_members.end() ||
        known->second.status != member.status)
      queue_node(state, name);
  }
  state.consul_members = *std::move(members);
  return {};
}

status accept_sessions(mirror_state& state, const consul_response& response) {
  auto sessions = http::read_node_versions(*response.body);
  if (!sessions)
    return sessions.failure();
  state.consul_sessions = *std::move(sessions);
  return {};
}

// Returns false if the read is not due.
bool begin_read(mirror_ptr self, repeated_read& read) {
  if (self->state.loop->now() < read.due)
    return false;
  read.due = instant::max();
  return true;
}

on_status end_read(mirror_ptr self, repeated_read& read, modify_index index,
                   span pause = {}) {
  return [self, &read, index, pause](const status& ok) {
    read.due = self->state.loop->now() + pause +
               (ok ? read.watch.on_success(index)
                   : read.watch.on_failure(ok.failure()));
    start_due_syncs(self);
  };
}

span pause_after(const consul_response& list) {
  return list_pause_per_byte * static_cast<span::rep>(list.body->size());
}

void read_list(mirror_ptr self, std::string target, const on_response& done) {
  target += target.find('?') == std::string::npos ? "?leader" : "&leader";
  call_consul(self, {.target = std::move(target), .timeout = list_timeout},
              done);
}

// Queues the nodes whose last sync saw another version than the list has. These
// lists grow with the number of instances, so they are parsed off the loop.
on_response compare_with(mirror_ptr self, const std::string& path,
                         result<http::node_versions> (*parse)(std::string_view),
                         std::uint64_t tracked_node::*synced,
                         const on_status& done) {
  const std::function compare = [=](const result<http::node_versions>& listed) {
    if (!listed || listed->empty())
      return done(named("failed to read from Consul: " + path,
                        listed ? hidden_catalog() : listed.failure()));
    auto& state = self->state;
    for (const auto& [name, version] : *listed)
      if (!state.nodes.contains(name))
        queue_node(state, name);
    for (const auto& [name, tracked] : state.nodes) {
      auto found = listed->find(name);
      if (tracked.*synced != (found == listed->end() ? 0 : found->second))
        queue_node(state, name);
    }
    done({});
  };
  return [=](const consul_response& response) {
    if (!response.is_ok())
      return compare(fail(errc::unavailable, response.error_text()));
    self->state.list_parser.run<http::node_versions>(
        self, [parse, body = response.body] { return parse(*body); }, compare);
  };
}

on_response on_node_list(mirror_ptr self, const on_status& done) {
  return read_with(self, accept_nodes, node_list_path, done);
}

on_response on_check_list(mirror_ptr self, const on_status& done) {
  return compare_with(self, check_list_path, http::read_node_versions,
                      &tracked_node::checks_version, done);
}

on_response on_service_list(mirror_ptr self, const on_status& done) {
  return read_with(self, accept_services, service_list_path, done);
}

void watch_list(mirror_ptr self, repeated_read& list, const std::string& path,
                on_response (*handler)(mirror_ptr, const on_status&)) {
  if (begin_read(self, list))
    read_list(self, list.watch.target(path + "?wait=5s"),
              [=, &list](const consul_response& response) {
                handler(self, end_read(self, list, response.index,
                                       pause_after(response)))(response);
              });
}

void check_contact(mirror_ptr self) {
  if (!begin_read(self, self->state.contact))
    return;
  auto done = end_read(self, self->state.contact, 0);
  verify_access(self, [=](const status& ok) {
    if (!ok)
      return done(ok);
    if (connection_error(self->state).empty())
      self->state.contact_at = self->state.loop->now();
    refresh_consul_members(self, done);
  });
}

// `done` also gets the pause that must precede the next comparison.
void compare_instances(mirror_ptr self,
                       const std::function<void(const status&, span)>& done) {
  auto mark_compared = [self, index = self->state.services_index,
                        now = self->state.loop->now()] {
    self->state.compared_index = index;
    self->state.compared_at = now;
  };
  read_list(self, instance_list_path, [=](const consul_response& response) {
    auto& state = self->state;
    // The endpoint can be blocked, and one odd record can make it fail.
    if (response.status == 403 || response.is_rejection()) {
      for (const auto& [name, version] : state.node_list.versions)
        queue_node(state, name);
      mark_compared();
      return done({}, full_scan_pause_per_node * std::ssize(state.nodes));
    }
    compare_with(self, instance_list_path, http::read_service_versions,
                 &tracked_node::services_version,
                 [=, pause = pause_after(response)](const status& ok) {
                   if (ok)
                     mark_compared();
                   done(ok, pause);
                 })(response);
  });
}

} // namespace

repeated_read::repeated_read(const bridge_context& bridge, const char* name,
                             span interval)
    : watch(name, {.interval = interval, .retry = retry_interval},
            [&bridge](const job_status& job) {
              if (job.failures > 0)
                ++bridge.progress->from_consul.error_count;
            }) {}

void call_consul(mirror_ptr self, consul_request call,
                 const on_response& done) {
  call.pool = consul_pool::mirror;
  request(self, self->state.consul, at::call::value, std::move(call))
      .then(done, [=](caf::error& why) {
        done({.failure = fail(errc::unavailable, self->system().render(why))});
      });
}

void read_consul(mirror_ptr self, std::string target, const on_response& done) {
  // With `discovery_max_stale`, the default mode could miss our own writes.
  target += target.find('?') == std::string::npos ? "?leader" : "&leader";
  call_consul(self, {.target = std::move(target)}, done);
}

std::string node_services_path(const std::string& name) {
  return "/v1/catalog/node/" + http::encode_name(name);
}

void watch_consul(mirror_ptr self) {
  auto& state = self->state;
  check_contact(self);
  watch_list(self, state.node_list, node_list_path, on_node_list);
  watch_list(self, state.check_list, check_list_path, on_check_list);
  watch_list(self, state.service_list, service_list_path, on_service_list);
  bool is_behind = state.compared_index != state.services_index ||
                   state.instance_list.watch.job().failures > 0;
  if (!is_behind)
    state.compared_at = state.loop->now();
  else if (begin_read(self, state.instance_list))
    compare_instances(self, [=](const status& ok, span pause) {
      end_read(self, self->state.instance_list, 0, pause)(ok);
    });
}

bool is_connected(const mirror_state& state) {
  return state.contact.watch.job().has_succeeded &&
         state.node_list.watch.job().has_succeeded &&
         state.check_list.watch.job().has_succeeded &&
         state.service_list.watch.job().has_succeeded;
}

std::string connection_error(const mirror_state& state) {
  for (const auto* read : {&state.contact, &state.node_list, &state.check_list,
                           &state.service_list, &state.instance_list})
    if (read->watch.job().failures > 0)
      return read->watch.job().last_error.text;
  return {};
}

void verify_access(mirror_ptr self, const on_status& done) {
  const std::string path = "/v1/catalog/service/consul";
  read_consul(self, path, read_with(self, accept_servers, path, done));
}

void refresh_consul_members(mirror_ptr self, const on_status& done) {
  const std::string path = "/v1/agent/members";
  read_consul(self, path, read_with(self, accept_members, path, done));
}

void refresh_consul_sessions(mirror_ptr self, const on_status& done) {
  const std::string path = "/v1/session/list";
  read_consul(self, path, read_with(self, accept_sessions, path, done));
}

void refresh_consul_nodes(mirror_ptr self, const on_status& done) {
  read_consul(self, node_list_path, on_node_list(self, done));
}

void refresh_consul_checks(mirror_ptr self, const on_status& done) {
  read_list(self, check_list_path, on_check_list(self, done));
}

void refresh_consul_services(mirror_ptr self, const on_status& done) {
  auto compare = [=](const status& listed) {
    if (!listed || self->state.compared_index == self->state.services_index)
      return done(listed);
    compare_instances(self, [=](const status& ok, span) { done(ok); });
  };
  read_list(self, service_list_path, on_service_list(self, compare));
}

} // namespace praetor::actors::mirror
