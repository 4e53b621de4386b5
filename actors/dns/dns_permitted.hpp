#pragma once

// Filters the catalogue that DNS answers from by the rights of a token.

#include "dns/answer.hpp"
#include "protocol/model/acl/permitted.hpp"

namespace praetor::actors {

class permitted_view final : public dns::catalogue_view {
public:
  permitted_view(const dns::catalogue_view& all, model::rights who);

  std::shared_ptr<const model::node> node(std::string_view name) const override;
  std::shared_ptr<const dns::service_entries>
  service(std::string_view name) const override;
  std::shared_ptr<const dns::service_entries>
  connect(std::string_view name) const override;
  std::shared_ptr<const dns::service_entries>
  ingress(std::string_view name) const override;
  std::string virtual_ip(std::string_view name) const override;
  std::shared_ptr<const model::node>
  imported_node(std::string_view peer, std::string_view name) const override;
  std::shared_ptr<const dns::service_entries>
  imported_service(std::string_view peer, std::string_view name) const override;
  std::string imported_virtual_ip(std::string_view peer,
                                  std::string_view name) const override;
  bool has_peer(std::string_view name) const override;
  std::vector<std::shared_ptr<const model::node>>
  nodes_below(std::string_view peer, std::string_view name) const override;
  // Executing a query by its name requires no permission.
  bool has_query_below(std::string_view name) const override {
    return all_.has_query_below(name);
  }
  std::vector<std::shared_ptr<const model::node>>
  nodes_at(std::string_view ip) const override;
  std::vector<std::string> services_at(std::string_view ip) const override;
  std::optional<model::proximity>
  reach(const model::instance_subset& subset,
        const dns::settings& rules) const override {
    return all_.reach(subset, rules);
  }
  const dns::instance_filter* visibility() const override {
    return visible_ ? &*visible_ : nullptr;
  }
  dns::selection_cache* selections() const override {
    return all_.selections();
  }
  bool has_leader() const override { return all_.has_leader(); }
  bool has_datacenter(std::string_view name) const override {
    return all_.has_datacenter(name);
  }
  std::uint32_t zone_serial() const override { return all_.zone_serial(); }

private:
  bool may(model::resource what, std::string_view name) const {
    return who_->allows(what, name, model::access::read);
  }

  const dns::catalogue_view& all_;
  model::rights who_;
  std::optional<dns::instance_filter> visible_;
};

} // namespace praetor::actors
