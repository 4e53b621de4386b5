#pragma once

// The ACL records as a value: tokens by accessor and by secret, policies and
// roles by id and by name, binding rules and auth methods. Copying the table
// takes a snapshot. Errors are worded as in Consul.

#include "protocol/model/command.hpp"
#include "protocol/model/query.hpp"
#include "storage/state/acl/used_logins.hpp"
#include "storage/state/quota/sized_tree.hpp"

namespace praetor::storage {

/// Records of one kind, by their key and by another unique text (empty: none).
/// The caller passes both in the form that the tree stores, such as lower case.
template <class Record>
class acl_records_of {
public:
  using ptr = std::shared_ptr<const Record>;

  ptr get(std::string_view key) const { return by_key_.get(key); }
  ptr get_other(std::string_view other) const { return by_other_.get(other); }
  std::size_t size() const { return by_key_.size(); }
  std::uint64_t bytes() const { return by_key_.bytes(); }
  const owner_table& owners() const { return by_key_.owners(); }
  const radix_tree<ptr>& records() const { return by_key_; }
  const radix_tree<ptr>& by_other() const { return by_other_; }

  void put(const std::string& key, const std::string& other, ptr record) {
    by_key_.put(key, record);
    if (!other.empty())
      by_other_.put(other, std::move(record));
  }
  void erase(const std::string& key, const std::string& other) {
    by_key_.erase(key);
    if (!other.empty())
      by_other_.erase(other);
  }
  /// The records for which the test holds, sorted by key.
  template <class Test>
  std::vector<ptr> all(Test wanted) const {
    std::vector<ptr> out;
    by_key_.each("", [&](auto&, auto& one) {
      if (wanted(*one))
        out.push_back(one);
      return true;
    });
    return out;
  }

private:
  sized_tree<ptr> by_key_;
  radix_tree<ptr> by_other_;
};

class acl_table {
public:
  /// The indexes of the last change of each kind of record, and that of the
  /// bootstrap (0: it is still allowed).
  struct table_indexes {
    modify_index tokens = 0;
    modify_index policies = 0;
    modify_index roles = 0;
    modify_index binding_rules = 0;
    modify_index auth_methods = 0;
    modify_index bootstrap = 0;
  };

  // -- records; ids and names ignore letter case ------------------------------
  model::acl_token_ptr token(std::string_view accessor) const;
  model::acl_token_ptr token_of_secret(std::string_view secret) const;
  model::acl_policy_ptr policy(std::string_view id) const;
  model::acl_policy_ptr policy_named(std::string_view name) const;
  /// `policy` and `policy_named` also find the records of custom templates.
  model::acl_policy_ptr linkable_policy(const model::acl_link& link) const;
  model::acl_policy_ptr custom_template(std::string_view name) const;
  /// Null for a built-in template. Links are by ID, so a new template does not
  /// inherit those of a deleted one with the same name.
  model::acl_policy_ptr template_of(const model::templated_policy& link) const;
  std::vector<model::acl_policy_ptr> custom_templates() const;
  model::acl_role_ptr role(std::string_view id) const;
  model::acl_role_ptr role_named(std::string_view name) const;
  model::acl_binding_rule_ptr binding_rule(std::string_view id) const;
  model::acl_auth_method_ptr auth_method(std::string_view name) const;
  std::vector<model::acl_binding_rule_ptr>
  rules_of(std::string_view auth_method) const;
  auto& tokens() const { return tokens_.records(); }
  auto& policies() const { return policies_.records(); }
  auto& roles() const { return roles_.records(); }
  auto& binding_rules() const { return binding_rules_.records(); }
  auto& auth_methods() const { return auth_methods_.records(); }
  bool is_used_login(std::string_view id) const {
    return used_logins_.find(id) != nullptr;
  }
  /// The number of all records.
  std::size_t size() const {
    return tokens_.size() + policies_.size() + roles_.size() +
           binding_rules_.size() + auth_methods_.size();
  }
  /// The estimated memory, for the storage quota.
  std::uint64_t bytes() const {
    return tokens_.bytes() + policies_.bytes() + roles_.bytes() +
           binding_rules_.bytes() + auth_methods_.bytes();
  }
  std::vector<const owner_table*> owners() const {
    return {&tokens_.owners(), &policies_.owners(), &roles_.owners(),
            &binding_rules_.owners(), &auth_methods_.owners()};
  }
  /// Whether any token has expired.
  bool has_expired(wall_ns now) const;
  std::vector<model::acl_token_ptr> expired_tokens(wall_ns now) const;

