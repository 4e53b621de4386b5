#include "storage/state/name_checks.hpp"

#include "protocol/model/later_fields.hpp"

namespace praetor::storage {
namespace {

// Remembers the first name that is rejected.
class name_checker {
public:
  explicit name_checker(const catalog_table& catalog) : catalog_(catalog) {}

  status outcome() && { return std::move(outcome_); }

  void operator()(const model::catalog_register& command) {
    check_node(command.node.name);
    if (command.service)
      check_service(command.node.name, *command.service);
    for (const auto& check : command.checks)
      check_check(command.node.name, check);
  }
  void operator()(const model::catalog_deregister& command) {
    if (!command.service_id.empty())
      check_instance(command.node, command.service_id);
    else if (!command.check_id.empty())
      check_check(command.node, {.id = command.check_id});
    else
      check_node(command.node);
  }
  void operator()(const model::transaction& command) {
    for (const model::any_operation& operation : command.operations)
      std::visit(*this, operation);
  }
  void operator()(const model::node_operation& operation) {
    check_node(operation.node.name);
  }
  void operator()(const model::service_operation& operation) {
    check_service(operation.service.node, operation.service);
  }
  void operator()(const model::check_operation& operation) {
    check_check(operation.check.node, operation.check);
  }
  void operator()(const model::session_create& command) {
    reject_zero_byte("Node", command.session.node);
  }

  // The log would read these back as other fields (FORMATS.md).
  void operator()(const model::acl_change& command) {
    const auto* put = std::get_if<model::acl_token_put>(&command.what);
    if (put && put->token.name.find(model::later::mark) != std::string::npos)
      outcome_ = bad_input("Name: must not contain the byte 0x01");
  }
  void operator()(const model::query_put& command) {
    const auto& names = command.query.wanted.failover.datacenters;
    if (names && names->size() > 1 && names->front() == "\1")
      outcome_ = bad_input("Failover.Datacenters: the byte 0x01 is not a name");
  }

  template <class Other>
  void operator()(const Other&) {}

private:
  void reject_zero_byte(std::string_view field, std::string_view name) {
    if (outcome_ && has_zero_byte({name}))
      outcome_ =
          bad_input(std::string(field) + ": must not contain a zero byte");
  }

  void check_node(const std::string& name) {
    if (has_zero_byte({name}) && !catalog_.node(name))
      reject_zero_byte("Node", name);
  }

  void check_instance(const std::string& node, const std::string& id) {
    if (!has_zero_byte({node, id}) || catalog_.service(node, id))
      return;
    reject_zero_byte("Node", node);
    reject_zero_byte("ServiceID", id);
  }

  void check_service(const std::string& node, const model::service& service) {
    check_instance(node, service.id);
    const auto& target = connect_target(service);
    if (!has_zero_byte({service.name, target}))
      return;
    auto stored = catalog_.service(node, service.id);
    if (!stored || stored->name != service.name)
      reject_zero_byte("Service", service.name);
    if (!stored || connect_target(*stored) != target)
      reject_zero_byte("Proxy.DestinationServiceName", target);
  }

  void check_check(const std::string& node, const model::check& check) {
    if (!has_zero_byte({node, check.id, check.service_id}))
      return;
    auto stored = catalog_.check(node, check.id);
    if (stored &&
        (check.service_id.empty() || stored->service_id == check.service_id))
      return;
    reject_zero_byte("Node", node);
    reject_zero_byte("CheckID", check.id);
    reject_zero_byte("ServiceID", check.service_id);
  }

  const catalog_table& catalog_;
  status outcome_;
};

} // namespace

status check_names(const model::command& command,
                   const catalog_table& catalog) {
  name_checker checker(catalog);
  std::visit(checker, static_cast<const model::any_command&>(command));
  return std::move(checker).outcome();
}

} // namespace praetor::storage
