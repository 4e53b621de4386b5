#pragma once

// The fields of nodes, services, checks, sessions and coordinates, in the words
// of fields.hpp.

#include "protocol/model/coordinate.hpp"
#include "protocol/model/later_fields.hpp"
#include "protocol/model/records.hpp"

namespace praetor::model {

template <class V, is_a<node> T>
void describe(V& v, T& x) {
  auto& [id, name, address, datacenter, tagged, meta, created, modified,
         later] = x;
  v.field("ID", id, blank::shown);
  v.field("Node", name, blank::shown);
  v.field("Address", address, blank::shown);
  v.field("Datacenter", datacenter, blank::shown);
  v.field("TaggedAddresses", tagged, blank::shown);
  field_with_later(v, "Meta", meta, blank::shown, later.text);
  describe_later(v, later.text);
  v.field("CreateIndex", created, blank::shown);
  v.field("ModifyIndex", modified, blank::shown);
}

template <class V, is_a<service_address> T>
void describe(V& v, T& x) {
  auto& [address, port] = x;
  v.field("Address", address, blank::shown);
  v.field("Port", port, blank::shown);
}

template <class V, is_a<service_weights> T>
void describe(V& v, T& x) {
  auto& [passing, warning] = x;
  v.field("Passing", passing, blank::shown);
  v.field("Warning", warning, blank::shown);
}

// Parts of a service that are objects of one field outside the log.
template <class T>
struct gateway_options {
  T& mode;
};
template <class V, class T>
void describe(V& v, const gateway_options<T>& x) {
  v.field("Mode", x.mode, blank::left_out);
}
template <class T>
struct connect_options {
  T& native;
};
template <class V, class T>
void describe(V& v, const connect_options<T>& x) {
  v.field("Native", x.native, blank::left_out);
}

template <class T>
void describe(archive::plain<archive::writer>& v, const stored_json<T>& x) {
  v.value(x.text);
}
template <class T>
void describe(archive::plain<archive::reader>& v, stored_json<T>& x) {
  v.value(x.text);
}

template <class V, is_a<service_proxy> T>
void describe(V& v, T& x) {
  auto& [name, id, address, port, gateway, config, upstreams, exposure, later] =
      x;
  v.field("DestinationServiceName", name, blank::left_out);
  v.field("DestinationServiceID", id, blank::left_out);
  v.field("LocalServiceAddress", address, blank::left_out);
  v.field("LocalServicePort", port, blank::left_out);
  swapped(
      v,
      [&] {
        v.field("MeshGateway", gateway_options{x.mesh_gateway_mode},
                blank::shown);
      },
      [&] {
        v.field("Config", object_text{x.config_json}, blank::left_out);
        v.field("Upstreams", x.upstreams_json, blank::left_out);
      });
  v.field("Expose", exposure, blank::shown);
  describe_later(v, later.text);
}

template <class V, is_a<service> T>
void describe(V& v, T& x) {
  auto& [node, kind, id, name, tags, address, tagged, meta, port, socket,
         weights, override_tags, its_proxy, native, created, modified, later] =
      x;
  auto proxy = lend(its_proxy);
  v.unseen("Node", node);
  v.field("Kind", kind, blank::left_out);
  v.field("ID", id, blank::shown);
  v.field("Service", name, blank::shown);
  v.field("Tags", tags, blank::shown);
  v.field("Address", address, blank::shown);
  v.field("TaggedAddresses", tagged, blank::left_out);
  field_with_later(v, "Meta", meta, blank::shown, later.text,
                   proxy->later_json.text);
  v.field("Port", port, blank::shown);
  v.field("SocketPath", socket, blank::left_out);
  v.field("Weights", weights, blank::shown);
  v.field("EnableTagOverride", override_tags, blank::shown);
  v.field("Proxy", *proxy, blank::shown);
  v.field("Connect", connect_options{native}, blank::shown);
  describe_later(v, later.text);
  v.field("CreateIndex", created, blank::shown);
  v.field("ModifyIndex", modified, blank::shown);
}

template <class V, is_a<check_spec> T>
void describe(V& v, T& x) {
  // A field that is not here does not compile.
  [[maybe_unused]] auto& [http, skip_verify, method, header, body, tcp,
                          interval, timeout, deregister_after, later] = x;
  swapped(
      v,
      [&] {
        v.field("HTTP", x.http, blank::left_out);
        v.field("TLSSkipVerify", x.tls_skip_verify, blank::left_out);
        swapped(
            v, [&] { v.field("Method", x.method, blank::left_out); },
            [&] {
              field_with_later(v, "Header", x.header, blank::left_out,
                               x.later_json.text);
            });
        v.field("Body", x.body, blank::left_out);
        v.field("TCP", x.tcp, blank::left_out);
      },
      [&] {
        v.field("Interval", x.interval, blank::left_out);
        v.field("Timeout", x.timeout, blank::left_out);
        v.field("DeregisterCriticalServiceAfter", x.deregister_after,
                blank::left_out);
      });
  describe_later(v, x.later_json.text);
}

template <class V, is_a<check> T>
void describe(V& v, T& x) {
  auto& [node, id, name, status, notes, output, service_id, service_name, tags,
         type, definition, created, modified] = x;
  v.field("Node", node, blank::shown);
  v.field("CheckID", id, blank::shown);
  v.field("Name", name, blank::shown);
  v.field("Status", status, blank::shown);
  v.field("Notes", notes, blank::shown);
  v.field("Output", output, blank::shown);
  v.field("ServiceID", service_id, blank::shown);
  v.field("ServiceName", service_name, blank::shown);
  v.field("ServiceTags", tags, blank::shown);
  v.field("Type", type, blank::shown);
  v.field("Definition", *lend(definition), blank::shown);
  v.field("CreateIndex", created, blank::shown);
  v.field("ModifyIndex", modified, blank::shown);
}

/// A duration that JSON has as a number of nanoseconds.
template <class T>
struct nanosecond_count {
  T& time;
};

/// The checks of a session's services: ids here, objects in JSON.
template <class T>
struct check_links {
  T& ids;
};

template <class Archive, class T>
void describe(archive::plain<Archive>& v, nanosecond_count<T>& x) {
  v.value(x.time);
}
template <class Archive, class T>
void describe(archive::plain<Archive>& v, check_links<T>& x) {
  v.value(x.ids);
}
// The log has these numbers.
static_assert(static_cast<int>(session_behavior::release) == 0);
static_assert(static_cast<int>(session_behavior::remove) == 1);
template <class Archive, is_a<session_behavior> T>
void describe(archive::plain<Archive>& v, T& x) {
  v.a.small(x, session_behavior::remove);
}

template <class V, is_a<session> T>
void describe(V& v, T& x) {
  auto& [id, name, node, delay, behavior, ttl, node_checks, service_checks,
         hidden_checks, created, modified] = x;
  v.field("ID", id, blank::shown);
  v.field("Name", name, blank::shown);
  v.field("Node", node, blank::shown);
  v.field("LockDelay", nanosecond_count{delay}, blank::shown);
  v.field("Behavior", behavior, blank::shown);
  v.field("TTL", ttl, blank::shown);
  v.field("NodeChecks", node_checks, blank::shown);
  v.field("ServiceChecks", check_links{service_checks}, blank::shown);
  v.field("Checks", hidden_checks, blank::left_out);
  v.field("CreateIndex", created, blank::shown);
  v.field("ModifyIndex", modified, blank::shown);
}

// The log has the numbers of a vector without their count.
static_assert(coordinate_dimensions == 8);
template <class V, is_a<coordinate> T>
void describe(V& v, T& x) {
  auto& [vector, error, adjustment, height] = x;
  v.field("Vec", vector, blank::shown);
  v.field("Error", error, blank::shown);
  v.field("Adjustment", adjustment, blank::shown);
  v.field("Height", height, blank::shown);
}

template <class V, is_a<node_coordinate> T>
void describe(V& v, T& x) {
  auto& [node, segment, place] = x;
  v.field("Node", node, blank::shown);
  v.field("Segment", segment, blank::shown);
  v.field("Coord", place, blank::shown);
}

template <class V, is_a<autopilot_config> T>
void describe(V& v, T& x) {
  auto& [cleanup, contact, trailing, quorum, stabilization, zone, no_migration,
         upgrade, created, modified] = x;
  v.field("CleanupDeadServers", cleanup, blank::shown);
  v.field("LastContactThreshold", contact, blank::shown);
  v.field("MaxTrailingLogs", trailing, blank::shown);
  v.field("MinQuorum", quorum, blank::shown);
  v.field("ServerStabilizationTime", stabilization, blank::shown);
  v.field("RedundancyZoneTag", zone, blank::shown);
  v.field("DisableUpgradeMigration", no_migration, blank::shown);
  v.field("UpgradeVersionTag", upgrade, blank::shown);
  v.field("CreateIndex", created, blank::shown);
  v.field("ModifyIndex", modified, blank::shown);
}

} // namespace praetor::model
