#include "http/xds/conversation.hpp"

#include "http/xds/envoy/route.hpp"
#include "protocol/base/assert.hpp"

#include <algorithm>
#include <utility>

namespace praetor::http::xds {

using protobuf::message;

namespace {

// By this name a client asks for everything.
const std::string everything = "*";

// Stands for the version of a resource in a rejected response, which the client
// may or may not have applied, and of one that must be sent again.
const std::string unknown_version = "?";

// Of these a client may want all without naming them, and in "state of the
// world" each response has all of them.
bool is_whole(kind what) {
  return what == kind::cluster || what == kind::listener;
}

bool refers_to_others(kind what) {
  return what == kind::listener || what == kind::route;
}

std::size_t index_of(kind what) {
  return static_cast<std::size_t>(what);
}

std::optional<kind> kind_of(std::string_view type) {
  auto found = std::find_if(all_kinds.begin(), all_kinds.end(),
                            [&](kind one) { return type_of(one) == type; });
  return found == all_kinds.end() ? std::nullopt : std::optional(*found);
}

bool has_same_versions(const resources& before, const resources& after) {
  return std::ranges::equal(before, after, [](auto& old, auto& next) {
    return old.first == next.first && old.second.version == next.second.version;
  });
}

} // namespace

void conversation::take(const request& given) {
  auto what = kind_of(given.type);
  if (!what)
    return;
  auto& into = at(*what);
  into.is_current = false;
  if (!given.nonce.empty() && given.nonce == into.nonce) {
    into.refusal = given.refusal.value_or("");
    if (given.refusal && into.refusal.empty())
      into.refusal = "rejected without a reason";
    if (std::exchange(into.awaits_answer, false))
      given.refusal ? take_rejection(into, *what)
                    : take_acceptance(into, *what);
  }
  // The names count even with a stale nonce, which may be from an earlier
  // stream. No response follows until the latest one is acknowledged.
  if (spoken_ == dialect::delta)
    take_delta(into, *what, given);
  else
    take_world(into, *what, given);
  into.is_asked = true;
}

void conversation::take_acceptance(interest& into, kind what) {
  if (sends_all(what) && !refers_to_others(what))
    into.rejected.clear();
  for (auto& name : into.removed)
    into.accepted.erase(name);
  for (auto& [name, version] : std::exchange(into.sent, {})) {
    if (refers_to_others(what))
      into.accepted[name] = version;
    if (auto found = into.rejected.find(name);
        found != into.rejected.end() && found->second.version == version)
      into.rejected.erase(found);
  }
}

// A rejection does not say reliably which resource is at fault, and the others
// of its response may or may not be in force.
void conversation::take_rejection(interest& into, kind what) {
  if (!sends_all(what) && into.sent.size() + into.removed.size() > 1) {
    into.suspects.insert(into.sent.begin(), into.sent.end());
    for (auto& name : into.removed)
      into.suspects.emplace(name, unknown_version);
    for (auto& [name, version] : into.suspects)
      into.has[name] = unknown_version;
    return;
  }
  for (auto& [name, version] : into.sent) {
    auto guard = guard_of(version);
    auto before = into.accepted.find(name);
    bool is_closed = !guard.empty() && (before == into.accepted.end() ||
                                        guard_of(before->second) != guard);
    // Without virtual hosts, the listener's own RBAC filter denies.
    into.rejected.try_emplace(
        name, rejection{version, into.refusal, is_closed,
                        make_resource(message().string(
                            envoy::route_configuration::name, name))});
  }
}

// A rejection ends when another version is offered.
void conversation::forget_outdated() {
  for (auto what : all_kinds) {
    auto& offered = (*offered_)[index_of(what)];
    auto& rejected = at(what).rejected;
    auto outdated = std::erase_if(rejected, [&](auto& entry) {
      auto found = offered.find(entry.first);
      return found == offered.end() ||
             found->second.version != entry.second.version;
    });
    if (outdated == 0)
      continue;
    at(what).is_current = false;
    // They were rejected together, perhaps for the one that has changed.
    if (sends_all(what))
      rejected.clear();
    // No response follows for a resource that the client no longer wants.
    if (is_settled(what))
      at(what).refusal.clear();
  }
  if (index_bytes(leaving_) > 0 && are_references_current()) {
    leaving_ = {};
    for (auto& subscription : all_)
      subscription.is_current = false;
  }
}

bool conversation::sends_all(kind what) const {
  return spoken_ == dialect::world && is_whole(what);
}

// Removals go first, since they free addresses; then resources with a guard.
void conversation::isolate_suspect(response& next) const {
  auto& suspects = at(next.what).suspects;
  for (auto& name : next.removed)
    if (suspects.contains(name)) {
      next = {next.what, {}, {}, {name}};
      return;
    }
  for (bool needs_guard : {true, false})
    for (auto& [name, content] : next.changed)
      if (suspects.contains(name) &&
          (!needs_guard || !guard_of(content->version).empty())) {
        next = {next.what, {}, {{name, content}}, {}};
        return;
      }
}

void conversation::take_world(interest& into, kind what, const request& given) {
  bool names_none = given.names.empty() && (!into.is_asked || into.wants_all);
  into.wants_all =
      is_whole(what) && (names_none || given.names.count(everything));
  for (const auto& name : given.names)
    if (!into.names.contains(name))
      into.has.erase(name); // even if the wildcard has delivered it
  into.names = given.names;
  if (!into.wants_all)
    std::erase_if(into.has,
                  [&](auto& one) { return !into.names.count(one.first); });
}

void conversation::take_delta(interest& into, kind what, const request& given) {
  if (!into.is_asked) {
    into.has = given.known;
    if (refers_to_others(what))
      into.accepted = given.known;
    into.wants_all = is_whole(what) && given.names.empty();
  }
  for (auto& name : given.names) {
    if (name == everything) {
      into.wants_all = true;
      continue;
    }
    into.names.insert(name);
    // A known version does not prove that nothing waits for the resource: a
    // cluster may still be warming from the previous stream.
    into.has.erase(name);
    into.owed.insert(name);
  }
  for (auto& name : given.dropped) {
    if (name == everything)
      into.wants_all = false;
    // The client cannot know whether the wildcard still covers the name.
    if (into.names.erase(name) > 0 && into.wants_all)
      into.owed.insert(name);
    else
      into.owed.erase(name);
    into.has.erase(name);
    into.accepted.erase(name);
  }
}

void conversation::offer(std::shared_ptr<const resource_set> now) {
  PRAETOR_ASSERT(now);
  for (auto what : all_kinds) {
    auto i = index_of(what);
    if (offered_ && has_same_versions((*offered_)[i], (*now)[i]))
      continue;
    at(what).is_current = false;
    if (offered_ && !refers_to_others(what))
      for (auto& entry : (*offered_)[i])
        if (!(*now)[i].contains(entry.first))
          leaving_[i].insert(entry);
    std::erase_if(leaving_[i],
                  [&](auto& one) { return (*now)[i].count(one.first) > 0; });
  }
  offered_ = std::move(now);
}

// The offered resources that the client wants, and those it may still use.
std::map<std::string, const resource*> conversation::wanted(kind what) const {
  auto& it = at(what);
  std::map<std::string, const resource*> out;
  for (auto* from : {&(*offered_)[index_of(what)], &leaving_[index_of(what)]})
    for (auto& [name, one] : *from)
      if (it.wants_all || it.names.count(name))
        out.emplace(name, &one);
  // A response with all listeners would be rejected again for any of them.
  bool omits_rejected =
      sends_all(what) && std::ranges::any_of(it.rejected, [](auto& entry) {
        return entry.second.is_closed;
      });
  for (auto& [name, rejected] : it.rejected) {
    auto found = out.find(name);
    if (found == out.end() || (!rejected.is_closed && !omits_rejected))
      continue;
    if (what == kind::route)
      found->second = &rejected.closed_route;
    else
      out.erase(found);
  }
  return out;
}

// What the client has to hear to have what it wants, if anything.
std::optional<response> conversation::compare(kind what) const {
  auto& it = at(what);
  if (it.is_current)
    return {};
  auto all = wanted(what);
  response out;
  out.what = what;
  for (auto& [name, one] : all) {
    auto had = it.has.find(name);
    if (had == it.has.end() || had->second != one->version)
      out.changed.emplace(name, one);
  }
  // "State of the world" has no words for it, but for leaving something out.
  bool can_remove = spoken_ == dialect::delta || is_whole(what);
  for (auto& [name, version] : it.has)
    if (can_remove && !all.count(name))
      out.removed.insert(name);
  // After a reconnect, old listeners may use clusters that were never offered
  // on this stream.
  const bool defers_removal = what == kind::cluster && !sends_all(what) &&
                              !out.removed.empty() && !are_references_current();
  if (defers_removal)
    out.removed.clear();
  for (auto& name : it.owed)
    if (!all.count(name))
      out.removed.insert(name);
  // Even nothing is an answer: the client waits for the first one.
  bool is_first = it.wants_all && !it.is_answered;
  if (!is_first && out.changed.empty() && out.removed.empty()) {
    it.is_current = !defers_removal;
    return {};
  }
  if (sends_all(what))
    out.changed = std::move(all);
  else
    isolate_suspect(out);
  return out;
}

bool conversation::is_settled(kind what) const {
  auto& it = at(what);
  return !it.is_asked || (!it.awaits_answer && !compare(what));
}

bool conversation::are_references_current() const {
  return is_settled(kind::listener) && is_settled(kind::route);
}

bool conversation::may_send(kind what) const {
  if (!at(what).is_asked || at(what).awaits_answer)
    return false;
  // Endpoints that merely change must not hold back a new intention.
  const auto& endpoints = at(kind::endpoints);
  return !refers_to_others(what) ||
         (!at(kind::cluster).awaits_answer &&
          !(endpoints.awaits_answer && endpoints.ends_warming));
}

// A new or changed cluster or listener stays inactive until it has the
// resources that it names, but Envoy does not repeat a subscription that it
// already has (xDS protocol, "Resource warming"). A search in the encoded
// messages also covers custom ones, and a false match costs only a repetition.
void conversation::resend_dependencies(
    kind what, const std::vector<std::string_view>& warming) {
  // Beyond this, repeating all is cheaper than the search.
  constexpr std::size_t searched_bytes_max = 8U << 20;
  auto& subscription = at(what);
  std::size_t searched_bytes = 0;
  for (auto bytes : warming)
    searched_bytes += bytes.size() * subscription.names.size();
  for (const auto& name : subscription.names) {
    auto has_name = [&](auto bytes) { return bytes.find(name) != bytes.npos; };
    if (searched_bytes <= searched_bytes_max &&
        std::ranges::none_of(warming, has_name))
      continue;
    subscription.has[name] = unknown_version;
    subscription.is_current = false;
  }
}

void conversation::note_sent(response& about) {
  auto& it = at(about.what);
  about.nonce = it.nonce = std::to_string(++responses_);
  it.is_answered = it.awaits_answer = true;
  it.sent.clear();
  it.removed = about.removed;
  it.ends_warming = false;
  std::vector<std::string_view> updated;
  for (auto& name : about.removed) {
    it.has.erase(name);
    it.owed.erase(name);
    it.suspects.erase(name);
  }
  for (auto& [name, one] : about.changed) {
    it.owed.erase(name);
    // The version of the rejected response may be in force.
    if (auto suspect = it.suspects.extract(name);
        suspect && suspect.mapped() != one->version)
      it.accepted.erase(name);
    auto& version = it.has.try_emplace(name, unknown_version).first->second;
    it.ends_warming = it.ends_warming || version == unknown_version;
    if (std::exchange(version, one->version) != one->version) {
      it.sent[name] = one->version;
      updated.emplace_back(*one->bytes);
    }
  }
  if (is_whole(about.what)) {
    resend_dependencies(kind::secret, updated);
    resend_dependencies(
        about.what == kind::cluster ? kind::endpoints : kind::route, updated);
  }
}

bool conversation::has_output() {
  if (!offered_)
    return false;
  forget_outdated();
  return std::ranges::any_of(
      all_kinds, [&](kind what) { return may_send(what) && compare(what); });
}

std::vector<std::string> conversation::take_output() {
  std::vector<std::string> out;
  if (!offered_)
    return out;
  forget_outdated();
  for (auto what : all_kinds) {
    if (!may_send(what))
      continue;
    auto next = compare(what);
    if (!next)
      continue;
    note_sent(*next);
    out.push_back(write_response(spoken_, *next));
  }
  return out;
}

const std::string& conversation::refusal(kind what) const {
  auto& it = at(what);
  return it.refusal.empty() && !it.rejected.empty()
             ? it.rejected.begin()->second.reason
             : it.refusal;
}

std::set<std::string> conversation::closed() const {
  std::set<std::string> names;
  for (auto& it : all_)
    for (auto& [name, rejected] : it.rejected)
      if (rejected.is_closed)
        names.insert(name);
  return names;
}

std::size_t conversation::held_bytes() const {
  auto sum = index_bytes(leaving_) + message_bytes(leaving_);
  for (auto& of_kind : all_) {
    sum += of_kind.refusal.size();
    for (auto* names : {&of_kind.names, &of_kind.owed, &of_kind.removed})
      for (auto& name : *names)
        sum += map_entry_bytes + name.size();
    for (auto* known :
         {&of_kind.has, &of_kind.accepted, &of_kind.sent, &of_kind.suspects})
      for (auto& [name, version] : *known)
        sum += map_entry_bytes + name.size() + version.size();
    for (auto& [name, rejected] : of_kind.rejected)
      sum += (2 * (map_entry_bytes + name.size())) + rejected.reason.size();
  }
  return sum;
}

bool conversation::is_up_to_date() const {
  return offered_ && std::all_of(all_kinds.begin(), all_kinds.end(),
                                 [&](kind one) { return is_settled(one); });
}

} // namespace praetor::http::xds
