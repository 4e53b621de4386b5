// How the model's records look to clients. What is null, what is empty and
// what is left out differs from place to place; clients rely on it.

#include "http/json/field_writer.hpp"
#include "http/json/read.hpp"
#include "http/uri.hpp"
#include "protocol/model/change.hpp"
#include "protocol/model/filter/filter_json.hpp"
#include "protocol/model/filter/filter_text.hpp"
#include "protocol/model/later_json.hpp"
#include "protocol/model/peering/peering.hpp"
#include "protocol/model/record_fields.hpp"

namespace praetor::http {
namespace {

using model::blank;

void map_or_empty(json_writer& json,
                  const std::optional<model::string_map>& map) {
  if (map)
    return field_writer{json}.value(*map);
  json.begin_object();
  json.end_object();
}

void indexes(json_writer& json, modify_index created, modify_index modified) {
  json.field("CreateIndex", created);
  json.field("ModifyIndex", modified);
}

// The agent leaves out what the catalogue repeats although it is empty. Text
// that is no list of objects is repeated as it is.
void agent_upstreams(json_writer& json, const std::string& upstreams) {
  auto parsed = parse_json(upstreams);
  auto* list = parsed ? parsed->if_array() : nullptr;
  if (!list) {
    json.raw(upstreams);
    return;
  }
  json.begin_array();
  for (auto& one : *list) {
    auto* upstream = one.if_object();
    if (!upstream) {
      write_value(json, one);
      continue;
    }
    json.begin_object();
    for (auto& [name, value] : *upstream) {
      auto* text = value.if_string();
      bool blank = value.is_null() || (text && text->empty());
      if (blank && (name == "Datacenter" || name == "Config"))
        continue;
      if (name == "LocalBindPort" && whole_number(value) == 0)
        continue;
      json.key_text(name);
      write_value(json, value);
    }
    json.end_object();
  }
  json.end_array();
}

void write_check_members(json_writer& json,
                         const model::json_member_list& members,
                         bool of_check) {
  for (auto& [name, value] : members)
    if (model::is_check_level_member(name) == of_check &&
        name != model::unconfirmed_member) {
      json.key_text(name);
      // Stored text is not trusted to be valid JSON.
      if (value.starts_with('"'))
        json.string(model::json_scalar(value));
      else if (auto parsed = parse_json(value))
        write_value(json, *parsed);
      else
        json.null();
    }
}

// Omits `later_json`, of which only a part belongs into the definition.
struct check_spec_writer : field_writer {
  void members(const std::string&) {}
};

// Writes what differs from place to place.
struct catalog_writer : field_writer {
  bool has_null_tags = false; // where there are none
  bool for_agent = false;

  using field_writer::field;

  template <class Record>
  void write(const Record& one) {
    json.begin_object();
    describe(*this, one);
    json.end_object();
  }

