// /v1/config: configuration entries

#include "http/record_path.hpp"
#include "http/records/mesh/mesh_checks.hpp"
#include "http/routes/mesh_writes.hpp"
#include "http/routes/reads.hpp"

namespace praetor::http::routes {
namespace {

using model::query_kind;

// Every datacenter's entries are written where they come from.
std::optional<forward_action> of_primary(const call& c) {
  return other_datacenter(c.node.primary_datacenter, c.node);
}

// The index at which the entry has to have been changed last, if any.
result<std::optional<modify_index>> read_condition(const call& c) {
  auto cas = c.from.query_value("cas");
  if (cas.empty())
    return std::optional<modify_index>();
  auto index = parse_uint(cas);
  return index ? result(std::optional<modify_index>(*index)) : index.failure();
}

std::string kind_fault(std::string_view kind) {
  return model::entry_kind_named(kind) || kind == sameness_kind
             ? ""
             : "invalid config entry kind: " + std::string(kind);
}

action remove_entry(const call& c, std::string_view kind,
                    std::string_view name) {
  auto condition = read_condition(c);
  if (!condition)
    return refuse(400, condition.failure().text);
  if (kind == intentions_kind)
    return service_intentions_delete(c, name, *condition);
  if (auto fault = kind_fault(kind); !fault.empty())
    return refuse(400, fault);
  if (auto other = of_primary(c))
    return *other;
  auto known = model::entry_kind_named(kind);
  if (!known) // there can be none
    return reply(json_reply(*condition ? "false" : "{}", pretty(c)));
  if (*condition)
    return mesh_write(
        c, model::config_remove_if{*known, std::string(name), **condition});
  return mesh_write(c, model::config_remove{*known, std::string(name)},
                    write_reply::object);
}

action config_apply(const call& c) {
  auto condition = read_condition(c);
  auto intentions = read_service_intentions(c.from.body);
  if (!intentions)
    return bad_request("Request decoding failed: " + intentions.failure().text);
  if (*intentions)
    return condition
               ? service_intentions_put(c, **std::move(intentions), *condition)
               : refuse(500, condition.failure().text);
  auto entry = read_config_entry(c.from.body);
  if (!entry)
    return entry.failure().code == errc::unsupported
               ? refuse(500, entry.failure().text)
               : bad_request("Request decoding failed: " +
                             entry.failure().text);
  if (auto ok = validate_entry(*entry); !ok)
    return refuse(500, ok.failure().text);
  if (auto ok = check_addressable("Name", entry->name); !ok)
    return refuse(400, ok.failure().text);
  model::config_put command;
  command.entry = *std::move(entry);
  if (!condition)
    return refuse(500, condition.failure().text);
  command.conditional = condition->has_value();
  command.index = condition->value_or(0);
  if (auto other = of_primary(c))
    return *other;
  return mesh_write(c, std::move(command));
}

action config_entry(const call& c) {
  auto slash = c.rest.find('/');
  auto kind = c.rest.substr(0, slash);
  bool is_one = slash != c.rest.npos;
  auto name = is_one ? c.rest.substr(slash + 1) : "";
  if (c.from.verb == method::delete_) {
    return is_one ? remove_entry(c, kind, name)
                  : refuse(404, "Must provide both a kind and name to delete");
  }
  if (!is_one && kind != "service-defaults" &&
      !c.from.query_value("filter").empty())
    return refuse(500, "filtering not supported for config entry kind=" +
                           std::string(kind));
  if (kind == intentions_kind)
    return service_intentions(c, name);
  auto asked =
      read(c, is_one ? query_kind::config_entry : query_kind::config_entries,
           {.tells_consistency = false});
  // All kinds are listed when none is named.
  auto fault = c.rest.empty() ? std::string() : kind_fault(kind);
  if (std::holds_alternative<read_action>(asked) && !fault.empty())
    return refuse(500, fault);
  return asked;
}

action exported_services(const call& c) {
  return read(c, query_kind::exported_services, {.tells_consistency = false});
}

constexpr auto config_rows = std::to_array({
    route("/v1/config", config_apply, preset::standard,
          {{"PUT", "Apply a configuration entry", "boolean", "dc,cas",
            "object"}}),
    route("/v1/config/{kind}", config_entry,
          preset::standard.with(path_name::record),
          {{"GET",
            "List the configuration entries of a kind, or read one (kind/name)",
            "array,object", "+read,filter", "", "404"},
           {"DELETE", "Delete a configuration entry (kind/name)",
            "object,boolean", "dc,cas", "", "404"}}),
    route("/v1/exported-services", exported_services, preset::standard,
          {{"GET", "List the services that are exported to peers", "array",
            "+read"}}),
});

} // namespace

const route_rows config_routes = config_rows;

} // namespace praetor::http::routes
