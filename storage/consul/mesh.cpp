#include "storage/consul/mesh.hpp"

#include "protocol/base/ascii.hpp"
#include "protocol/base/ip_address.hpp"
#include "protocol/base/wall_time.hpp"
#include "protocol/model/mesh/config_fields.hpp"
#include "protocol/model/stored_fields.hpp"
#include "storage/consul/big_endian.hpp"
#include "storage/consul/fields.hpp"
#include "storage/consul/records.hpp"

#include <algorithm>
#include <cmath>

namespace praetor::storage {
namespace {

// The encoder of the HTTP layer is not available to storage.
std::string bytes_as_base64(std::string_view bytes) {
  constexpr std::string_view digits =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
  std::string text;
  for (std::size_t start = 0; start < bytes.size(); start += 3) {
    auto group = bytes.substr(start, 3);
    auto bits = big_endian(group) << 8 * (3 - group.size());
    for (std::size_t i = 0; i < 4; ++i)
      text += i <= group.size() ? digits[bits >> (18 - 6 * i) & 63] : '=';
  }
  return text;
}

// Fields out of a map; what has another type stays as it is.
struct map_reader {
  const value& from;

  template <class T>
  void field(const char* name, T& x, model::blank) {
    if (auto* found = from.find(name); found && !found->is_null())
      read(*found, x);
  }

  static void read(const value& one, std::string& x) {
    if (auto* text = one.read_as<std::string>())
      x = *text;
  }
  static void read(const value& one, bool& x) {
    if (auto* flag = one.read_as<bool>())
      x = *flag;
  }
  static std::int64_t whole(const value& one) {
    if (auto* number = one.read_as<std::int64_t>())
      return *number;
    auto* number = one.read_as<std::uint64_t>();
    return number ? static_cast<std::int64_t>(*number) : 0;
  }
  static void read(const value& one, int& x) {
    x = static_cast<int>(whole(one));
  }
  static void read(const value& one, std::uint64_t& x) {
    x = static_cast<std::uint64_t>(whole(one));
  }
  static void read(const value& one, span& x) { x = span{whole(one)}; }
  static void read(const value& one, model::counted_span& x) {
    read(one, x.time);
  }
  static void read(const value& one, model::free_object& x) {
    x.json = consul_json(one);
  }
  static void read(const value& one, model::traffic_share& x) {
    auto share = one.real() * 100;
    if (std::abs(share) <= model::whole_traffic)
      x.hundredths = static_cast<int>(std::lround(share));
  }
  // Go's []byte is raw in a snapshot, and base64 in JSON and in our model.
  static void read(const value& one, model::jwks_trusted_ca& x) {
    map_reader inner{one};
    describe(inner, x);
    x.inline_bytes = bytes_as_base64(x.inline_bytes);
  }
  template <class T>
  static void read(const value& one, std::vector<T>& x) {
    for (auto& each : one.elements())
      read(each, x.emplace_back());
  }
  template <class T>
  static void read(const value& one, std::map<std::string, T>& x) {
    for (auto& [key, each] : one.members())
      read(each, x[key]);
  }
  template <class T>
  static void read(const value& one, std::optional<T>& x) {
    read(one, x.emplace());
  }
  template <class T>
  static void read(const value& one, T& x) {
    map_reader inner{one};
    describe(inner, x);
  }
};

// Some of Consul's records are bytes that hold another record.
std::optional<value> unwrapped(const value& one) {
  auto* bytes = one.read_as<std::string>();
  if (!bytes)
    return one;
  std::string_view left = *bytes;
  auto inner = read_msgpack(left);
  if (!inner)
    return std::nullopt;
  return *std::move(inner);
}

// The bytes of an entry's record: its kind, and the request that wrote it.
struct entry_record {
  std::string kind;
  std::string_view request;