  template <std::size_t N>
  void field(const char (&name)[N], const std::vector<std::string>& all,
             blank empty) {
    if (!has_null_tags || !all.empty())
      return field_writer::field(name, all, empty);
    json.key(name);
    json.null();
  }
  template <std::size_t N>
  void
  field(const char (&name)[N],
        const std::optional<std::map<std::string, model::service_address>>& all,
        blank empty) {
    if (all && !all->empty())
      field(name, *all, empty);
  }
  template <std::size_t N>
  void field(const char (&name)[N], const model::service_proxy& proxy, blank) {
    json.key(name);
    write(proxy);
  }
  template <std::size_t N>
  void field(const char (&name)[N], const model::check_spec& spec, blank) {
    model::json_member_list later;
    if (!spec.later_json.empty())
      later = model::json_members(spec.later_json.text);
    write_check_members(json, later, true);
    json.key(name);
    json.begin_object();
    check_spec_writer fields{{json}};
    describe(fields, spec);
    write_check_members(json, later, false);
    json.end_object();
  }
  template <std::size_t N>
  void field(const char (&name)[N], const model::stored_upstreams& x, blank) {
    if (x.text.empty())
      return;
    json.key(name);
    if (for_agent)
      agent_upstreams(json, x.text);
    else
      json.raw(x.text);
  }
  template <std::size_t N>
  void field(const char (&name)[N],
             const model::stored_json<model::exposure>& x, blank) {
    json.key(name);
    json.raw(x.text.empty() ? "{}" : x.text);
  }
  template <std::size_t N, class T>
  void field(const char (&name)[N], const model::nanosecond_count<T>& x,
             blank) {
    json.field(name, x.time.count());
  }
  template <std::size_t N>
  void field(const char (&name)[N], const model::session_behavior& x, blank) {
    json.field(name,
               x == model::session_behavior::remove ? "delete" : "release");
  }
  template <std::size_t N, class T>
  void field(const char (&name)[N], const model::check_links<T>& x, blank) {
    json.key(name);
    if (x.ids.empty())
      return json.null();
    json.begin_array();
    for (auto& id : x.ids) {
      json.begin_object();
      json.field("ID", id);
      json.field("Namespace", "");
      json.end_object();
    }
    json.end_array();
  }
};

// The agent tells neither how its checks are run nor of what type they are.
struct agent_check_writer : catalog_writer {
  using catalog_writer::field;

