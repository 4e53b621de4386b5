#pragma once

// The findings of `doctor` that follow from the replicated state. These
// functions scan whole tables and read history files, so no loop may run them.

#include "protocol/doctor/diagnosis.hpp"
#include "protocol/model/acl/authorizer.hpp"
#include "storage/state/store.hpp"

namespace praetor::storage {

struct review_context {
  /// Has operator:read. Findings omit what it may not read; null reads all.
  const model::authorizer* reader = nullptr;
  std::string datacenter = {};
  wall_ns now = 0;
  bool has_acls = false;
  /// The Raft terms that a leadership transfer has started.
  std::set<std::uint64_t> transfer_terms = {};
  /// Transfers up to this term may be missing there. 0: all may be.
  std::uint64_t first_term = 0;
  /// The nodes and IDs that DeregisterCriticalServiceAfter has removed.
  std::set<std::pair<std::string, std::string>> expired_instances = {};

  bool may_read(model::resource kind, std::string_view name = {}) const {
    return reader == nullptr || reader->allows(kind, name, model::access::read);
  }
  bool may_read(const model::service& instance) const {
    return may_read(model::resource::service, instance.name) &&
           may_read(model::resource::node, instance.node);
  }
};

using review_findings = std::vector<health::finding>;

/// Elections, lost services, flapping checks and absent hosts.
void review_history(const state& current, const review_context& context,
                    review_findings& out);
void review_join_tokens(const state& current, const review_context& context,
                        review_findings& out);
/// Unusable addresses, and upstreams that do not exist.
void review_registrations(const state& current, const review_context& context,
                          review_findings& out);
void review_access(const state& current, const review_context& context,
                   review_findings& out);

/// Adds the finding, with the names after its text, unless there are none.
void add_listing(health::finding finding, const std::set<std::string>& names,
                 review_findings& out);

} // namespace praetor::storage
