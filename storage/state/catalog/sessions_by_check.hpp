#pragma once

// Finds the sessions that depend on a check. A command that fails many checks
// builds the index once, instead of searching all sessions for each check.

#include "storage/state/catalog/catalog_table.hpp"

#include <unordered_map>
#include <utility>

namespace praetor::storage {

class sessions_by_check {
public:
  /// The sessions that still exist, sorted by ID. The caller must end them, and
  /// must not create sessions between calls.
  model::session_list take(const catalog_table& catalog,
                           const std::string& node,
                           const std::string& check_id) {
    if (node_ != node)
      index(catalog, node);
    auto found = by_check_.find(check_id);
    if (found == by_check_.end())
      return {};
    auto sessions = std::exchange(found->second, {});
    std::erase_if(sessions,
                  [&](auto& session) { return !catalog.session(session->id); });
    return sessions;
  }

private:
  void index(const catalog_table& catalog, const std::string& node) {
    node_ = node;
    by_check_.clear();
    for (const auto& session : catalog.sessions_of_node(node))
      for (const auto* ids : {&session->node_checks, &session->service_checks,
                              &session->hidden_checks})
        for (const auto& id : *ids)
          if (auto& list = by_check_[id];
              list.empty() || list.back() != session)
            list.push_back(session);
  }

  std::optional<std::string> node_;
  std::unordered_map<std::string, model::session_list> by_check_;
};

} // namespace praetor::storage
