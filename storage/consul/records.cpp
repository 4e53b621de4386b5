#include "storage/consul/records.hpp"

#include "protocol/base/duration.hpp"
#include "protocol/base/wall_time.hpp"
#include "protocol/model/filter/filter_json.hpp"
#include "protocol/model/later_json.hpp"
#include "protocol/model/query_fields.hpp"
#include "protocol/model/stored_fields.hpp"
#include "storage/consul/map_fields.hpp"

#include <charconv>
#include <cmath>

namespace praetor::storage {
namespace {

// -- free-form parts of a proxy, as compact JSON -----------------------------

void write_json(std::string& out, const value& from, bool is_lean = false);

struct json_of {
  std::string& out;
  bool is_lean = false; // without members that say nothing

  void operator()(std::monostate) const { out += "null"; }
  void operator()(bool x) const { out += x ? "true" : "false"; }
  void operator()(std::uint64_t x) const { out += std::to_string(x); }
  void operator()(std::int64_t x) const { out += std::to_string(x); }
  void operator()(double x) const {
    char text[64];
    auto end = std::to_chars(text, text + sizeof text, x).ptr;
    out += std::isfinite(x)
               ? std::string_view(text, static_cast<std::size_t>(end - text))
               : std::string_view("null");
  }
  void operator()(const std::string& x) const { out += model::json_string(x); }
  void operator()(const value::list& all) const {
    out += '[';
    for (auto& one : all) {
      if (out.back() != '[')
        out += ',';
      write_json(out, one, is_lean);
    }
    out += ']';
  }
  void operator()(const value::map& all) const {
    std::map<std::string_view, const value*> sorted;
    for (auto& [key, one] : all)
      if (!is_lean || !one.is_zero())
        sorted[key] = &one;
    out += '{';
    for (auto& [key, one] : sorted) {
      if (out.back() != '{')
        out += ',';
      out += model::json_string(key);
      out += ':';
      write_json(out, *one, is_lean);
    }
    out += '}';
  }
};

void write_json(std::string& out, const value& from, bool is_lean) {
  if (!from.is_null()) // the null of absent members is shared between threads
    from.was_read = true;
  std::visit(json_of{out, is_lean}, from.content);
}

// The named members that say anything, in that order.
std::string json_object(const value& from,
                        std::initializer_list<const char*> names) {
  std::string out = "{";
  for (auto* name : names) {
    auto& one = part(from, name);
    if (one.is_zero())
      continue;
    if (out.size() > 1)
      out += ',';
    out += model::json_string(name);
    out += ':';
    write_json(out, one);
  }
  return out + "}";
}

// Copies the members that `model::upstream` has, with Consul's values.
struct upstream_importer {
  const value& from;
  std::string json; // without the closing brace

  void add(const char* name, const std::string& member) {
    json += json.empty() ? '{' : ',';
    json += model::json_string(name);
    json.append(":").append(member);
  }
  template <class T>
  void field(const char* name, const T&, model::blank empty) {
    const auto& member = part(from, name);
    if (empty == model::blank::shown || !member.is_zero())
      add(name, consul_json(member));
  }
  void field(const char* name, const model::mesh_gateway_choice&,
             model::blank) {
    add(name, json_object(part(from, name), {"Mode"}));
  }
};

// Copies the extras of a catalog record. Lists are copied whole, because an
// empty value can matter in the arguments of an Envoy extension.
struct extras_importer {
  const value& from;
  std::string& object;

