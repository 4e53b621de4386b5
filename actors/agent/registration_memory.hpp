#pragma once

// Charges an agent's services and checks to the tokens that registered them.
// Definitions from files and from disk count too, but are never rejected.

#include "actors/base/client_memory.hpp"
#include "protocol/model/local_state.hpp"

namespace praetor::actors {

/// A token's services and checks leave a quarter of the agent's maximum of each
/// to other tokens.
inline constexpr std::size_t token_registrations_max =
    model::local_checks_max / 4 * 3;

class registration_memory {
public:
  registration_memory() = default;
  /// Without ACLs, tokens are not verified, so all definitions have one client.
  registration_memory(memory_ledger& ledger, const model::local_state& local,
                      bool has_acls)
      : ledger_(&ledger), local_(&local), has_acls_(has_acls) {}

  /// A registration that needs no more than the one it replaces always fits.
  status admit(const model::service_definition& definition) const;
  status admit(const model::check_definition& definition) const;

  /// These follow each change or removal of the record.
  void update_service(const std::string& id);
  void update_check(const std::string& id);
  void update_all();

  client_id owner_of(const model::check_definition& definition) const;

private:
  struct cost {
    client_id client{};
    std::size_t bytes = 0; // 0: the record does not exist
  };
  using cost_map = std::map<std::string, cost>; // by ID
  struct account {
    std::size_t bytes = 0;
    std::size_t records = 0;
    memory_charge charge;
  };
  struct growth;

  client_id client_with(const std::string& token) const;
  const model::service_definition* find_service(const std::string& id) const;
  status admit(client_id client, const growth& added) const;
  void set(cost_map& costs, const std::string& id, cost next);

  memory_ledger* ledger_ = nullptr;
  const model::local_state* local_ = nullptr;
  bool has_acls_ = false;
  cost_map services_;
  cost_map checks_;
  std::map<client_id, account> accounts_;
};

} // namespace praetor::actors
