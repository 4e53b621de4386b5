#include "http/records/catalog/wan_addresses.hpp"

namespace praetor::http {
namespace {

constexpr auto wan_tag = "wan";

std::shared_ptr<const model::node>
moved(const std::shared_ptr<const model::node>& node) {
  if (!node || !node->tagged_addresses)
    return node;
  auto found = node->tagged_addresses->find(wan_tag);
  if (found == node->tagged_addresses->end() || found->second.empty())
    return node;
  auto out = std::make_shared<model::node>(*node);
  out->address = found->second;
  return out;
}

std::shared_ptr<const model::service>
moved(const std::shared_ptr<const model::service>& service) {
  if (!service || !service->tagged_addresses)
    return service;
  auto found = service->tagged_addresses->find(wan_tag);
  if (found == service->tagged_addresses->end())
    return service;
  auto out = std::make_shared<model::service>(*service);
  if (!found->second.address.empty())
    out->address = found->second.address;
  if (found->second.port != 0)
    out->port = found->second.port;
  return out;
}

struct mover {
  void operator()(model::node_list& all) const {
    for (auto& one : all)
      one = moved(one);
  }
  void operator()(model::entry_list& all) const {
    for (auto& one : all)
      one = with_wan_addresses(std::move(one));
  }
  void operator()(model::node_services& found) const {
    found.node = moved(found.node);
    for (auto& one : found.services)
      one = moved(one);
  }
  void operator()(model::node_info_list& all) const {
    for (auto& one : all) {
      one.node = moved(one.node);
      for (auto& service : one.services)
        service = moved(service);
    }
  }
  template <class Other>
  void operator()(Other&) const {}
};

} // namespace

model::service_entry with_wan_addresses(model::service_entry entry) {
  entry.node = moved(entry.node);
  entry.service = moved(entry.service);
  return entry;
}

model::read_answer with_wan_addresses(model::read_answer answer) {
  std::visit(mover{}, answer.records);
  return answer;
}

} // namespace praetor::http