  template <std::size_t N>
  void field(const char (&name)[N], const std::string& text, blank) {
    json.key(name);
    json.string(std::string_view(name) == "Type" ? std::string_view() : text);
  }
  template <std::size_t N>
  void field(const char (&name)[N], const model::check_spec&, blank) {
    json.key(name);
    json.raw(R"({"Interval":"0s","Timeout":"0s",)"
             R"("DeregisterCriticalServiceAfter":"0s","HTTP":"","Header":null,)"
             R"("Method":"","Body":"","TLSServerName":"",)"
             R"("TLSSkipVerify":false,"TCP":"","TCPUseTLS":false,"UDP":"",)"
             R"("GRPC":"","OSService":"","GRPCUseTLS":false})");
  }
};

} // namespace

void write(json_writer& json, const model::kv_entry& entry,
           const model::time_limit* limit) {
  json.begin_object();
  json.field("LockIndex", entry.lock_index);
  json.field("Key", entry.key);
  // JSON replaces bytes that are not UTF-8, so "Key" alone names another key.
  if (!invalid_utf8(entry.key).empty())
    json.field("KeyEscaped", encode_path(entry.key));
  json.field("Flags", entry.flags);
  json.key("Value");
  if (entry.value.empty())
    json.null();
  else
    json.base64(entry.value);
  if (entry.session && has_hidden_value(entry))
    json.field("Hidden", true);
  else if (entry.session)
    json.field("Session", *entry.session);
  indexes(json, entry.created, entry.modified);
  if (limit) {
    json.field("ExpirationTTL", format_duration(limit->ttl));
    json.field("ExpirationTime", format_rfc3339(limit->end));
  }
  json.end_object();
}

void write(json_writer& json, const model::node& node) {
  field_writer{json}.value(node);
}

void write(json_writer& json, const model::check& check) {
  catalog_writer{{json}}.write(check);
}

void write(json_writer& json, const model::session& session,
           bool ends_exactly) {
  catalog_writer fields{{json}};
  json.begin_object();
  describe(fields, session);
  if (ends_exactly)
    json.field("ExactTTL", true);
  json.end_object();
}

void write(json_writer& json, const model::locality& location) {
  json.begin_object();
  json.field("Region", location.region);
  json.field("Zone", location.zone);
  json.end_object();
}

void write(json_writer& json, const model::service_entry& entry) {
  PRAETOR_ASSERT(entry.node != nullptr);
  PRAETOR_ASSERT(entry.service != nullptr);
  json.begin_object();
  json.key("Node");
  write(json, *entry.node);
  json.key("Service");
  write_node_service(json, *entry.service);
  json.key("Checks");
  json.begin_array();
  for (auto& check : entry.checks)
    write(json, *check);
  json.end_array();
  if (entry.is_held)
    json.field("HeldByFloor", true);
  if (entry.location) {
    json.key("Locality");
    write(json, *entry.location);
  }
  if (entry.priority)
    json.field("LocalityPriority", int{*entry.priority});
  json.end_object();
}

// The names here are their own, and those of the agent below in another order.
void write_catalog_service(json_writer& json, const model::node& node,
                           const model::service& service) {
  catalog_writer fields{{json}};
  json.begin_object();
  json.field("ID", node.id);
  json.field("Node", node.name);
  json.field("Address", node.address);
  json.field("Datacenter", node.datacenter);
  fields.field("TaggedAddresses", node.tagged_addresses, blank::shown);
  fields.field("NodeMeta", node.meta, blank::shown);
  json.field("ServiceKind", service.kind);
  json.field("ServiceID", service.id);
  json.field("ServiceName", service.name);
  fields.field("ServiceTags", service.tags, blank::shown);
  json.field("ServiceAddress", service.address);
  fields.field("ServiceTaggedAddresses", service.tagged_addresses,
               blank::left_out);
  fields.field("ServiceWeights", service.weights, blank::shown);
  json.key("ServiceMeta");
  map_or_empty(json, service.meta);
  json.field("ServicePort", service.port);
  fields.field("ServiceSocketPath", service.socket_path, blank::left_out);
  json.field("ServiceEnableTagOverride", service.enable_tag_override);
  fields.field("ServiceProxy", *service.proxy, blank::shown);
  fields.field("ServiceConnect", model::connect_options{service.connect_native},
               blank::shown);
  auto later_json = service.later_json.text;
  if (auto peer = peer_of(service); !peer.empty()) {
    json.field("PeerName", peer);
    model::set_later_member(later_json, "PeerName", "");
  }
  write_members(json, later_json, "Service");
  indexes(json, service.created, service.modified);
  json.end_object();
}

void write_node_service(json_writer& json, const model::service& service) {
  catalog_writer{{json}}.write(service);
}

void write_agent_service(json_writer& json, const model::service& service,
                         std::string_view content_hash,
                         std::string_view datacenter) {
  catalog_writer fields{{json}, false, true};
  json.begin_object();
  fields.field("Kind", service.kind, blank::left_out);
  json.field("ID", service.id);
  json.field("Service", service.name);
  fields.field("Tags", service.tags, blank::shown);
  json.key("Meta");
  map_or_empty(json, service.meta);
  json.field("Port", service.port);
  json.field("Address", service.address);
  fields.field("SocketPath", service.socket_path, blank::left_out);
  fields.field("TaggedAddresses", service.tagged_addresses, blank::left_out);
  fields.field("Weights", service.weights, blank::shown);
  json.field("EnableTagOverride", service.enable_tag_override);
  if (!content_hash.empty())
    json.field("ContentHash", content_hash);
  if (service.kind == "connect-proxy" || service.kind.ends_with("-gateway"))
    fields.field("Proxy", *service.proxy, blank::shown);
  if (service.connect_native)
    fields.field("Connect", model::connect_options{service.connect_native},
                 blank::shown);
  if (!datacenter.empty())
    json.field("Datacenter", datacenter);
  fields.members(service.later_json.text);
  json.end_object();
}

void write_agent_health_check(json_writer& json, const model::check& check) {
  agent_check_writer fields{{{json}, true}};
  json.begin_object();
  describe(fields, check);
  json.end_object();
}

void write_stored_service(json_writer& json, const model::service& service) {
  catalog_writer{{json}, true}.write(service);
}

void write_stored_check(json_writer& json, const model::check& check) {
  catalog_writer{{json}, true}.write(check);
}

} // namespace praetor::http
