#include "http/records/operator/render_restore.hpp"

#include "http/json/write.hpp"
#include "http/replies.hpp"

#include <algorithm>

namespace praetor::http {
namespace {

bool has_key(const model::kv_list& sorted, const std::string& key) {
  auto found = std::lower_bound(
      sorted.begin(), sorted.end(), key,
      [](const auto& one, const auto& wanted) { return one->key < wanted; });
  return found != sorted.end() && (*found)->key == key;
}

int failure_status(errc code) {
  switch (code) {
  case errc::bad_input:
    return 400;
  case errc::conflict:
    return 409;
  case errc::not_found: // in the journal
    return 410;
  default:
    return status_of(code);
  }
}

const char* action_on(const model::kv_entry& old, const model::kv_list& then) {
  return !has_key(then, old.key) ? "delete"
         : old.modified == 0     ? "create"
                                 : "update";
}

} // namespace

rendered_ptr render_restore_failure(const error& failure) {
  return error_reply(failure_status(failure.code), failure.text);
}

rendered_ptr render(const key_restore_action& asked, const model::kv_list& then,
                    const model::outcome& outcome) {
  if (auto& why = outcome.failure; why.code != errc::ok)
    return render_restore_failure(why);
  std::string body;
  json_writer json(body, asked.pretty);
  json.begin_object();
  json.field("Index", outcome.index);
  json.field("DryRun", asked.asked.is_dry_run);
  std::vector<const model::kv_entry*> locked;
  json.key("Changes");
  json.begin_array();
  for (auto& result : outcome.results) {
    auto* old = std::get_if<model::kv_entry>(&result);
    PRAETOR_ASSERT(old);
    if (old->session) {
      locked.push_back(old);
      continue;
    }
    json.begin_object();
    json.field("Key", old->key);
    json.field("Action", action_on(*old, then));
    json.field("Replaced", old->modified);
    json.end_object();
  }
  json.end_array();
  json.key("Locked");
  json.begin_array();
  for (auto* one : locked)
    json.string(one->key);
  json.end_array();
  json.end_object();
  return json_reply(std::move(body), asked.pretty);
}

} // namespace praetor::http
