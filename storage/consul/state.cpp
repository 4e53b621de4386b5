#include "storage/consul/state.hpp"

#include "storage/consul/fields.hpp"
#include "storage/consul/kinds.hpp"
#include "storage/consul/mesh.hpp"
#include "storage/consul/msgpack.hpp"
#include "storage/consul/records.hpp"
#include "storage/consul/scope.hpp"
#include "storage/state/mesh/mesh_table.hpp"
#include "storage/state/migration/import.hpp"

#include <algorithm>

namespace praetor::storage {
namespace {

error corrupt_archive(const std::string& why) {
  return fail(errc::corrupt, "failed to read Consul's state: " + why);
}

} // namespace

// Records are collected first: a state is filled in another order, and needs
// to know the newest change of every kind before.
class consul_state_decoder::importer {
public:
  explicit importer(import_purpose purpose) : purpose_(purpose) {}

  void read(unsigned number, const msgpack_value& record) {
    auto kind = static_cast<consul_kind>(number);
    if (kind == consul_kind::system_metadata &&
        record.text("Key") == "intention-format")
      out_.has_intention_entries = record.text("Value") == "config-entry";
    if (const auto* scope = foreign_scope(kind, record)) {
      leave_out(scope);
      if (auto tenant = tenant_label(record); !tenant.empty())
        out_.findings.add(tenant, "skipped, as a Consul Enterprise feature");
    } else if (!is_consul_bookkeeping(kind)) {
      take(number, record);
    }
  }

  result<consul_state> finish(modify_index last_index) {
    raise(newest_, last_index);
    auto& made = out_.made;
    finish_acls();
    raise_newest();
    PRAETOR_ASSERT(made.applied == 0);
    made.applied = newest_;
    made.catalog.restore(indexes_);
    made.queries.restore_changed(queries_changed_);
    for (auto& shard : made.shards)
      shard.restore_last_changed(keys_changed_);
    if (auto ok = fill(); !ok)
      return corrupt_archive(ok.failure().text);
    return std::move(out_);
  }

private:
  using change_kind = model::change_kind;

  bool is_live() const { return purpose_ != import_purpose::restore; }

  status check_size(change_kind kind, const void* record) const {
    return is_live() ? check_importable(kind, record) : status();
  }

  bool skips(const std::string& label, const status& usable) {
    if (!usable)
      out_.findings.add(label, "skipped: " + usable.failure().text);
    return !usable;
  }

  void report_lost_fields(const std::string& label, const value& record) {
    if (auto lost = lost_fields(record); !lost.empty())
      out_.findings.add(label, lost);
  }

  void take(unsigned kind, const msgpack_value& record) {
    switch (static_cast<consul_kind>(kind)) {
    case consul_kind::registration:
      return take_registration(record);
    case consul_kind::kv:
      return take_key(record);
    case consul_kind::tombstone:
      tombstones_[record.text("Key")] = record.number("ModifyIndex");
      raise(keys_changed_, record.number("ModifyIndex"));
      return;
    case consul_kind::session:
      collect(sessions_, consul_session(record), indexes_.sessions);
      return report_lost_fields("session of " + record.text("Node"), record);
    case consul_kind::prepared_query:
      return take_query(record);
    case consul_kind::autopilot:
      take_autopilot(consul_autopilot(record));
      return report_lost_fields("Autopilot configuration", record);
    case consul_kind::coordinates:
      for (auto& one : record.elements())
        if (auto made = consul_coordinate(one))
          coordinates_.push_back(*std::move(made));
      return;
    case consul_kind::intention:
      if (take_intention(consul_intention(record)))
        return;
      break;
    case consul_kind::authority_root:
      has_ca_root_ = true;
      authority_.take_root(record);
      return;
    case consul_kind::authority_keys:
      authority_.take_keys(record);
      return;
    case consul_kind::authority_configuration:
      authority_.take_configuration(record);
      return;
    case consul_kind::config_entry:
      take_config_entry(record);
      return;
    case consul_kind::index:
      take_index(record.text("Key"), record.number("Value"));
      return;
    case consul_kind::virtual_ip:
      if (auto addresses = consul_virtual_ips(record))
        return virtual_ips_.push_back(*std::move(addresses));
      break;
    case consul_kind::chunking:
      if (record.members("ChunkMap").empty())
        return;
      break;
    case consul_kind::peering:
      out_.findings.add("peering " + record.text("Name"),
                        "skipped; establish it again");
      break;
    default:
      return take_access(kind, record);
    }
    leave_out(name_of_consul_kind(kind));
  }

