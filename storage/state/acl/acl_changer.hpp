#pragma once

// Applies ACL changes to their table. Only acl_apply.cpp and acl_tokens.cpp
// include this.

#include "protocol/base/uuid.hpp"
#include "protocol/model/acl/acl_markers.hpp"
#include "storage/state/acl/template_links.hpp"

#include <algorithm>

namespace praetor::storage {

using model::acl_link;
using model::acl_token_put;

inline std::string in_quotes(const std::string& text) {
  return "\"" + text + "\"";
}

inline void add_once(std::vector<std::string>& ids, const std::string& id) {
  if (std::find(ids.begin(), ids.end(), id) == ids.end())
    ids.push_back(id);
}

/// The error for an invalid id, or an empty text; `what` is the kind of record.
inline std::string lookup_fault(const std::string& id,
                                const std::string& what) {
  auto fault = uuid_fault(id);
  return fault.empty() ? fault : "failed acl " + what + " lookup: " + fault;
}

/// Validates, merges and sorts identities. `of` is "token" or "role".
status take_identities(model::acl_grants& grants, const std::string& of,
                       bool is_local);

class acl_changer {
public:
  acl_changer(acl_table& on, modify_index at) : on_(on), at_(at) {
    PRAETOR_ASSERT(at > 0);
  }

  bool has_changed() const { return changed_; }

  // -- tokens ----------------------------------------------------------------
  status operator()(const acl_token_put& asked);
  status operator()(const model::acl_remove& asked);

  // -- policies and roles ----------------------------------------------------
  status operator()(const model::acl_policy_put& asked);
  status operator()(const model::acl_role_put& asked);

  // -- auth methods and their rules ------------------------------------------
  status operator()(const model::acl_binding_rule_put& asked);
  status operator()(const model::acl_auth_method_put& asked);

  // -- the first records ------------------------------------------------------
  status operator()(const model::acl_begin& asked);

private:
  template <class Record>
  void set(Record made) {
    if constexpr (requires { made.hash; })
      made.hash = hash_of(made);
    if (made.created == 0)
      made.created = at_;
    made.modified = at_;
    PRAETOR_ASSERT(index_of(made) <= at_);
    index_of(made) = at_;
    changed_ = true;
    on_.put(std::make_shared<const Record>(std::move(made)));
  }

  modify_index& index_of(const model::acl_token&) const {
    return on_.indexes_.tokens;
  }
  modify_index& index_of(const model::acl_policy&) const {
    return on_.indexes_.policies;
  }
  modify_index& index_of(const model::acl_role&) const {
    return on_.indexes_.roles;
  }
  modify_index& index_of(const model::acl_binding_rule&) const {
    return on_.indexes_.binding_rules;
  }
  modify_index& index_of(const model::acl_auth_method&) const {
    return on_.indexes_.auth_methods;
  }
  // By value, because the table may hold the last reference to the record.
  template <class Record>
  void erase(Record old) {
    PRAETOR_ASSERT(index_of(old) <= at_);
    index_of(old) = at_;
    changed_ = true;
    on_.drop(old);
  }

  template <class Record>
  status link_templates(Record& made,
                        const std::shared_ptr<const Record>& stored) const {
    if (made.hash != model::resolve_templates_marker)
      return {};
    return resolve_template_links(made.grants,
                                  stored ? &stored->grants : nullptr, on_,
                                  link_values::unchecked);
  }

  void give_all(model::acl_token& made, wall_ns now);
  status check_id(const std::string& id, const model::acl_token_ptr& same,
                  const model::acl_token_ptr& other, const char* field);
  status check_new(const acl_token_put& asked, model::acl_token& made);
  static status set_end(span ttl, model::acl_token& made);
  status check_update(const acl_token_put& asked, model::acl_token& made);
  status copy_source(const acl_token_put& asked, model::acl_token& made);
  status link(const acl_token_put& asked, model::acl_token& made);
  status bootstrap(const acl_token_put& asked);
  status put_legacy(const acl_token_put& asked);
  static status check_builtin(const model::acl_policy& made,
                              const model::acl_policy& old);
  status remove_token(const model::acl_remove& asked);
  status log_out(const model::acl_remove& asked);
  status remove_policy(const std::string& id);
  void remove_auth_method(const std::string& name);

  acl_table& on_;
  modify_index at_;
  bool changed_ = false;
};

} // namespace praetor::storage
