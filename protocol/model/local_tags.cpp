#include "protocol/model/local_tags.hpp"

#include "protocol/model/filter/filter_text.hpp"
#include "protocol/model/later_json.hpp"
#include "protocol/model/mesh/sidecar.hpp"

#include <algorithm>

namespace praetor::model {
namespace {

// http/ui/checks.js parses the line too.
constexpr std::string_view tags_added_prefix = "Tag check is passing; adding";

error tag_check_error(const std::string& problem) {
  return bad_input("TagsWhenPassing (tags_when_passing) " + problem);
}

status check_tag_count(std::size_t count) {
  if (count <= check_tags_max)
    return {};
  return tag_check_error("has " + std::to_string(count) +
                         " tags in the checks of one service; the limit is " +
                         std::to_string(check_tags_max));
}

// The service whose sidecar `proxy` is, or null.
const local_service* owner_of_sidecar(const local_state& local,
                                      const service& proxy) {
  const auto& id = proxy.proxy->destination_id;
  auto owner = local.services.find(id);
  bool is_owner =
      owner != local.services.end() && proxy.id == sidecar_id(id) &&
      proxy.proxy->destination_name == owner->second.definition.service.name;
  return is_owner ? &owner->second : nullptr;
}

check_tag_map tags_of_checks(const local_state& local,
                             const service& instance) {
  auto checks = local.tag_checks_of(instance.id);
  // The mesh selects instances by the tags of their sidecars.
  if (const auto* owner = owner_of_sidecar(local, instance))
    std::ranges::copy(local.tag_checks_of(owner->definition.service.id),
                      std::back_inserter(checks));
  check_tag_map tags;
  for (const auto* source : checks) {
    auto definition = source->definition.open();
    for (const auto& tag : definition.tags_when_passing)
      tags[tag] |= source->tag_status == check_status::passing;
  }
  return tags;
}

} // namespace

status validate_tag_check(const check_definition& definition) {
  const auto& tags = definition.tags_when_passing;
  if (!tags.empty() && definition.deregister_after > span{})
    return tag_check_error(
        "cannot be combined with DeregisterCriticalServiceAfter, because the "
        "check does not affect the service's health");
  for (const auto& tag : tags)
    if (tag.empty() || tag.size() > check_tag_bytes_max)
      return tag_check_error("requires tags of 1 to " +
                             std::to_string(check_tag_bytes_max) + " bytes");
  return check_tag_count(tags.size());
}

status require_tagged_service(const check_definition& definition) {
  if (definition.tags_when_passing.empty() || !definition.service_id.empty())
    return {};
  return tag_check_error("requires the check of a service; set ServiceID");
}

std::string tag_check_output(const std::vector<std::string>& tags,
                             std::string_view state, std::string_view output) {
  auto text = state == check_status::passing
                  ? std::string(tags_added_prefix)
                  : "Tag check is " + std::string(state) + "; not adding";
  for (const auto& tag : tags)
    text.append(&tag == tags.data() ? " " : ", ").append(model::quoted(tag));
  if (!output.empty())
    text.append("\n").append(output);
  return text;
}

bool has_added_tags(const check& record) {
  return record.output.starts_with(tags_added_prefix);
}

bool has_added_tag(const check& record, const std::string& tag) {
  std::string_view output = record.output;
  return has_added_tags(record) &&
         output.substr(0, output.find('\n')).find(' ' + model::quoted(tag)) !=
             std::string_view::npos;
}

bool is_same_tag_check(check_definition left, check_definition right) {
  for (auto* side : {&left, &right}) {
    side->name = side->notes = side->token = side->status = "";
    side->interval = side->timeout = side->ttl = span{};
    side->success_before_passing = side->failures_before_warning = 0;
    side->failures_before_critical = side->output_max_size = 0;
  }
  return left == right;
}

std::vector<std::string> without_check_tags(std::vector<std::string> tags,
                                            const check_tag_map& check_tags) {
  std::erase_if(tags,
                [&](const auto& tag) { return check_tags.contains(tag); });
  return tags;
}

std::vector<std::string> with_check_tags(std::vector<std::string> tags,
                                         const check_tag_map& check_tags) {
  tags = without_check_tags(std::move(tags), check_tags);
  for (const auto& [tag, is_present] : check_tags)
    if (is_present)
      tags.push_back(tag);
  return tags;
}

std::string local_check::own_output() const {
  if (!is_tag_check())
    return record.output;
  auto end = record.output.find('\n');
  return end == std::string::npos ? "" : record.output.substr(end + 1);
}

void local_check::set_result(const std::string& state,
                             const std::string& output) {
  if (!is_tag_check()) {
    record.status = state;
    record.output = output;
    return;
  }
  tag_status = state;
  record.status = check_status::passing;
  record.output =
      tag_check_output(definition.open().tags_when_passing, tag_status, output);
}

void local_check::inherit_result(const local_check& former) {
  if (!is_tag_check() ||
      is_same_tag_check(definition.open(), former.definition.open()))
    set_result(former.own_status(), former.own_output());
  set_unconfirmed(record, !is_tag_check() && is_unconfirmed(former.record));
  has_result =
      former.has_result && is_same_check(definition, former.definition);
}

bool is_same_check(const packed_definition& first,
                   const packed_definition& second) {
  auto opened = first.open();
  auto other = second.open();
  opened.token = other.token;
  return opened == other;
}

status local_state::check_tag_limit(const std::string& service_id,
                                    std::span<const check_definition> added,
                                    bool replaces_checks) const {
  std::size_t count = 0;
  for (const auto& definition : added)
    count += definition.tags_when_passing.size();
  if (count > 0 && !replaces_checks)
    for (const auto* other : tag_checks_of(service_id))
      if (std::ranges::count(added, other->record.id, &check_definition::id) ==
          0)
        count += other->definition.open().tags_when_passing.size();
  return check_tag_count(count);
}

// A client that reads a service, edits it and registers it again sends back the
// tags that checks have added. They must not become static.
void local_state::drop_echoed_tags(service& instance) const {
  if (tag_checks_by_service_.empty())
    return;
  auto former = services.find(instance.id);
  const auto* source = former != services.end()
                           ? &former->second
                           : owner_of_sidecar(*this, instance);
  if (source == nullptr)
    return;
  auto still_checked = tags_of_checks(*this, instance);
  std::erase_if(instance.tags, [&](const auto& tag) {
    return source->check_tags.contains(tag) && still_checked.contains(tag);
  });
}

void local_state::retag(const std::string& service_id) {
  for (const auto& id : {service_id, sidecar_id(service_id)}) {
    auto found = services.find(id);
    if (found == services.end())
      continue;
    auto& instance = found->second.definition.service;
    auto& current = found->second.check_tags;
    auto next = tags_of_checks(*this, instance);
    if (next == current)
      continue;
    auto static_tags = without_check_tags(instance.tags, current);
    for (const auto& tag : static_tags)
      next.erase(tag);
    retagged.try_emplace(id, current);
    current = std::move(next);
    instance.tags = with_check_tags(std::move(static_tags), current);
    for (const auto* owned : checks_of(id))
      checks.at(owned->record.id).record.service_tags = instance.tags;
  }
}

} // namespace praetor::model