  /// Answers the queries of the kinds acl_record and acl_list.
  model::acl_records find(const model::read_query& query) const;
  model::acl_records all(model::acl_kind kind) const;
  modify_index index_of(const model::read_query& query) const;
  /// The index of the last change of any record. Equal indexes mean equal
  /// rights.
  modify_index changed() const;
  const table_indexes& indexes() const { return indexes_; }

  status apply(modify_index at, const model::acl_change& change,
               model::change_set& changes);

  /// Whether this secondary datacenter stores its auth methods and local
  /// tokens.
  bool owns_logins() const { return login_home_ == model::login_home::local; }
  model::login_home login_home() const { return login_home_; }
  /// False for a new table, and for one with the methods of a Consul secondary.
  bool may_need_primary_methods() const {
    return changed() != 0 && auth_methods_.size() == 0;
  }
  void set_login_home(modify_index at, const model::login_home_set& command,
                      model::change_set& changes);

  // -- for snapshots ---------------------------------------------------------
  /// Visits (key, bytes) of all records, starting with that key.
  template <class Visitor>
  void each_record_from(std::string_view from, Visitor&& visit) const;
  /// `errc::corrupt` for a record that no table can contain, such as one that
  /// changed after `newest`.
  status restore(std::string_view bytes, modify_index newest);
  void restore(const table_indexes& all) { indexes_ = all; }
  status restore(model::acl_token record);
  status restore(model::acl_policy record);
  status restore(model::acl_role record);
  status restore(model::acl_binding_rule record);
  status restore(model::acl_auth_method record);
  /// Removes a stored record, without those that depend on it.
  void drop(const model::acl_token& record);
  void drop(const model::acl_policy& record);
  void drop(const model::acl_role& record);
  void drop(const model::acl_binding_rule& record);
  void drop(const model::acl_auth_method& record);

  void check_invariants() const;

private:
  friend class acl_changer;

  void put(model::acl_token_ptr record);
  void put(model::acl_policy_ptr record);
  void put(model::acl_role_ptr record);
  void put(model::acl_binding_rule_ptr record);
  void put(model::acl_auth_method_ptr record);

  acl_records_of<model::acl_token> tokens_; // also by secret
  acl_records_of<model::acl_policy> policies_;
  acl_records_of<model::acl_role> roles_;
  acl_records_of<model::acl_binding_rule> binding_rules_;
  acl_records_of<model::acl_auth_method> auth_methods_;
  radix_tree<model::acl_token_ptr> by_end_; // tokens that expire
  used_logins used_logins_;
  table_indexes indexes_;
  model::login_home login_home_ = model::login_home::undecided;
};

/// Secrets that once named built-in rights. No token has them.
inline bool is_root_name(std::string_view secret) {
  return secret == "allow" || secret == "deny" || secret == "manage";
}

/// Serializes one record, as `restore` reads it.
std::string pack(const acl_table::table_indexes& record);
std::string pack(const model::acl_token& record);
std::string pack(const model::acl_policy& record);
std::string pack(const model::acl_role& record);
std::string pack(const model::acl_binding_rule& record);
std::string pack(const model::acl_auth_method& record);
std::string pack(const used_login& record);
std::string pack(model::login_home record);

/// The hash of the fields that may change; equal to Consul's.
std::string hash_of(const model::acl_token& record);
std::string hash_of(const model::acl_policy& record);
std::string hash_of(const model::acl_role& record);

template <class Visitor>
void acl_table::each_record_from(std::string_view from, Visitor&& visit) const {
  if (changed() == 0)
    return;
  auto show = [&](const std::string& key, const std::string& bytes) {
    return visit(key, bytes);
  };
  bool goes_on = !from.empty() || show({}, pack(indexes_));
  // Each key is preceded by a letter for the kind of record, in this order.
  auto some = [&](char letter, auto& records) {
    if (!goes_on || (!from.empty() && from[0] > letter))
      return;
    bool is_within = !from.empty() && from[0] == letter;
    records.each_from(is_within ? from.substr(1) : std::string_view(),
                      [&](const std::string& key, auto& one) {
                        goes_on = show(letter + key, pack(*one));
                        return goes_on;
                      });
  };
  some('a', tokens());
  some('b', policies());
  some('c', roles());
  some('d', auth_methods());
  some('e', binding_rules());
  some('f', used_logins_);
  if (goes_on && from <= "g" && login_home_ != model::login_home::undecided)
    show("g", pack(login_home_));
}

} // namespace praetor::storage
