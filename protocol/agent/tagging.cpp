// Sends the tags that follow checks (model/local_tags.hpp) to the catalog.

#include "protocol/agent/core.hpp"
#include "protocol/model/filter/filter_text.hpp"
#include "protocol/model/local_tags.hpp"

#include <algorithm>
#include <utility>

namespace praetor::agent {

void core::sync_tags(waiter whose) {
  for (const auto& [id, before] : std::exchange(local_.retagged, {})) {
    auto found = local_.services.find(id);
    if (found == local_.services.end())
      continue;
    const auto& after = found->second.check_tags;
    if (!after.empty() && !std::exchange(uses_tag_interval_, true))
      out_.next_comparison = sync_again;
    auto were_present = model::with_check_tags({}, before);
    if (were_present == model::with_check_tags({}, after))
      continue;
    out_.tags_changed = true;
    // Sending at once would overwrite tags that were set in the catalog since
    // the last comparison. But a comparison would mistake the tag of a removed
    // check for one of those, and cannot see a command that is in flight.
    if (found->second.definition.service.enable_tag_override &&
        model::without_check_tags(were_present, after).empty() &&
        !is_on_its_way(id))
      compare();
    else
      tell(task_kind::service, id, whose);
  }
}

void core::warn_about_tag_check(const model::local_check& check) {
  auto definition = check.definition.open();
  auto owner = local_.services.find(definition.service_id);
  for (const auto& tag : definition.tags_when_passing)
    if (owner != local_.services.end() &&
        !owner->second.check_tags.contains(tag))
      out_.warnings.push_back(
          "a tag in TagsWhenPassing is also in the service's Tags, so it stays "
          "when the check fails: check=" +
          definition.id + " tag=" + model::quoted(tag));
  if (definition.status == model::check_status::passing &&
      (check.from_files || check.definition.kind() != "ttl"))
    out_.warnings.push_back("Status does not add the tags in TagsWhenPassing; "
                            "the check must pass first: check=" +
                            definition.id);
}

} // namespace praetor::agent
