#include "storage/consul/archive_writer.hpp"

#include "storage/consul/kinds.hpp"
#include "storage/consul/map_writer.hpp"
#include "storage/consul/msgpack.hpp"
#include "storage/consul/state.hpp"
#include "storage/consul/template_export.hpp"
#include "storage/state/acl/sign_on_export.hpp"
#include "storage/state/clients/limits.hpp"
#include "storage/state/codec.hpp"
#include "storage/state/enrollment/table.hpp"
#include "storage/state/mesh/mesh_table.hpp"
#include "storage/state/peering/table.hpp"

#include <deque>

namespace praetor::storage {

std::string go_time_of(wall_ns when) {
  constexpr std::int64_t second = 1'000'000'000;
  constexpr std::int64_t until_1970 = 62'135'596'800;
  auto seconds = when / second - (when % second < 0 ? 1 : 0);
  auto fraction = when - seconds * second;
  auto since_year_1 =
      static_cast<std::uint64_t>(when == 0 ? 0 : seconds + until_1970);
  return go_binary_time(since_year_1, static_cast<std::uint64_t>(fraction));
}

namespace {

wall_ns time_in(const std::string& text) {
  auto found = parse_rfc3339(text);
  return found ? *found : 0;
}

} // namespace

// Tables that can be large are queued as steps, which `next` runs on demand.
class consul_exporter {
public:
  consul_exporter(const state& from, const consul_tools& tools)
      : from_(from), tools_(tools) {}

  void begin() {
    add_header();
    add_catalog();
    add_acl();
    add_keys();
    add_all(consul_kind::prepared_query, from_.queries.all());
    if (from_.autopilot)
      then([this] { add(consul_kind::autopilot, *from_.autopilot); });
    add_mesh();
    if (auto peers = all_peers(from_); !peers.empty())
      out_.left_out["peerings"] = peers.size();
    if (from_.client_limits)
      out_.left_out["rate limits"] = from_.client_limits->records.size();
    if (from_.enrollment)
      out_.left_out["enrolled hosts"] = from_.enrollment->hosts.size();
    then([this] { add_indexes(); });
  }

  std::string next() {
    while (!steps_.empty() && !is_full())
      if (steps_.front()())
        steps_.pop_front();
    return std::exchange(out_.bytes, {});
  }

  std::string remainder() {
    std::string bytes;
    for (auto chunk = next(); !chunk.empty(); chunk = next())
      bytes += chunk;
    return bytes;
  }

  const left_out_counts& left_out() const { return out_.left_out; }

  result<std::string> run_on(const rollback_base& base) && {
    add_header();
    if (auto passed = pass_through(base); !passed)
      return named("failed to read Consul's state", passed.failure());
    add_all(consul_kind::session, base.sessions);
    add_acl();
    add_keys();
    add_all(consul_kind::prepared_query, from_.queries.all());
    if (!base.keeps_intentions)
      for_each(mesh_of(from_).intentions(),
               [this](auto& intention) { add_intention(*intention); });
    then([this] {
      add_index("acl-token-bootstrap", from_.acl.indexes().bootstrap);
      add_index(rollback_marker_index, newest_index(from_));
    });
    return remainder();
  }

private:
  bool is_full() const { return out_.bytes.size() >= state_chunk_bytes_max; }

  void then(const std::function<void()>& write) {
    steps_.emplace_back([write] {
      write();
      return true;
    });
  }

  template <class Records, class Write>
  void for_each(Records records, Write write) {
    steps_.emplace_back([records = std::move(records), write,
                         position = std::size_t{0}]() mutable {
      if (position < records.size())
        write(records[position++]);
      return position == records.size();
    });
  }

  // `scan` visits the keys of a tree from a given one on.
  template <class Scan, class Write>
  void for_each_key(Scan scan, Write write) {
    steps_.emplace_back([this, scan, write, from = std::string()]() mutable {
      scan(std::string(from), [&](const std::string& key, auto& value) {
        write(key, value);
        from = key + '\0';
        return !is_full();
      });
      return !is_full();
    });
  }

  void add_header() {
    map_writer header(tools_);
    header.add("LastIndex", newest_index(from_));
    out_.bytes = header.finish();
  }

