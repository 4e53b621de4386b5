#include "storage/state/migration/mirrored_hosts.hpp"

#include "protocol/model/migration/mirror_plan.hpp"
#include "storage/state/catalog/member_catalog.hpp"

namespace praetor::storage {
namespace {

status check_mirrored_host(const catalog_table& catalog,
                           const std::string& node, bool removes_node = false) {
  auto mirrored = catalog.check(node, model::consul_health_check);
  auto own = member_check(catalog, node);
  if (!mirrored || !mirrored->service_id.empty() ||
      (own && own->status == model::check_status::passing))
    return {};
  // Nothing else can remove a copy while Consul is lost.
  if (removes_node && mirrored->output.starts_with(model::stale_note))
    return {};
  return fail(errc::conflict,
              "Node \"" + node +
                  "\" runs Consul, so the migration would undo this change. "
                  "Make it through that host's agent, or run 'consul "
                  "force-leave' if the host is gone");
}

// Empty for reads and for keys.
std::string node_written_by(const model::operation& step) {
  constexpr auto get = model::record_verb::get;
  if (const auto* change = std::get_if<model::node_operation>(&step))
    return change->verb == get ? "" : change->node.name;
  if (const auto* change = std::get_if<model::service_operation>(&step))
    return change->verb == get ? "" : change->service.node;
  if (const auto* change = std::get_if<model::check_operation>(&step))
    return change->verb == get ? "" : change->check.node;
  return {};
}

} // namespace

std::string_view migration_side(const catalog_table& catalog,
                                const std::string& node) {
  if (member_check(catalog, node))
    return "praetor";
  auto mirrored = catalog.check(node, model::consul_health_check);
  return mirrored && mirrored->service_id.empty() ? "consul" : "external";
}

status check_mirrored_hosts(const catalog_table& catalog,
                            const model::command& command) {
  if (const auto* change = std::get_if<model::catalog_register>(&command))
    return check_mirrored_host(catalog, change->node.name);
  if (const auto* change = std::get_if<model::catalog_deregister>(&command))
    return check_mirrored_host(catalog, change->node,
                               change->service_id.empty() &&
                                   change->check_id.empty());
  if (const auto* batch = std::get_if<model::transaction>(&command))
    for (const auto& step : batch->operations)
      if (auto ok = check_mirrored_host(catalog, node_written_by(step)); !ok)
        return ok;
  return {};
}

} // namespace praetor::storage
