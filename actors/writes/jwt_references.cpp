#include "actors/writes/jwt_references.hpp"

#include "http/records/mesh/permissions.hpp"
#include "protocol/model/query.hpp"
#include "storage/state/mesh/mesh_table.hpp"

#include <span>

namespace praetor::actors {
namespace {

std::span<model::intention> written_intentions(model::mesh_change& change) {
  if (auto* put = std::get_if<model::intention_put>(&change))
    return {&put->what, 1};
  if (auto* set = std::get_if<model::intentions_set>(&change))
    return set->all;
  return {};
}

const std::string* deleted_provider(const model::mesh_change& change) {
  auto provider_in = [](auto* removal) {
    return removal && removal->kind == model::entry_kind::jwt_provider
               ? &removal->name
               : nullptr;
  };
  auto* name = provider_in(std::get_if<model::config_remove>(&change));
  return name ? name
              : provider_in(std::get_if<model::config_remove_if>(&change));
}

status check_provider_unused(const std::string& name,
                             const storage::mesh_table& mesh) {
  if (!mesh.find(model::entry_kind::jwt_provider, name))
    return {};
  for (auto& intention : mesh.intentions())
    for (auto& provider : http::jwt_providers_of(*intention))
      if (model::equal_folded(provider, name))
        return bad_input("cannot delete jwt provider config entry referenced "
                         "by an intention. Provider name: " +
                         name +
                         ", intention name: " + intention->destination.name);
  return {};
}

// The requirement belongs to the destination, but each source stores a copy.
status inherit_jwt_requirement(model::intention& written,
                               const storage::mesh_table& mesh) {
  auto normalized = written;
  normalize(normalized);
  auto stored = mesh.intentions_for(normalized.destination, std::nullopt);
  if (stored.empty())
    return {};
  model::stored_requirement requirement;
  for (auto& sibling : stored)
    if (requirement.empty() && http::requires_jwt(sibling->token_json))
      requirement = sibling->token_json;
  if (http::requires_jwt(written.token_json) &&
      written.token_json != requirement)
    return bad_input("JWT: applies to all sources of a destination; change it "
                     "in the service-intentions config entry");
  written.token_json = requirement;
  return {};
}

} // namespace

bool concerns_jwt_references(model::mesh_change& change) {
  return deleted_provider(change) || !written_intentions(change).empty();
}

status prepare_jwt_references(model::mesh_change& change,
                              const storage::mesh_table& mesh) {
  if (auto* name = deleted_provider(change))
    return check_provider_unused(*name, mesh);
  auto* set = std::get_if<model::intentions_set>(&change);
  for (auto& intention : written_intentions(change)) {
    for (auto& name : http::jwt_providers_of(intention))
      if (!mesh.find(model::entry_kind::jwt_provider, name))
        return bad_input(
            "Referenced JWT Provider does not exist. Provider Name: " + name);
    if (!set || set->source)
      if (auto ok = inherit_jwt_requirement(intention, mesh); !ok)
        return ok;
  }
  return {};
}

} // namespace praetor::actors