  status pass_through(const rollback_base& base) {
    using enum consul_kind;
    std::set replaced{
        kv,         tombstone, session,          prepared_query, acl_token,
        acl_policy, acl_role,  acl_binding_rule, acl_auth_method};
    if (!base.keeps_intentions)
      replaced.insert(intention);
    auto rest = base.state;
    if (auto header = read_msgpack(rest); !header)
      return header.failure();
    while (!rest.empty()) {
      auto start = rest;
      auto kind = static_cast<consul_kind>(rest[0]);
      rest.remove_prefix(1);
      auto record = read_msgpack(rest);
      if (!record)
        return record.failure();
      // Watchers may have seen changes after `base`, so the indexes advance.
      // Those of the CA are also serial numbers and conditions of its updates.
      if (kind == index && !record->text("Key").starts_with("connect-ca"))
        add_index(record->text("Key"), newest_index(from_));
      else if (!replaced.contains(kind))
        out_.bytes += start.substr(0, start.size() - rest.size());
    }
    return {};
  }

  bool add(consul_kind kind, const map_writer& record) {
    out_.bytes += static_cast<char>(kind);
    out_.bytes += record.finish();
    return true;
  }
  template <class Record>
  requires(!std::is_same_v<Record, map_writer>) bool add(consul_kind kind,
                                                         const Record& record) {
    map_writer fields(tools_);
    describe(fields, record);
    return add(kind, fields);
  }

  // Services and checks are registrations that name their node again.
  map_writer registration_of(const model::node& node) const {
    map_writer out(tools_);
    describe(out, node);
    out.add("NodeMeta", node.meta);
    return out;
  }

  void add_catalog() {
    auto& catalog = from_.catalog;
    for_each(catalog.nodes(), [this, &catalog](auto& node) {
      add(consul_kind::registration, registration_of(*node));
      for (auto& one : catalog.services_of_node(node->name)) {
        auto record = registration_of(*node);
        record.add("Service", *one);
        add(consul_kind::registration, record);
      }
      for (auto& one : catalog.checks_of_node(node->name)) {
        auto record = registration_of(*node);
        record.add("Check", *one);
        add(consul_kind::registration, record);
      }
    });
    for_each(catalog.coordinates(), [this](auto& one) {
      out_.bytes += static_cast<char>(consul_kind::coordinates);
      msgpack_writer(out_.bytes).list(1);
      out_.bytes += map_writer::map_of(*one, tools_);
    });
    add_all(consul_kind::session, catalog.sessions());
  }

  template <class Records>
  void add_all(consul_kind kind, const Records& all) {
    for_each(all, [this, kind](auto& record) { add(kind, *record); });
  }

  void add_acl() {
    if (auto lost = custom_template_losses(from_.acl); !lost.empty())
      out_.left_out["policy templates and their binding rules"] = lost.size();
    if (auto count = sign_on_methods(from_.acl).size(); count > 0)
      out_.left_out["oidc auth methods with their rules and tokens"] = count;
    auto table = without_custom_templates(without_sign_on(from_.acl));
    auto all = [&](model::acl_kind kind) { return table.all(kind); };
    using model::acl_kind;
    add_all(consul_kind::acl_token, all(acl_kind::token).tokens);
    add_all(consul_kind::acl_policy, all(acl_kind::policy).policies);
    add_all(consul_kind::acl_role, all(acl_kind::role).roles);
    add_all(consul_kind::acl_binding_rule,
            all(acl_kind::binding_rule).binding_rules);
    add_all(consul_kind::acl_auth_method,
            all(acl_kind::auth_method).auth_methods);
  }