  void take_key(const msgpack_value& record) {
    auto entry = consul_key(record);
    auto label = "key " + entry.key;
    report_lost_fields(label, record);
    // The assessment reports long names.
    if (!skips(label, check_size(change_kind::key, &entry)) &&
        (purpose_ != import_purpose::migration_without_keys ||
         entry.key.size() > model::kv_key_bytes_max))
      collect(keys_, std::move(entry), keys_changed_);
  }

  void take_query(const msgpack_value& record) {
    auto query = consul_query(record);
    auto label = "prepared query " + query.id + " (" + query.name + ")";
    report_lost_fields(label, record);
    if (!skips(label, model::check_template(query)) &&
        !skips(label, check_size(change_kind::query, &query)))
      collect(queries_, std::move(query), queries_changed_);
  }

  bool take_intention(model::intention intention) {
    auto fits = check_size(change_kind::intention, &intention);
    auto fault = fits ? fault_of(intention) : fits.failure().text;
    if (!fault.empty())
      intention = as_denial(intention, fault, out_.findings);
    // If even the denial is invalid, its names match no service.
    if (intention.id.empty() || !fault_of(intention).empty() ||
        !check_size(change_kind::intention, &intention))
      return false;
    collect(intentions_, std::move(intention), mesh_.intentions);
    return true;
  }

  void take_autopilot(model::autopilot_config made) {
    raise(newest_, made.modified);
    out_.made.autopilot =
        std::make_shared<const model::autopilot_config>(std::move(made));
  }

  void take_config_entry(const msgpack_value& record) {
    auto kind = consul_entry_kind(record);
    if (kind == "bound-api-gateway") // derived from the gateway and its routes
      return;
    if (kind == "service-intentions") {
      for (auto& one : consul_service_intentions(record, out_.findings))
        if (!one || !take_intention(*std::move(one)))
          leave_out(intricate_intentions);
      return;
    }
    auto made = consul_config_entry(record, out_.findings);
    auto label = "config entry " + kind + "/" +
                 consul_entry_fields(record).value_or(value()).text("Name");
    if (skips(label,
              made ? check_entry(*made) : bad_input("unsupported kind")) ||
        skips(label, check_size(change_kind::config_entry, &*made)))
      return leave_out(kind.empty() ? name_of_consul_kind(22)
                                    : "config entries of kind " + kind);
    raise(mesh_.links, made->modified);
    collect(entries_, *std::move(made), mesh_.entries);
  }

  void take_access(unsigned kind, const msgpack_value& record) {
    switch (static_cast<consul_kind>(kind)) {
    case consul_kind::acl_token:
      return take_acl("token", change_kind::token, record, consul_token(record),
                      acl_.tokens);
    case consul_kind::acl_policy:
      return take_acl("policy", change_kind::policy, record,
                      consul_policy(record), acl_.policies);
    case consul_kind::acl_role:
      return take_acl("role", change_kind::role, record, consul_role(record),
                      acl_.roles);
    case consul_kind::acl_binding_rule:
      return binding_rules_.push_back(record);
    case consul_kind::acl_auth_method:
      return take_acl("auth method", change_kind::auth_method, record,
                      consul_auth_method(record), acl_.auth_methods);
    default:
      return leave_out(name_of_consul_kind(kind));
    }
  }

  template <class Record>
  void take_acl(const char* name, change_kind kind, const value& source,
                Record record, modify_index& newest) {
    report_lost_fields(acl_label(name, source), source);
    raise(newest, record.modified);
    out_.made.acl.restore(acl_);
    auto stored = has_unreadable_expiry(source)
                      ? bad_input("its ExpirationTime is not a time")
                      : check_size(kind, &record);
    if (stored)
      stored = out_.made.acl.restore(std::move(record));
    if (!stored)
      out_.skipped_access.add(name, source, stored.failure().text);
  }

  void leave_out(const std::string& what) { ++out_.left_out[what]; }

  void take_registration(const msgpack_value& record) {
    if (is_there(record, "Service"))
      collect(services_,
              consul_service(record.text("Node"), part(record, "Service")),
              indexes_.services);
    else if (is_there(record, "Check"))
      collect(checks_, consul_check(part(record, "Check")), indexes_.checks);
    else
      collect(nodes_, consul_node(record), indexes_.nodes);
    if (is_live())
      return;
    if (const auto& service = part(record, "Service"); !service.is_null())
      report_lost_fields("service " + service.text("Service"), service);
    else if (const auto& check = part(record, "Check"); !check.is_null())
      report_lost_fields("check " + check.text("CheckID"), check);
    else
      report_lost_fields("node " + record.text("Node"), record);
  }

