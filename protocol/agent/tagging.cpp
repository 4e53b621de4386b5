// Sends the tags that follow checks (model/local_tags.hpp) to the catalog, and
// decides whose tags a service with EnableTagOverride has.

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

// The mark is saved before the service, so that a crash cannot leave new tags
// without it.
void core::mark_tags(const std::string& id, waiter whose) {
  if (!local_.services.at(id).definition.service.enable_tag_override)
    return;
  unsynced_tags_[id] = next_number_;
  save({tag_mark{id, true}, whose});
}

void core::unmark_tags(const std::string& id) {
  if (unsynced_tags_.erase(id) > 0)
    save({tag_mark{id, false}, 0});
}

void core::note_former_tags(const std::string& id) {
  auto found = local_.services.find(id);
  if (found != local_.services.end() && !unsynced_tags_.contains(id) &&
      found->second.definition.service.enable_tag_override)
    former_tags_[id] = found->second.definition.service.tags;
}

// A reload overwrites the catalog's tags only if those in the file were edited.
void core::mark_reloaded_tags() {
  const auto previous = std::exchange(configured_tags_, {});
  for (const auto& [id, instance] : local_.services) {
    const auto& service = instance.definition.service;
    if (!instance.from_files || !service.enable_tag_override)
      continue;
    const auto& tags = configured_tags_[id] =
        model::without_check_tags(service.tags, instance.check_tags);
    if (auto old = previous.find(id);
        old != previous.end() && old->second != tags)
      mark_tags(id);
  }
}

void core::on_tags_outcome(std::uint64_t number, const sent_command& sent,
                           sync_outcome outcome) {
  constexpr std::size_t doubtful_lists_max = 8; // a service has few roles
  if (auto mark = unsynced_tags_.find(sent.service);
      outcome == sync_outcome::applied && mark != unsynced_tags_.end() &&
      number >= mark->second)
    unmark_tags(sent.service);
  if (outcome != sync_outcome::unknown || !sent.tags)
    return;
  auto& lists = doubtful_tags_[sent.service];
  std::erase(lists, *sent.tags);
  if (lists.size() == doubtful_lists_max)
    lists.erase(lists.begin());
  lists.push_back(*sent.tags);
  doubts_end_.reset();
}

// Takes over the tags that another program has set in the catalog. Returns the
// services for which this comparison may be outdated.
std::set<std::string> core::adopt_tags(const repairs& wrong, instant now) {
  // For as long as TCP retransmits a request.
  constexpr span doubt_time = std::chrono::minutes(15);
  if (!doubts_end_)
    doubts_end_ = now + doubt_time;
  else if (now >= *doubts_end_)
    doubtful_tags_.clear();
  std::set<std::string> outdated;
  for (const auto& [id, tags] : wrong.tags) {
    if (unsynced_tags_.contains(id) || is_on_its_way(id))
      continue;
    auto& instance = local_.services.at(id);
    if (tags == instance.definition.service.tags)
      continue;
    if (auto lists = doubtful_tags_.find(id);
        lists != doubtful_tags_.end() &&
        std::erase(lists->second,
                   model::without_check_tags(tags, instance.check_tags)) > 0) {
      // An abandoned command was applied late. If these tags return once more,
      // another program has set them.
      former_tags_[id] = tags;
      mark_tags(id);
    } else if (auto former = former_tags_.find(id);
               wrong.is_behind ||
               (former != former_tags_.end() && former->second == tags)) {
      outdated.insert(id);
      verify_later();
    } else {
      doubtful_tags_.erase(id);
      instance.definition.service.tags = tags;
      for (const auto* check : local_.checks_of(id))
        local_.checks.at(check->record.id).record.service_tags = tags;
    }
  }
  std::erase_if(former_tags_, [this](const auto& entry) {
    return !unsynced_tags_.contains(entry.first);
  });
  for (const auto& [id, number] : unsynced_tags_)
    if (lock_holder(lock_kind::service, id) == 0)
      tell(task_kind::service, id);
  return outdated;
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
