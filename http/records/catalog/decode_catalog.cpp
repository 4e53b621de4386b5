#include "http/json/field_reader.hpp"
#include "http/json/field_writer.hpp"
#include "http/records/decode_parts.hpp"
#include "http/records/definitions/later_records.hpp"
#include "protocol/model/later_json.hpp"
#include "protocol/model/metadata.hpp"
#include "protocol/model/record_fields.hpp"
#include "protocol/model/stored_types.hpp"

namespace praetor::http {
namespace {

namespace bj = boost::json;

// Parts of a check's definition for external monitors. No agent runs a check
// of these kinds that was registered in the catalog.
struct probe_kinds {
  std::string alias_node;
  std::string alias_service;
  std::string docker;
  std::vector<std::string> args;
  span ttl{};
  std::string shell;
  int output_max_size = 0;
};

void store_probe_kinds(const probe_kinds& kinds, model::check_spec& spec) {
  auto store = [&](std::string_view name, const auto& value) {
    if (field_writer::is_blank(value))
      return;
    std::string text;
    json_writer json(text);
    field_writer{json}.value(value);
    model::set_later_member(spec.later_json.text, name, text);
  };
  store("OutputMaxSize", std::max(kinds.output_max_size, 0));
  store("ScriptArgs", kinds.args);
  store("DockerContainerID", kinds.docker);
  store("Shell", kinds.shell);
  store("AliasNode", kinds.alias_node);
  store("AliasService", kinds.alias_service);
  store("TTL", model::counted_span{kinds.ttl});
}

bool read_check_timing(json_field& f, std::string_view name, span& duration) {
  if (!f.is(name))
    return false;
  if (!f.empty(name))
    if (auto ok = read_duration(f.value(), duration); !ok)
      f.errors().end(std::string(name) + ": " + ok.failure().text);
  return true;
}

const char* type_of(const model::check_spec& what, const probe_kinds& kinds) {
  bool repeated = what.interval > span{};
  auto extras = what.later_json.decode();
  if (!extras.grpc.empty() && repeated)
    return "grpc";
  if (!what.http.empty() && repeated)
    return "http";
  if (kinds.ttl > span{})
    return "ttl";
  if (!what.tcp.empty() && repeated)
    return "tcp";
  if (!extras.udp.empty() && repeated)
    return "udp";
  if (!extras.h2ping.empty() && repeated)
    return "h2ping";
  if (!extras.os_service.empty() && repeated)
    return "os_service";
  if (!kinds.alias_node.empty() || !kinds.alias_service.empty())
    return "alias";
  if (!kinds.docker.empty() && repeated)
    return "docker";
  return !kinds.args.empty() && repeated ? "script" : "";
}

void reject_agent_only_field(json_field& f) {
  for (const auto* name :
       {"ExpectStatus", "expect_status", "ExpectBody", "expect_body",
        "TagsWhenPassing", "tags_when_passing"})
    if (f.is(name) && !f.empty(name))
      f.errors().end(std::string("Invalid field: \"") + name +
                     "\" - the catalog does not store it; "
                     "register this check with an agent");
}

struct definition_durations {
  const bj::value* interval = nullptr;
  const bj::value* timeout = nullptr;
  const bj::value* deregister_after = nullptr;
  const bj::value* ttl = nullptr;
};

// By hand, because durations are read when all fields have been seen.
// Under the catalogue's rules a number is
// nanoseconds too. Unknown fields are ignored here, though nowhere around.
bool definition(json_field& f, parts::dialect spelling, model::check_spec& out,
                probe_kinds& kinds) {
  auto fields = [&](const bj::value& value, const json_place& place,
                    decode_errors& errors) {
    definition_durations text;
    definition_durations other; // spelled so in transactions alone
    read_object(value, place, errors, unknown::ignored, [&](json_field& g) {
      if (g.is("SessionName") && !g.empty("SessionName"))
        errors.end("Invalid field: \"SessionName\" - praetor does not support "
                   "checks that follow a session");
      reject_agent_only_field(g);
      return g.string("HTTP", out.http) ||
             g.boolean("TLSSkipVerify", out.tls_skip_verify) ||
             g.header("Header", out.header) || g.string("Method", out.method) ||
             g.string("Body", out.body) || g.string("TCP", out.tcp) ||
             g.later("Interval", text.interval) ||
             g.later("Timeout", text.timeout) ||
             g.later("DeregisterCriticalServiceAfter", text.deregister_after) ||
             g.later("IntervalDuration", other.interval) ||
             g.later("TimeoutDuration", other.timeout) ||
             g.later("DeregisterCriticalServiceAfterDuration",
                     other.deregister_after) ||
             g.later("TTL", text.ttl) ||
             g.integer("OutputMaxSize", kinds.output_max_size) ||
             g.strings("ScriptArgs", kinds.args) ||
             g.string("DockerContainerID", kinds.docker) ||
             g.string("Shell", kinds.shell) ||
             g.string("AliasNode", kinds.alias_node) ||
             g.string("AliasService", kinds.alias_service) ||
             take_later(g, &out.later_json);
    });
    auto duration = [&](const bj::value* main, const bj::value* second,
                        span& to) {
      auto* chosen =
          spelling == parts::dialect::transaction && second ? second : main;
      if (!chosen || errors.failed())
        return;
      if (auto ok = read_duration(*chosen, to); !ok)
        errors.end(ok.failure().text);
    };
    duration(text.interval, other.interval, out.interval);
    duration(text.timeout, other.timeout, out.timeout);
    duration(text.deregister_after, other.deregister_after,
             out.deregister_after);
    duration(text.ttl, nullptr, kinds.ttl);
    store_probe_kinds(kinds, out);
  };
  return parts::opaque(f, "Definition", "structs.HealthCheckDefinition",
                       fields);
}

// Reads the fields of services and of checks.
struct catalog_reader : field_reader<catalog_reader> {
  parts::dialect spelling;
  std::optional<model::service_weights>* weights = nullptr;
  probe_kinds* kinds = nullptr;

