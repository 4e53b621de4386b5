#include "storage/state/enrollment/scale_in.hpp"

#include "storage/state/catalog/member_catalog.hpp"
#include "storage/state/enrollment/table.hpp"

#include <set>

namespace praetor::storage {

std::vector<model::health_subject>
without_scaled_in_hosts(const state& current,
                        std::vector<model::health_subject> subjects) {
  std::set<std::string> gone;
  for (const auto& subject : subjects) {
    const auto& name = subject.node->name;
    if (subject.instance || !subject.cause || !is_ephemeral_node(current, name))
      continue;
    if (auto liveness = member_check(current.catalog, name);
        liveness && liveness->status == model::check_status::critical)
      gone.insert(name);
  }
  if (gone.empty())
    return subjects;
  std::set<std::string> available;
  for (const auto& subject : subjects)
    if (subject.instance && !subject.cause)
      available.insert(model::fold(subject.instance->name));
  for (const auto& subject : subjects)
    if (subject.instance &&
        !available.contains(model::fold(subject.instance->name)))
      gone.erase(subject.node->name);
  std::erase_if(subjects, [&](const auto& subject) {
    return gone.contains(subject.node->name);
  });
  return subjects;
}

} // namespace praetor::storage