  template <class Record>
  void collect(std::vector<Record>& all, Record one, modify_index& newest) {
    raise(newest, one.modified);
    all.push_back(std::move(one));
  }

  void take_index(std::string key, modify_index value) {
    static const std::string of_service = "service.";
    // How releases with peerings name the indexes of the cluster itself.
    for (std::string_view own : {"partition.default:", "peer.internal:",
                                 "peer.~:", "namespace.default:"})
      if (key.starts_with(own))
        key.erase(0, own.size());
    raise(newest_, value);
    const std::pair<std::string_view, modify_index*> tables[] = {
        {"nodes", &indexes_.nodes},
        {"services", &indexes_.services},
        {"checks", &indexes_.checks},
        {"sessions", &indexes_.sessions},
        {"coordinates", &indexes_.coordinates},
        {"acl-token-bootstrap", &acl_.bootstrap},
        {"acl-tokens", &acl_.tokens},
        {"prepared-queries", &queries_changed_},
        {"kvs", &keys_changed_},
        {"tombstones", &keys_changed_},
        {"service_last_extinction", &indexes_.last_extinction},
    };
    for (auto [name, index] : tables)
      if (key == name)
        return raise(*index, value);
    if (key == rollback_marker_index)
      out_.rollback_marker = value;
    else if (key.starts_with(of_service))
      raise(service_indexes_[model::fold(key.substr(of_service.size()))],
            value);
  }

  static void raise(modify_index& index, modify_index to) {
    index = std::max(index, to);
  }

  void raise_newest() {
    if (!coordinates_.empty())
      raise(indexes_.coordinates, 1);
    for (auto one :
         {mesh_.entries, mesh_.intentions, indexes_.nodes, indexes_.services,
          indexes_.checks, indexes_.sessions, indexes_.last_extinction,
          indexes_.coordinates, queries_changed_, keys_changed_, acl_.tokens,
          acl_.policies, acl_.roles, acl_.binding_rules, acl_.auth_methods,
          acl_.bootstrap, modify_index{1}})
      raise(newest_, one);
  }

  status fill_indexes() {
    std::map<std::string, modify_index> targets;
    std::map<std::string, modify_index> present;
    for (auto& one : services_) {
      auto& index = present[model::fold(one.name)];
      raise(index, std::max<modify_index>(one.modified, 1));
      if (is_connect(one))
        raise(targets[model::fold(connect_target(one))],
              std::max<modify_index>(one.modified, 1));
    }
    for (auto& [name, index] : present) {
      raise(index, service_indexes_[name]);
      if (auto ok = out_.made.catalog.restore_service_index(name, index); !ok)
        return ok;
    }
    for (auto& [target, index] : targets)
      if (auto ok = out_.made.catalog.restore_connect_index(target, index); !ok)
        return ok;
    return {};
  }

  // Restores the lists in order. Only a live migration continues after errors.
  status restore_all(auto& table, auto& records, auto&... more) {
    for (auto& one : records)
      if (auto ok = table.restore(std::move(one));
          skips("inconsistent record", ok) && !is_live())
        return ok;
    if constexpr (sizeof...(more) > 0)
      return restore_all(table, more...);
    return {};
  }

  // Consul 1.8.7 writes only one of several auth methods into a snapshot.
  void finish_acls() {
    for (const auto& rule : binding_rules_)
      if (out_.made.acl.auth_method(rule.text("AuthMethod")))
        take_acl("binding rule", change_kind::binding_rule, rule,
                 consul_binding_rule(rule), acl_.binding_rules);
      else
        leave_out(lone_rules);
    out_.made.acl.restore(acl_);
    out_.skipped_access.deny_dependents(out_.made.acl);
  }

  // Consul ignores case when it links a check to its service.
  void match_service_ids() {
    const auto& catalog = out_.made.catalog;
    for (auto& check : checks_) {
      if (check.service_id.empty() ||
          catalog.service(check.node, check.service_id))
        continue;
      for (const auto& service : catalog.services_of_node(check.node))
        if (model::equal_folded(service->id, check.service_id))
          check.service_id = service->id;
    }
  }