  template <class T>
  void field(const char* name, const T&, model::blank) {
    const auto& member = part(from, name);
    auto json = member.elements().empty() ? consul_lean_json(member)
                                          : consul_json(member);
    if (!json.empty() && json != "{}")
      model::set_later_member(object, name, json);
  }
};

template <class Extras>
void import_extras(const value& from, model::stored_json<Extras>& stored) {
  extras_importer importer{from, stored.text};
  const Extras fields;
  describe(importer, fields);
}

} // namespace

std::string consul_json(const value& from) {
  std::string out;
  write_json(out, from);
  return out;
}

std::string consul_lean_json(const value& from) {
  std::string out;
  if (!from.is_zero())
    write_json(out, from, true);
  return out;
}

std::string consul_upstreams(const value& proxy) {
  std::string out;
  for (auto& one : proxy.items("Upstreams")) {
    // Consul derives these from config entries, as praetor does.
    if (one.flag("CentrallyConfigured"))
      continue;
    upstream_importer importer{one, {}};
    const model::upstream fields;
    describe(importer, fields);
    out.append(out.empty() ? "[" : ",").append(importer.json) += '}';
  }
  return out.empty() ? out : out + "]";
}

std::string consul_exposure(const value& from) {
  auto text = json_object(from, {"Checks", "Paths"});
  return text == "{}" ? std::string() : text;
}

namespace {

struct go_time {
  std::int64_t seconds; // since 1970
  std::uint32_t nanoseconds;
};

// Go's time.MarshalBinary: a version, seconds since the year 1, nanoseconds,
// and the offset of a zone, which has one more byte in version 2.
std::optional<go_time> read_time(const value& from, std::string_view name) {
  constexpr std::size_t size = 1 + 8 + 4 + 2;
  constexpr std::int64_t until_1970 = 62'135'596'800;
  constexpr std::int64_t year_9999 = 315'537'897'600;
  auto bytes = from.text(name);
  if (bytes.size() != size && bytes.size() != size + 1)
    return std::nullopt;
  auto number = [&](std::size_t first, std::size_t count) {
    std::uint64_t out = 0;
    for (auto i = first; i < first + count; ++i)
      out = out << 8 | static_cast<unsigned char>(bytes[i]);
    return out;
  };
  auto seconds = static_cast<std::int64_t>(number(1, 8));
  auto fraction = static_cast<std::uint32_t>(number(9, 4));
  if (seconds <= 0 || seconds >= year_9999 || fraction >= 1'000'000'000)
    return std::nullopt;
  return go_time{seconds - until_1970, fraction};
}

} // namespace

std::string consul_time(const value& from, std::string_view name) {
  auto found = read_time(from, name);
  return found ? format_time(found->seconds, found->nanoseconds)
               : std::string();
}

wall_ns consul_wall_time(const value& from, std::string_view name) {
  constexpr std::int64_t seconds_max = INT64_MAX / 1'000'000'000 - 1;
  auto found = read_time(from, name);
  if (!found || found->seconds < 0 || found->seconds > seconds_max)
    return 0;
  return found->seconds * 1'000'000'000 + found->nanoseconds;
}

model::kv_entry consul_key(const value& from) {
  model::kv_entry out;
  out.key = from.text("Key");
  out.value = from.text("Value");
  out.flags = from.number("Flags");
  out.lock_index = from.number("LockIndex");
  out.session = from.text("Session");
  take_indexes(out, from);
  return out;
}

model::node consul_node(const value& from) {
  auto out = consul_record<model::node>(from);
  // The archive has the request that made the node.
  map_fields{from}.field("NodeMeta", out.meta, model::blank::shown);
  import_extras(from, out.later_json);
  return out;
}

model::service consul_service(const std::string& node, const value& from) {
  auto out = consul_record<model::service>(from);
  out.node = node;
  import_extras(from, out.later_json);
  for (const auto& port : from.items("Ports"))
    if (out.port == 0 && port.flag("Default"))
      out.port = small_number(port, "Port");
  import_extras(part(from, "Proxy"), out.proxy.edit()->later_json);
  return out;
}

model::check consul_check(const value& from) {
  auto check = consul_record<model::check>(from);
  import_extras(part(from, "Definition"), check.definition.edit()->later_json);
  auto duration = [&](const char* name) {
    auto parsed = parse_duration(from.text(name));
    return parsed ? *parsed : span{};
  };
  set_check_timing(check, duration("Interval"), duration("Timeout"));
  set_exposed_port(check, small_number(from, "ExposedPort"));
  return check;
}

// Older sessions have their checks in another field, `Checks`. Ids are not told
// from those of the newer ones.
model::session consul_session(const value& from) {
  return consul_record<model::session>(from);
}

model::prepared_query consul_query(const value& from) {
  return consul_record<model::prepared_query>(from);
}

model::autopilot_config consul_autopilot(const value& from) {
  return consul_record<model::autopilot_config>(from);
}

std::optional<model::node_coordinate> consul_coordinate(const value& from) {
  model::node_coordinate out;
  map_fields fields{from};
  describe(fields, out);
  if (!model::is_valid(out.place))
    return std::nullopt;
  return out;
}

} // namespace praetor::storage
