#include "storage/state/history/failure_onset.hpp"

#include "storage/state/history/changes.hpp"

namespace praetor::storage {
namespace onset {
namespace {

using model::change;
using model::change_kind;

// An older change is unlikely to be the cause.
constexpr wall_ns delay_max = span(std::chrono::minutes(15)).count();
constexpr std::size_t examined_changes_max = 200;
// Bounds the history files that one search reads.
constexpr modify_index examined_indexes_max = 100'000;

using change_page = std::shared_ptr<const model::change_answer>;

change_page changes_up_to(const state& from, modify_index index,
                          model::change_filter filter,
                          const model::authorizer* who) {
  filter.since = std::max(from.journal.begins_after(),
                          index - std::min(index, examined_indexes_max));
  filter.before = index + 1;
  filter.last = examined_changes_max;
  filter.hides_check_output = true;
  model::read_query query{.kind = model::query_kind::changes};
  query.changes.set(std::move(filter));
  return std::get<change_page>(evaluate_journal(from, query, {who}).records);
}

bool changes_status(const change& update, const model::check& cause) {
  if (update.kind != change_kind::check || !update.after ||
      update.now<model::check>()->id != cause.id)
    return false;
  const auto* old = update.old<model::check>();
  return !old || old->status != update.now<model::check>()->status;
}

bool concerns(const change& update, const model::health_subject& failing) {
  if (update.kind == change_kind::node) {
    // An agent adds all its metadata in its first sync, which is no cause.
    const auto* old = update.old<model::node>();
    return old && update.after && old->meta && !old->meta->empty();
  }
  if (update.kind == change_kind::check || !failing.instance)
    return false;
  if (update.kind == change_kind::service)
    return update.any<model::service>().id == failing.instance->id;
  return name_of(update).find(failing.instance->name) != std::string::npos;
}

} // namespace
} // namespace onset

model::failure_onset find_onset(const state& from,
                                const model::health_subject& failing,
                                const model::authorizer* who) {
  using namespace onset;
  using enum change_kind;
  const auto on_node = changes_up_to(
      from, failing.cause->modified,
      {.kinds = {node, service, check}, .nodes = {failing.node->name}}, who);
  const change* start = nullptr;
  for (const auto& update : on_node->changes)
    if (changes_status(update, *failing.cause))
      start = &update;
  if (!start)
    return {};
  std::vector<change_page> pages{on_node};
  // Separately, so that busy keys do not displace the configuration. Listing
  // key names takes more than the permission to read some keys.
  if (failing.instance)
    pages.push_back(changes_up_to(from, start->index,
                                  {.kinds = {config_entry, intention}}, who));
  if (failing.instance &&
      (!who || who->allows(model::resource::key, "", model::access::list)))
    pages.push_back(changes_up_to(from, start->index, {.kinds = {key}}, who));
  model::failure_onset found{.at = start->at};
  for (const auto& page : pages)
    for (const auto& update : page->changes) {
      if (update.index > start->index || start->at - update.at > delay_max ||
          !concerns(update, failing) ||
          (found.preceding && found.preceding->index > update.index))
        continue;
      found.preceding = update;
      const auto& descriptions = page->token_descriptions;
      auto token = descriptions.find(update.by ? update.by->accessor : "");
      found.token_description =
          token == descriptions.end() ? "" : token->second;
      if (update.by && !update.by->user.empty() && !page->hides_users)
        found.token_description = update.by->user;
    }
  return found;
}

} // namespace praetor::storage