  void add_keys() {
    for (auto& shard : from_.shards) {
      // Consul would keep them for ever.
      if (!shard.limits().empty())
        out_.left_out["keys with a TTL"] += shard.limits().size();
      auto keys = [&shard](const std::string& from, auto visit) {
        shard.each_from(from, visit);
      };
      for_each_key(keys, [this, &shard](auto&, auto& one) {
        if (shard.limits().find(one->key))
          return true;
        map_writer record(tools_);
        record.add("Key", one->key);
        if (!one->value.empty())
          record.add("Value", one->value);
        record.add("Flags", one->flags);
        record.add("LockIndex", one->lock_index);
        record.add("Session", *one->session);
        record.add("CreateIndex", one->created);
        record.add("ModifyIndex", one->modified);
        return add(consul_kind::kv, record);
      });
      auto tombstones = [&shard](const std::string& from, auto visit) {
        shard.each_tombstone_from(from, visit);
      };
      for_each_key(tombstones, [this](auto& key, auto at) {
        map_writer record(tools_);
        record.add("Key", key);
        record.add("ModifyIndex", std::uint64_t{at});
        return add(consul_kind::tombstone, record);
      });
    }
  }

  // -- the service mesh ------------------------------------------------------

  void add_mesh() {
    auto& mesh = mesh_of(from_);
    for_each(mesh.entries(), [this](auto& entry) { add_entry(*entry); });
    for_each(mesh.intentions(),
             [this](auto& intention) { add_intention(*intention); });
    if (mesh.authority())
      then([this, &mesh] { add_authority(*mesh.authority()); });
  }

  // A record of bytes: the kind, then the request that would write the entry.
  // Proxy defaults are bytes within it once more.
  void add_entry(const model::config_entry& one) {
    auto kind = kind_of(one);
    std::string name(model::name_of(kind));
    if (kind > model::entry_kind::terminating_gateway) {
      ++out_.left_out["config entries of kind " + name];
      return;
    }
    map_writer entry(tools_);
    entry.add("Kind", name);
    entry.add("Name", one.name);
    std::visit([&](auto& body) { describe(entry, body); }, one.body);
    entry.add("Meta", one.meta);
    entry.add("CreateIndex", one.created);
    entry.add("ModifyIndex", one.modified);
    map_writer request(tools_);
    if (kind == model::entry_kind::proxy_defaults)
      request.add("Entry", entry.finish());
    else
      request.add_encoded("Entry", entry.finish());
    std::string bytes;
    msgpack_writer(bytes).text(name);
    bytes += request.finish();
    out_.bytes += static_cast<char>(consul_kind::config_entry);
    msgpack_writer(out_.bytes).text(bytes);
  }

  void add_intention(const model::intention& one) {
    PRAETOR_ASSERT(!one.id.empty());
    // Consul 1.8 would apply it to the local service with that name.
    if (!peer_of(one.source).empty()) {
      ++out_.left_out[intricate_intentions];
      return;
    }
    map_writer record(tools_);
    record.add("ID", one.id);
    record.add("Description", one.description);
    record.add("SourceNS", one.source.name_space);
    record.add("SourceName", one.source.name);
    record.add("DestinationNS", one.destination.name_space);
    record.add("DestinationName", one.destination.name);
    record.add("SourceType", one.source_type);
    bool is_intricate = !fits_consul_1_8(one);
    if (is_intricate)
      ++out_.left_out[intricate_intentions];
    // What some requests may do, Consul 1.8 can only allow to all or to none.
    record.add("Action", is_intricate ? "deny" : one.action);
    record.add("DefaultAddr", one.default_address);
    record.add("DefaultPort", one.default_port);
    record.add("Meta", one.meta);
    record.add("Precedence", precedence_of(one));
    record.add("Hash", hash_of(one));
    record.add("CreatedAt", go_time_of(time_in(one.created_at)));
    record.add("UpdatedAt", go_time_of(time_in(one.updated_at)));
    record.add("CreateIndex", one.created);
    record.add("ModifyIndex", one.modified);
    add(consul_kind::intention, record);
  }

  void add_authority(const model::mesh_authority& all) {
    for (auto& root : all.roots) {
      map_writer record(tools_);
      record.add("ID", root.id);
      record.add("Name", root.name);
      record.add("SerialNumber", root.serial);
      record.add("SigningKeyID", root.signing_key_id);
      record.add("ExternalTrustDomain", all.cluster_id);
      record.add("NotBefore", go_time_of(time_in(root.not_before)));
      record.add("NotAfter", go_time_of(time_in(root.not_after)));
      record.add("RootCert", root.certificate);
      record.add("IntermediateCerts", root.intermediates);
      record.add("Active", root.active);
      record.add("PrivateKeyType", root.key_type);
      record.add("PrivateKeyBits", root.key_bits);
      record.add("CreateIndex", root.created);
      record.add("ModifyIndex", root.modified);
      add(consul_kind::authority_root, record);
      if (root.active)
        add_keys_of(root);
    }
    map_writer record(tools_);
    record.add("ClusterID", all.cluster_id);
    record.add("Provider", all.provider);
    record.add("Config", model::free_object{all.config_json});
    record.add("ForceWithoutCrossSigning", all.without_cross_signing);
    record.add("CreateIndex", all.created);
    record.add("ModifyIndex", all.modified);
    add(consul_kind::authority_configuration, record);
  }