  status fill() {
    auto& made = out_.made;
    if (auto ok = fill_indexes(); !ok)
      return ok;
    if (auto ok = restore_all(made.catalog, nodes_, services_); !ok)
      return ok;
    match_service_ids();
    if (auto ok = restore_all(made.catalog, checks_, sessions_); !ok)
      return ok;
    std::erase_if(coordinates_,
                  [&](auto& one) { return !made.catalog.node(one.node); });
    if (auto ok = restore_all(made.catalog, coordinates_); !ok)
      return ok;
    for (auto& one : keys_) {
      auto& shard = made.shard_for(one.key);
      if (auto ok = shard.restore(std::move(one)); !ok)
        return ok;
    }
    for (auto& [key, index] : tombstones_) {
      auto& shard = made.shard_for(key);
      // A key that came back needs none: its own index is newer.
      if (!shard.get(key))
        if (auto ok = shard.restore_tombstone(key, index); !ok)
          return ok;
    }
    if (auto ok = restore_all(made.queries, queries_); !ok)
      return ok;
    return fill_mesh();
  }

  // Applications may have cached these addresses from DNS.
  void fill_virtual_ips(virtual_ip_table& table) {
    model::change_set changes;
    for (const auto& addresses : virtual_ips_) {
      auto extended = table;
      extended.enable(newest_, changes);
      if (extended.restore_record(virtual_ip_table::encode_record(addresses)))
        table = std::move(extended);
      else
        leave_out("invalid virtual IPs");
    }
  }

  status fill_mesh() {
    auto authority = std::move(authority_).finish();
    PRAETOR_ASSERT(has_ca_root_ || !authority);
    if (has_ca_root_ && !authority)
      leave_out("Connect CAs without a signing key");
    if (entries_.empty() && intentions_.empty() && virtual_ips_.empty() &&
        !authority)
      return {};
    auto mesh = std::make_shared<mesh_table>();
    mesh->restore(mesh_);
    fill_virtual_ips(mesh->virtual_ips);
    for (auto& one : entries_)
      one.linked = one.modified;
    if (auto ok = restore_all(*mesh, entries_, intentions_); !ok)
      return ok;
    if (authority)
      if (auto ok = mesh->restore(*std::move(authority), newest_); !ok)
        return ok;
    out_.made.mesh = std::move(mesh);
    return {};
  }

  import_purpose purpose_;
  consul_state out_;
  modify_index newest_ = 0;
  modify_index keys_changed_ = 0;
  modify_index queries_changed_ = 0;
  catalog_table::table_indexes indexes_;
  std::map<std::string, modify_index> service_indexes_;
  std::vector<model::node> nodes_;
  std::vector<model::service> services_;
  std::vector<model::check> checks_;
  std::vector<model::session> sessions_;
  std::vector<model::node_coordinate> coordinates_;
  std::vector<model::kv_entry> keys_;
  std::map<std::string, modify_index> tombstones_;
  std::vector<model::prepared_query> queries_;
  acl_table::table_indexes acl_;
  std::vector<msgpack_value> binding_rules_; // they precede their auth methods
  mesh_table::table_indexes mesh_;
  std::vector<model::config_entry> entries_;
  std::vector<model::intention> intentions_;
  std::vector<model::service_virtual_ips> virtual_ips_;
  consul_authority authority_;
  bool has_ca_root_ = false;
};

consul_state_decoder::consul_state_decoder(
    const scanned_record_visitor& observe, import_purpose purpose)
    : importer_(std::make_unique<importer>(purpose)),
      scanner_(false, [this, observe](const scanned_record& record) {
        importer_->read(record.kind, *record.data);
        if (observe)
          observe(record);
      }) {}

consul_state_decoder::~consul_state_decoder() = default;

status consul_state_decoder::feed(std::string_view bytes) {
  auto ok = scanner_.feed(bytes);
  return ok ? ok : corrupt_archive(ok.failure().text);
}

result<consul_state> consul_state_decoder::finish() {
  if (auto ok = scanner_.finish(); !ok)
    return corrupt_archive(ok.failure().text);
  return importer_->finish(scanner_.last_index());
}

result<consul_state> read_consul_state(std::string_view bytes) {
  consul_state_decoder decoder;
  if (auto ok = decoder.feed(bytes); !ok)
    return ok.failure();
  return decoder.finish();
}

} // namespace praetor::storage
