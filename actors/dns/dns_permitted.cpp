#include "actors/dns/dns_permitted.hpp"

namespace praetor::actors {

using entries_ptr = std::shared_ptr<const dns::service_entries>;

permitted_view::permitted_view(const dns::catalogue_view& all,
                               model::rights who)
    : all_(all), who_(std::move(who)) {
  PRAETOR_ASSERT(who_);
  if (who_->allows_reading_all(model::resource::node) &&
      who_->allows_reading_all(model::resource::service))
    return;
  visible_ = {std::to_string(who_->id()),
              [token = who_](const model::service_entry& entry) {
                return may_see(*token, entry);
              }};
}

std::shared_ptr<const model::node>
permitted_view::node(std::string_view name) const {
  auto found = all_.node(name);
  return found && may(model::resource::node, found->name) ? found : nullptr;
}

entries_ptr permitted_view::service(std::string_view name) const {
  return all_.service(name);
}

// It is the service that is looked for, whatever its proxies are called.
entries_ptr permitted_view::connect(std::string_view name) const {
  if (!may(model::resource::service, name))
    return std::make_shared<const dns::service_entries>();
  return all_.connect(name);
}

entries_ptr permitted_view::ingress(std::string_view name) const {
  return all_.ingress(name);
}

std::string permitted_view::virtual_ip(std::string_view name) const {
  return may(model::resource::service, name) ? all_.virtual_ip(name)
                                             : std::string();
}

std::shared_ptr<const model::node>
permitted_view::imported_node(std::string_view peer,
                              std::string_view name) const {
  return may_read_imports(*who_, model::resource::node)
             ? all_.imported_node(peer, name)
             : nullptr;
}

entries_ptr permitted_view::imported_service(std::string_view peer,
                                             std::string_view name) const {
  return all_.imported_service(peer, name);
}

std::string permitted_view::imported_virtual_ip(std::string_view peer,
                                                std::string_view name) const {
  return may_read_imports(*who_, model::resource::service)
             ? all_.imported_virtual_ip(peer, name)
             : std::string();
}

bool permitted_view::has_peer(std::string_view name) const {
  return (may_read_imports(*who_, model::resource::node) ||
          may_read_imports(*who_, model::resource::service)) &&
         all_.has_peer(name);
}

std::vector<std::shared_ptr<const model::node>>
permitted_view::nodes_below(std::string_view peer,
                            std::string_view name) const {
  auto nodes = all_.nodes_below(peer, name);
  std::erase_if(nodes, [&](const auto& node) {
    return peer.empty() ? !may(model::resource::node, node->name)
                        : !may_read_imports(*who_, model::resource::node);
  });
  return nodes;
}

std::vector<std::shared_ptr<const model::node>>
permitted_view::nodes_at(std::string_view ip) const {
  auto found = all_.nodes_at(ip);
  std::erase_if(
      found, [&](auto& one) { return !may(model::resource::node, one->name); });
  return found;
}

std::vector<std::string>
permitted_view::services_at(std::string_view ip) const {
  auto found = all_.services_at(ip);
  std::erase_if(found,
                [&](auto& one) { return !may(model::resource::service, one); });
  return found;
}

} // namespace praetor::actors