  // Consul finds the keys of its own authority by a hash of its configuration,
  // which is that of a primary datacenter with keys of Consul's making.
  void add_keys_of(const model::mesh_root& root) {
    auto digits = tools_.sha256(",,true");
    std::string id;
    for (std::size_t i = 0; i < digits.size(); i += 2)
      id += (id.empty() ? "" : ":") + digits.substr(i, 2);
    map_writer record(tools_);
    record.add("ID", id);
    record.add("PrivateKey", root.private_key);
    record.add("RootCert", root.certificate);
    record.add("CreateIndex", root.created);
    record.add("ModifyIndex", root.modified);
    add(consul_kind::authority_keys, record);
  }

  // -- the indexes of tables -------------------------------------------------

  void add_index(const std::string& key, modify_index value) {
    if (value == 0)
      return;
    PRAETOR_ASSERT(value <= newest_index(from_));
    map_writer record(tools_);
    record.add("Key", key);
    record.add("Value", value);
    add(consul_kind::index, record);
  }

  void add_indexes() {
    auto& catalog = from_.catalog.indexes();
    add_index("nodes", catalog.nodes);
    add_index("services", catalog.services);
    add_index("checks", catalog.checks);
    add_index("sessions", catalog.sessions);
    add_index("coordinates", catalog.coordinates);
    add_index("service_last_extinction", catalog.last_extinction);
    from_.catalog.service_indexes().each_from("", [&](auto& name, auto at) {
      add_index("service." + name, at);
      return true;
    });
    modify_index keys = 0;
    for (auto& shard : from_.shards)
      keys = std::max(keys, shard.last_changed());
    add_index("kvs", keys);
    add_index("tombstones", keys);
    add_index("prepared-queries", from_.queries.changed());
    auto& acl = from_.acl.indexes();
    add_index("acl-tokens", acl.tokens);
    add_index("acl-policies", acl.policies);
    add_index("acl-roles", acl.roles);
    add_index("acl-binding-rules", acl.binding_rules);
    add_index("acl-auth-methods", acl.auth_methods);
    add_index("acl-token-bootstrap", acl.bootstrap);
    auto& mesh = mesh_of(from_);
    add_index("config-entries", mesh.entries_changed());
    add_index("connect-intentions", mesh.intentions_changed());
    add_index("connect-ca-roots", mesh.roots_changed());
  }

  const state& from_;
  const consul_tools& tools_;
  consul_archive out_;
  std::deque<std::function<bool()>> steps_; // each returns true when complete
};

consul_state_encoder::consul_state_encoder(const state& from,
                                           const consul_tools& tools)
    : exporter_(std::make_unique<consul_exporter>(from, tools)) {
  exporter_->begin();
}

consul_state_encoder::~consul_state_encoder() = default;

std::string consul_state_encoder::next() {
  return exporter_->next();
}

const left_out_counts& consul_state_encoder::left_out() const {
  return exporter_->left_out();
}

consul_archive write_consul_state(const state& from,
                                  const consul_tools& tools) {
  consul_exporter exporter(from, tools);
  exporter.begin();
  return {exporter.remainder(), exporter.left_out()};
}

bool fits_consul_1_8(const model::intention& intention) {
  return intention.permissions_json.empty() && intention.token_json.empty() &&
         peer_of(intention.source).empty();
}

result<std::string> write_rollback_state(state from, const rollback_base& base,
                                         const consul_tools& tools) {
  for (auto& shard : from.shards)
    shard.clear_limits();
  return consul_exporter(from, tools).run_on(base);
}

} // namespace praetor::storage
