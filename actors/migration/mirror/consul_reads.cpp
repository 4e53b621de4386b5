// Finds the nodes that have changed in Consul. The lists of nodes and checks
// name them. The list of services does not, and the public API has no list of
// all instances, so a change of it starts a scan of all nodes.

#include "actors/migration/mirror/mirror_state.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "http/record_path.hpp"

namespace praetor::actors::mirror {
namespace {

constexpr span scan_interval = std::chrono::milliseconds(500);
constexpr std::size_t scan_reads_max = 6;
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
  std::vector<std::pair<std::string, std::string>> changed;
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
  return accept_versions(state, state.node_list, response);
}

status accept_checks(mirror_state& state, const consul_response& response) {
  return accept_versions(state, state.check_list, response);
}

status accept_services(mirror_state& state, const consul_response& response) {
  if (state.service_list.watch.index() != response.index)
    state.scan.is_needed = true;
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

on_status end_read(mirror_ptr self, repeated_read& read, modify_index index) {
  return [self, &read, index](const status& ok) {
    read.due =
        self->state.loop->now() + (ok ? read.watch.on_success(index)
                                      : read.watch.on_failure(ok.failure()));
    start_due_syncs(self);
  };
}

void watch_list(mirror_ptr self, repeated_read& list, const std::string& path,
                response_reader reader) {
  if (begin_read(self, list))
    read_consul(self, list.watch.target(path + "?wait=5s"),
                [=, &list](const consul_response& response) {
                  auto done = end_read(self, list, response.index);
                  read_with(self, reader, path, done)(response);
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

void continue_scan(mirror_ptr self) {
  auto& scan = self->state.scan;
  while (!scan.remaining.empty() && scan.in_flight < scan_reads_max) {
    auto name = std::move(scan.remaining.back());
    scan.remaining.pop_back();
    ++scan.in_flight;
    read_consul(self, node_services_path(name),
                [=](const consul_response& response) {
                  auto& state = self->state;
                  --state.scan.in_flight;
                  // After a failure, the node's sync retries and reports it.
                  if (state.nodes[name].services_hash !=
                      std::hash<std::string>()(*response.body))
                    queue_node(state, name);
                  continue_scan(self);
                });
  }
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
  watch_list(self, state.node_list, node_list_path, accept_nodes);
  watch_list(self, state.check_list, "/v1/health/state/any", accept_checks);
  watch_list(self, state.service_list, "/v1/catalog/services", accept_services);
  auto& scan = state.scan;
  if (!scan.is_needed || scan.in_flight > 0 || state.loop->now() < scan.due)
    return;
  scan.is_needed = false;
  scan.due = state.loop->now() + scan_interval;
  for (const auto& [name, version] : state.node_list.versions)
    scan.remaining.push_back(name);
  continue_scan(self);
}

bool is_connected(const mirror_state& state) {
  return state.contact.watch.job().has_succeeded &&
         state.node_list.watch.job().has_succeeded &&
         state.check_list.watch.job().has_succeeded &&
         state.service_list.watch.job().has_succeeded;
}

std::string connection_error(const mirror_state& state) {
  for (const auto* read : {&state.contact, &state.node_list, &state.check_list,
                           &state.service_list})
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
  read_consul(self, node_list_path,
              read_with(self, accept_nodes, node_list_path, done));
}

} // namespace praetor::actors::mirror
