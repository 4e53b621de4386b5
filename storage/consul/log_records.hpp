#pragma once

// Changes of ACLs and of the certificate authority in the log of a Consul
// server. Their commands carry whole records, which the endpoints have checked
// before, so they are kept as records and put into tables at the end.

#include "protocol/model/acl/acl.hpp"
#include "protocol/model/mesh/mesh_authority.hpp"
#include "storage/consul/kinds.hpp"
#include "storage/consul/msgpack.hpp"
#include "storage/state/acl/acl_table.hpp"

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace praetor::storage {

class consul_acl_log {
public:
  explicit consul_acl_log(const acl_table& begin);

  /// Whether the kind is one of ACLs.
  bool apply(modify_index at, consul_kind kind, const msgpack_value& request);
  /// Counts the records that no table can have. `errc::corrupt` when records
  /// contradict one another.
  result<acl_table> finish(left_out_counts& left_out) &&;

private:
  template <class Record>
  using by_key = std::map<std::string, Record>;

  template <class Record>
  void put(by_key<Record>& into, const std::string& key, Record made,
           modify_index& changed);
  template <class Record>
  void remove(by_key<Record>& from, const std::vector<std::string>& keys,
              modify_index& changed);
  void put_token(model::acl_token made);
  void apply_legacy(const msgpack_value& request);
  void bootstrap(const msgpack_value& request);
  void remove_tokens(const std::vector<std::string>& accessors);
  void remove_methods(const std::vector<std::string>& names);

  modify_index at_ = 0; // of the command that is applied
  acl_table::table_indexes indexes_;
  by_key<model::acl_token> tokens_; // by secret: old ones have no accessor
  by_key<model::acl_policy> policies_;
  by_key<model::acl_role> roles_;
  by_key<model::acl_binding_rule> binding_rules_;
  by_key<model::acl_auth_method> auth_methods_; // by folded name
};

class consul_authority_log {
public:
  explicit consul_authority_log(model::mesh_authority_ptr begin);

  void apply(modify_index at, const msgpack_value& request);
  /// Null unless there is a root that can sign.
  model::mesh_authority_ptr finish() &&;

private:
  void set_configuration(modify_index at, const msgpack_value& from);
  void set_roots(modify_index at, const msgpack_value& request);

  model::mesh_authority made_;
  std::map<std::string, std::string> keys_; // by certificate
};

} // namespace praetor::storage