  // Each member of the JSON is offered to every field, so most calls end here.
  template <class T>
  void field(std::string_view name, T&& x, model::blank) {
    found = found || (name.size() == f.name().size() && read(name, x));
  }

  using field_reader::read;

  bool read(std::string_view name, std::string& x) {
    return f.string(name, x,
                    name == "Kind"      ? "structs.ServiceKind"
                    : name == "CheckID" ? "types.CheckID"
                                        : "string");
  }
  bool read(std::string_view name, std::optional<parts::address_map>& x) {
    return parts::tagged_addresses(f, name, x);
  }
  bool read(std::string_view, model::service_weights&) {
    return parts::weights(f, *weights);
  }
  bool read(std::string_view, model::service_proxy& x) {
    return parts::proxy(f, x, "");
  }
  bool read(std::string_view, model::connect_options<bool>& x) {
    return parts::connect(f, x.native, nullptr,
                          spelling == parts::dialect::transaction
                              ? unknown::refused
                              : unknown::ignored);
  }
  bool read(std::string_view, model::check_spec& x) {
    return definition(f, spelling, x, *kinds);
  }
};

} // namespace

void parts::node_service(const bj::value& value, const json_place& place,
                         decode_errors& errors, dialect spelling,
                         model::service& out) {
  std::optional<model::service_weights> weights_given;
  std::string unused;
  bool in_transaction = spelling == dialect::transaction;
  read_object(value, place, errors, unknown::refused, [&](json_field& f) {
    return catalog_reader{{f}, spelling, &weights_given}.matches(out) ||
           (in_transaction &&
            (f.string("ContentHash", unused) ||
             f.string("Datacenter", unused) || default_namespace(f))) ||
           take_later(f, &out.later_json);
  });
  settle_port(out);
  // Weights that cannot be are replaced as a whole.
  if (weights_given && model::weights_fault(*weights_given).empty())
    out.weights = *weights_given;
}

void parts::health_check(const bj::value& value, const json_place& place,
                         decode_errors& errors, dialect spelling,
                         model::check& out) {
  probe_kinds kinds;
  span interval{};
  span timeout{};
  int exposed_port = 0;
  bool in_transaction = spelling == dialect::transaction;
  read_object(value, place, errors, unknown::refused, [&](json_field& f) {
    return catalog_reader{{f}, spelling, nullptr, &kinds}.matches(out) ||
           read_check_timing(f, "Interval", interval) ||
           read_check_timing(f, "Timeout", timeout) || f.empty("ExposedPort") ||
           f.integer("ExposedPort", exposed_port) ||
           (in_transaction && default_namespace(f));
  });
  if (exposed_port < 0 || exposed_port > UINT16_MAX)
    errors.end("ExposedPort must be from 0 to 65535");
  set_check_timing(out, interval, timeout);
  set_exposed_port(out, exposed_port);
  if (out.status.empty())
    out.status = model::check_status::critical;
  // A transaction keeps the type that it was given, and finds none.
  if (!in_transaction && out.type.empty())
    out.type = type_of(*out.definition, kinds);
}

result<catalog_registration> read_catalog_registration(std::string_view body) {
  using parts::dialect;
  catalog_registration out;
  std::optional<model::check> single;
  auto checks = [&](json_field& f) {
    if (!f.is("Checks"))
      return false;
    out.checks.clear();
    auto place = f.inner("HealthCheck");
    return f.list("Checks", "structs.HealthChecks", [&](const bj::value& one) {
      if (!one.is_object() && !one.is_null())
        f.mismatch(one, "structs.HealthCheck");
      if (one.is_object())
        parts::health_check(one, place, f.errors(), dialect::catalog,
                            out.checks.emplace_back());
    });
  };
  auto service = [&](auto& value, const json_place& place, auto& errors) {
    parts::node_service(value, place, errors, dialect::catalog,
                        out.service.emplace());
  };
  auto check = [&](auto& value, const json_place& place, auto& errors) {
    parts::health_check(value, place, errors, dialect::catalog,
                        single.emplace());
  };
  auto& node = out.node;
  auto fields = [&](json_field& f) {
    return f.string("Datacenter", node.datacenter) ||
           f.string("ID", node.id, "types.NodeID") ||
           f.string("Node", node.name) || f.string("Address", node.address) ||
           f.string_map("TaggedAddresses", node.tagged_addresses) ||
           f.string_map("NodeMeta", node.meta) ||
           parts::nested(f, "Service", "structs", "NodeService", service) ||
           parts::nested(f, "Check", "structs", "HealthCheck", check) ||
           checks(f) || f.boolean("SkipNodeUpdate", out.skip_node_update) ||
           f.string("Token", out.token) || take_later(f, &node.later_json);
  };
  auto ok = parts::read_struct(body, "structs.RegisterRequest",
                               "RegisterRequest", fields);
  if (!ok)
    return ok.failure();
  if (single)
    out.checks.push_back(std::move(*single));
  return out;
}

result<catalog_deregistration>
read_catalog_deregistration(std::string_view body) {
  catalog_deregistration out;
  std::string address; // accepted, and of no use
  auto fields = [&](json_field& f) {
    return f.string("Datacenter", out.datacenter) ||
           f.string("Node", out.node) || f.string("Address", address) ||
           f.string("ServiceID", out.service_id) ||
           f.string("CheckID", out.check_id, "types.CheckID") ||
           f.string("Token", out.token);
  };
  return parts::read_into(out, body, "structs.DeregisterRequest", "", fields);
}

} // namespace praetor::http
