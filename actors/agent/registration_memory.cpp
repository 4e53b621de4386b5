#include "actors/agent/registration_memory.hpp"

#include "protocol/model/local_codec.hpp"

namespace praetor::actors {
namespace {

// The agent also has the catalog's version of a record, and indexes its names.
constexpr std::size_t registration_copies = 3;
constexpr std::size_t registration_overhead = 2048;

std::size_t list_bytes(const std::vector<std::string>& items) {
  auto bytes = items.size() * sizeof(std::string);
  for (const auto& item : items)
    bytes += item.size();
  return bytes;
}

// What each check repeats of its service.
std::size_t inherited_bytes(const model::service_definition* owner) {
  if (!owner)
    return 0;
  const auto& service = owner->service;
  return std::max(service.id.size(), service.name.size()) +
         service.name.size() + list_bytes(service.tags);
}

// The agent fills in defaults later, and the cost must not depend on them.
std::size_t registered_bytes(model::service_definition definition) {
  constexpr std::size_t map_entry_bytes = 112;
  auto& service = definition.service;
  model::complete(service);
  service.node.clear();
  definition.checks.clear();
  auto entries =
      (service.meta ? service.meta->size() : 0) +
      (service.tagged_addresses ? service.tagged_addresses->size() : 0);
  return registration_overhead +
         (registration_copies * (model::encode_local(definition).size() +
                                 (service.tags.size() * sizeof(std::string)) +
                                 (entries * map_entry_bytes)));
}

// The second overhead is for the checker and the check's output.
std::size_t registered_bytes(const model::check_definition& definition,
                             std::size_t inherited) {
  auto encoded = model::encode_local(model::kept_check{definition}).size();
  return (2 * registration_overhead) +
         (registration_copies * (encoded + inherited));
}

} // namespace

struct registration_memory::growth {
  std::int64_t bytes = 0;
  std::size_t records = 0;

  void replace(const cost_map& costs, const std::string& id, std::size_t next) {
    bytes += static_cast<std::int64_t>(next);
    if (auto old = costs.find(id); old != costs.end())
      bytes -= static_cast<std::int64_t>(old->second.bytes);
    else
      ++records;
  }
};

// Programs usually register with the agent of their own host.
client_id registration_memory::client_with(const std::string& token) const {
  return client_of(has_acls_ ? token : "", "127.0.0.1", local_->node);
}

const model::service_definition*
registration_memory::find_service(const std::string& id) const {
  auto found = local_->services.find(id);
  return found == local_->services.end() ? nullptr : &found->second.definition;
}

client_id
registration_memory::owner_of(const model::check_definition& definition) const {
  const auto* service = find_service(definition.service_id);
  return client_with(service ? service->token : definition.token);
}

status registration_memory::admit(client_id client, const growth& added) const {
  auto own = accounts_.find(client);
  if (added.records > 0 && client != client_with({}) &&
      own != accounts_.end() &&
      own->second.records + added.records > token_registrations_max)
    return fail(errc::unavailable, "one token may register at most " +
                                       std::to_string(token_registrations_max) +
                                       " services and checks with an agent");
  if (added.bytes > 0 &&
      !ledger_->admits(memory_use::registration, client,
                       static_cast<std::size_t>(added.bytes)))
    return fail(errc::unavailable,
                "this client's services and checks hold too much of the "
                "agent's memory (limits.memory_per_client_mb, "
                "limits.client_memory_mb); deregister some of them");
  return {};
}

status
registration_memory::admit(const model::service_definition& definition) const {
  const auto& service = definition.service;
  const auto& id = service.id.empty() ? service.name : service.id;
  const auto inherited = inherited_bytes(&definition);
  std::map<std::string, std::size_t> checks;
  for (const auto* check : local_->checks_of(id))
    checks[check->record.id] =
        registered_bytes(check->definition.open(), inherited);
  for (std::size_t i = 0; i < definition.checks.size(); ++i)
    checks[model::check_id_of(definition, i)] =
        registered_bytes(definition.checks[i], inherited);
  growth added;
  added.replace(services_, id, registered_bytes(definition));
  for (const auto& [check_id, bytes] : checks)
    added.replace(checks_, check_id, bytes);
  return admit(client_with(definition.token), added);
}

status
registration_memory::admit(const model::check_definition& definition) const {
  // A full account must not prevent maintenance mode, which has no probe.
  if (std::string_view(kind_of(definition)).empty() &&
      definition.notes.size() <= registration_overhead)
    return {};
  growth added;
  added.replace(
      checks_, definition.id.empty() ? definition.name : definition.id,
      registered_bytes(definition,
                       inherited_bytes(find_service(definition.service_id))));
  return admit(owner_of(definition), added);
}

void registration_memory::set(cost_map& costs, const std::string& id,
                              cost next) {
  if (auto old = costs.extract(id)) {
    const auto [client, bytes] = old.mapped();
    auto& owner = accounts_.at(client);
    owner.charge.update({client, owner.bytes -= bytes});
    if (--owner.records == 0)
      accounts_.erase(client);
  }
  if (next.bytes == 0)
    return;
  costs.emplace(id, next);
  auto& owner = accounts_[next.client];
  if (owner.records++ == 0)
    owner.charge = {*ledger_, memory_use::registration};
  owner.charge.update({next.client, owner.bytes += next.bytes});
}

void registration_memory::update_service(const std::string& id) {
  const auto* service = find_service(id);
  set(services_, id,
      service ? cost{client_with(service->token), registered_bytes(*service)}
              : cost{});
  for (const auto* check : local_->checks_of(id))
    update_check(check->record.id);
}

void registration_memory::update_check(const std::string& id) {
  cost next;
  if (auto found = local_->checks.find(id); found != local_->checks.end()) {
    auto definition = found->second.definition.open();
    next = {owner_of(definition),
            registered_bytes(definition, inherited_bytes(find_service(
                                             definition.service_id)))};
  }
  set(checks_, id, next);
}

void registration_memory::update_all() {
  services_.clear();
  checks_.clear();
  accounts_.clear();
  for (const auto& [id, service] : local_->services)
    update_service(id);
  for (const auto* check : local_->checks_of({}))
    update_check(check->record.id);
}

} // namespace praetor::actors