  std::optional<value> entry() const {
    auto left = request;
    auto read = read_msgpack(left);
    auto* wrapped = read ? read->find("Entry") : nullptr;
    return wrapped ? unwrapped(*wrapped) : std::nullopt;
  }
};

std::optional<entry_record> entry_record_of(const value& from) {
  auto* bytes = std::get_if<std::string>(&from.content);
  if (!bytes)
    return std::nullopt;
  std::string_view left = *bytes;
  auto named = read_msgpack(left);
  auto* name = named ? std::get_if<std::string>(&named->content) : nullptr;
  if (!name)
    return std::nullopt;
  return entry_record{*name, left};
}

// The JSON comes from a copy, so that only known fields count as read.
template <class Fields>
void read_stored_json(const value& from, model::stored_json<Fields>& stored) {
  stored.text = consul_lean_json(value(from));
  Fields known;
  map_reader::read(from, known);
}

// No service here can match such a source.
bool is_in_other_tenant(const value& source) {
  auto partition = source.text("Partition");
  auto name_space = source.text("Namespace");
  return (!partition.empty() && partition != model::default_partition) ||
         (!name_space.empty() && name_space != model::default_namespace &&
          name_space != model::any_service);
}

model::intention intention_of(const value& entry, const value& source,
                              std::size_t position) {
  model::intention made;
  read_stored_json(part(source, "Permissions"), made.permissions_json);
  read_stored_json(part(entry, "JWT"), made.token_json);
  made.source = {source.text("Namespace"), source.text("Name")};
  auto peer = source.text("Peer");
  if (!peer.empty())
    made.source.name_space = model::peer_namespace(peer);
  made.destination = {entry.text("Namespace"), entry.text("Name")};
  made.id = source.text("LegacyID");
  std::string wildcards;
  if (made.source.name_space == model::any_service)
    wildcards += "\nfrom any namespace";
  if (made.destination.name_space == model::any_service)
    wildcards += "\nto any namespace";
  if (made.id.empty())
    made.id = uuid_from("intention\n" + made.source.name + "\n" +
                        made.destination.name +
                        (peer.empty() ? "" : "\n" + peer) + wildcards);
  made.description = source.text("Description");
  made.source_type = source.text("Type");
  made.action = source.text("Action");
  map_reader::read(part(entry, "Meta"), made.meta);
  map_reader::read(part(source, "LegacyMeta"), made.meta);
  // Entries that were written as such have no times, and clients want some.
  // The nanoseconds preserve the order of the sources.
  constexpr std::int64_t year_one = -62'135'596'800;
  auto no_time = format_time(
      year_one, static_cast<std::uint32_t>(position % std::nano::den));
  auto time_of = [&](const char* name) {
    auto found = consul_time(source, name);
    return found.empty() ? no_time : found;
  };
  made.created_at = time_of("LegacyCreateTime");
  made.updated_at = time_of("LegacyUpdateTime");
  take_indexes(made, entry);
  normalize(made);
  return made;
}

} // namespace

std::optional<value> consul_entry_fields(const value& from) {
  auto record = entry_record_of(from);
  return record ? record->entry() : std::nullopt;
}

std::string consul_entry_kind(const value& from) {
  auto record = entry_record_of(from);
  return record ? record->kind : std::string();
}

std::string consul_entry_operation(const value& from) {
  auto record = entry_record_of(from);
  if (!record)
    return {};
  auto request = read_msgpack(record->request);
  return request ? request->text("Op") : std::string();
}

std::vector<std::optional<model::intention>>
consul_service_intentions(const value& from, finding_list& findings) {
  auto entry = consul_entry_fields(from);
  if (!entry)
    return {std::nullopt};
  std::vector<std::optional<model::intention>> out;
  const auto& sources = entry->items("Sources");
  if (sources.empty())
    return out;
  std::set<std::string> local_names;
  for (const auto& source : sources) {
    out.emplace_back(intention_of(*entry, source, out.size()));
    if (source.text("SamenessGroup").empty() && source.text("Peer").empty() &&
        !is_in_other_tenant(source))
      local_names.insert(source.text("Name"));
  }
  part(*entry, "Sources").was_read = true; // each is examined below
  auto lost_in_entry = lost_fields(*entry);
  for (std::size_t i = 0; i < sources.size(); ++i) {
    auto& intention = *out[i];
    bool has_group = !sources[i].text("SamenessGroup").empty();
    auto fault = has_group ? model::no_sameness_groups : fault_of(intention);
    if (fault.empty())
      fault = lost_in_entry.empty() ? lost_fields(sources[i]) : lost_in_entry;
    // A group includes this cluster, but a local source takes precedence.
    bool is_safe_to_skip =
        has_group &&
        ((intention.action == "allow" && intention.token_json.empty()) ||
         !local_names.insert(intention.source.name).second);
    if (is_in_other_tenant(sources[i]) || is_safe_to_skip) {
      findings.add(intention_label(intention),
                   "skipped, because its source is in a sameness group or in "
                   "another namespace or partition");
      out[i].reset();
    } else if (!fault.empty()) {
      out[i] = as_denial(intention, fault, findings);
    }
  }
  return out;
}

std::string intention_label(const model::intention& intention) {
  return "intention " + intention.source.name + " => " +
         intention.destination.name;
}

model::intention as_denial(const model::intention& original,
                           const std::string& cause, finding_list& findings) {
  findings.add(intention_label(original), "replaced by a denial: " + cause);
  return {.id = original.id,
          .source = original.source,
          .destination = original.destination,
          .source_type = "consul",
          .action = "deny",
          .created_at = original.created_at,
          .updated_at = original.updated_at,
          .created = original.created,
          .modified = original.modified};
}

model::intention_end consul_intentions_destination(const value& from) {
  auto entry = consul_entry_fields(from);
  model::intention made;
  if (entry)
    made.destination = {entry->text("Namespace"), entry->text("Name")};
  normalize(made); // an absent namespace has a name
  return made.destination;
}

std::optional<model::config_entry> consul_config_entry(const value& from,
                                                       finding_list& findings) {
  auto record = entry_record_of(from);
  auto kind = record ? model::entry_kind_named(record->kind) : std::nullopt;
  auto entry = kind ? record->entry() : std::nullopt;
  if (!entry)
    return std::nullopt;
  model::config_entry made;
  made.name = entry->text("Name");
  made.body = model::blank_body(*kind);
  map_reader fields{*entry};
  std::visit([&](auto& body) { describe(fields, body); }, made.body);
  map_reader::read(part(*entry, "Meta"), made.meta);
  take_indexes(made, *entry);
  normalize(made);
  if (auto lost = lost_fields(*entry); !lost.empty())
    findings.add("config entry " + record->kind + "/" + made.name, lost);
  return made;
}

model::intention consul_intention(const value& from) {
  model::intention made;
  made.id = from.text("ID");
  made.description = from.text("Description");
  made.source = {from.text("SourceNS"), from.text("SourceName")};
  made.destination = {from.text("DestinationNS"), from.text("DestinationName")};
  made.source_type = from.text("SourceType");
  made.action = from.text("Action");
  made.default_address = from.text("DefaultAddr");
  made.default_port = static_cast<int>(from.whole("DefaultPort"));
  map_reader::read(part(from, "Meta"), made.meta);
  made.created_at = consul_time(from, "CreatedAt");
  made.updated_at = consul_time(from, "UpdatedAt");
  take_indexes(made, from);
  normalize(made);
  return made;
}

std::optional<model::service_virtual_ips>
consul_virtual_ips(const value& from) {
  // Consul stores an offset into 240.0.0.0/4, usually in Go's 16-byte form.
  const auto v4_mapped_prefix = std::string(10, '\0') + "\xff\xff";
  auto offset = from.text("IP");
  if (offset.starts_with(v4_mapped_prefix))
    offset.erase(0, v4_mapped_prefix.size());
  const auto& service = part(from, "Service");
  // Consul 1.13 moved the name one level down.
  auto name = service.text("Name") + part(service, "ServiceName").text("Name");
  if (offset.size() != ip_address::v4_size || name.empty() ||
      !service.text("Peer").empty())
    return std::nullopt;
  ip_address address;
  std::ranges::copy(offset, address.bytes.begin());
  address.bytes[0] |= model::virtual_ip_first_octet;
  auto manual = texts(from, "ManualIPs");
  std::ranges::sort(manual);
  return model::service_virtual_ips{name, format_address(address), manual,
                                    from.number("ModifyIndex")};
}

void consul_authority::take_root(const value& from) {
  auto& root = made_.roots.emplace_back();
  root.id = from.text("ID");
  root.name = from.text("Name");
  root.serial = from.number("SerialNumber");
  root.signing_key_id = from.text("SigningKeyID");
  root.not_before = consul_time(from, "NotBefore");
  root.not_after = consul_time(from, "NotAfter");
  root.certificate = from.text("RootCert");
  for (auto& one : from.items("IntermediateCerts"))
    map_reader::read(one, root.intermediates.emplace_back());
  root.active = from.flag("Active");
  root.key_type = from.text("PrivateKeyType");
  root.key_bits = static_cast<int>(from.whole("PrivateKeyBits"));
  take_indexes(root, from);
  made_.roots_changed = std::max(made_.roots_changed, root.modified);
}

void consul_authority::take_keys(const value& from) {
  keys_.emplace_back(from.text("RootCert"), from.text("PrivateKey"));
}

void consul_authority::take_configuration(const value& from) {
  made_.cluster_id = from.text("ClusterID");
  made_.provider = from.text("Provider");
  if (auto* settings = from.find("Config"); settings && !settings->is_null())
    made_.config_json = consul_json(*settings);
  made_.without_cross_signing = from.flag("ForceWithoutCrossSigning");
  take_indexes(made_, from);
}

std::optional<model::mesh_authority> consul_authority::finish() && {
  // Current Consul adds a missing final newline only to the root's record.
  for (auto& root : made_.roots)
    for (auto& [certificate, key] : keys_)
      if (trimmed(certificate) == trimmed(root.certificate))
        root.private_key = key;
  auto* active = made_.active();
  if (made_.cluster_id.empty() || made_.modified == 0 || !active ||
      (active->private_key.empty() && made_.provider != "vault"))
    return std::nullopt;
  return std::move(made_);
}

} // namespace praetor::storage
