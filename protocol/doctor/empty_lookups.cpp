#include "protocol/doctor/empty_lookups.hpp"

#include "protocol/model/filter/filter_text.hpp"

#include <algorithm>
#include <set>
#include <tuple>

namespace praetor::health {
namespace lookup_rules {
namespace {

// More than a person's mistake, and than the time to roll out a policy.
constexpr span lasting_time = std::chrono::seconds(20);
constexpr std::uint64_t rounds_min = 3;
constexpr span burst_time = std::chrono::seconds(1);
// Some programs poll only once a minute.
constexpr span pause_max = std::chrono::seconds(90);
constexpr span pause_margin = std::chrono::seconds(10);

std::string read_rule(const char* kind, std::string_view name = {}) {
  return kind + (" " + model::quoted(name)) + R"( { policy = "read" })";
}

bool is_about_keys(const empty_lookup& lookup) {
  return lookup.target == lookup_target::keys ||
         lookup.target == lookup_target::key_write;
}

bool is_write(const empty_lookup& lookup) {
  return lookup.target >= lookup_target::service_write;
}

// The rules must fit the subject. The others appear once these are granted.
std::string join_rules(const std::set<std::string>& rules) {
  const bool lacks_services = rules.contains(read_rule("service_prefix"));
  std::string text;
  for (const auto& rule : rules) {
    if (lacks_services && rule.starts_with("service "))
      continue;
    if (text.empty())
      text = rule;
    else if (text.size() + rule.size() < observed_name_bytes_max)
      text += " " + rule;
  }
  return text;
}

agent_problem problem_for(const empty_lookup& lookup,
                          const std::set<std::string>& rules) {
  const bool is_keys = is_about_keys(lookup);
  const std::string client = lookup.sends_token
                                 ? "a client on {hosts}"
                                 : "a client without a token on {hosts}";
  const std::string hidden = is_keys ? "keys" : "services or nodes";
  agent_problem problem{
      severity::warning, permissions_check,
      is_write(lookup)
          ? "ACLs deny a write that " + client + " keeps retrying"
          : "ACLs hide the " + hidden + " that " + client + " keeps asking for",
      ""};
  if (lookup.sends_token)
    problem.advice =
        "Put the missing rules into a policy, and link it: praetor acl token "
        "update -accessor-id=ID -append-policy-name=NAME";
  else
    problem.advice =
        std::string("Give it a token, as in docs/recipes.md: praetor acl token "
                    "create -templated-policy=") +
        (is_keys || is_write(lookup) ? "builtin/application -var=name:NAME"
                                     : "builtin/discovery");
  problem.subject = join_rules(rules);
  return problem;
}

std::string describe_client(const empty_lookup& lookup,
                            const model::authorizer& rights) {
  auto text = lookup.address.empty() ? "a local socket" : lookup.address;
  if (!lookup.program.empty())
    text += " (" + lookup.program + ")";
  if (lookup.secret.empty())
    return text + " with the anonymous token";
  return text +
         (lookup.sends_token ? " with token " : " with the default token ") +
         rights.accessor();
}

} // namespace
} // namespace lookup_rules

std::vector<std::string> missing_rules(const empty_lookup& lookup,
                                       const model::authorizer& rights) {
  using lookup_rules::read_rule;
  using model::resource;
  std::vector<std::string> rules;
  auto need_name = [&](resource kind, const char* rule) {
    if (!rights.allows(kind, lookup.name, model::access::read))
      rules.push_back(read_rule(rule, lookup.name));
  };
  auto need_any = [&](resource kind, const char* rule) {
    if (!rights.allows_reading_any(kind))
      rules.push_back(read_rule(rule));
  };
  auto need_write = [&](resource kind, const std::string& rule) {
    if (!rights.allows(kind, lookup.name, model::access::write))
      rules.push_back(rule + " " + model::quoted(lookup.name) +
                      R"( { policy = "write" })");
  };
  switch (lookup.target) {
  case lookup_target::service:
    need_name(resource::service, "service");
    need_any(resource::node, "node_prefix");
    if (rules.empty() && lookup.is_confirmed &&
        !rights.allows_reading_all(resource::node))
      rules.push_back(read_rule("node_prefix"));
    break;
  case lookup_target::services:
    need_any(resource::service, "service_prefix");
    // The client will ask for instances next, and a filter already reads them.
    if (!rules.empty() || rights.allows_reading_all(resource::service))
      need_any(resource::node, "node_prefix");
    break;
  case lookup_target::checks:
    need_any(resource::node, "node_prefix");
    if (!rules.empty()) // otherwise it may want only the checks of nodes
      need_any(resource::service, "service_prefix");
    break;
  case lookup_target::node:
    need_name(resource::node, "node");
    break;
  case lookup_target::nodes:
    need_any(resource::node, "node_prefix");
    break;
  case lookup_target::keys:
    if (!rights.allows_reading_below(lookup.name))
      rules.push_back(read_rule("key_prefix", lookup.name));
    break;
  case lookup_target::service_write:
    need_write(resource::service, "service");
    break;
  case lookup_target::session_write:
    need_write(resource::session,
               lookup.name.empty() ? "session_prefix" : "session");
    break;
  case lookup_target::key_write:
    need_write(resource::key, "key");
    break;
  case lookup_target::none:
    break;
  }
  return rules;
}

bool names_keys(const agent_problem& problem) {
  return problem.check == permissions_check &&
         problem.subject.starts_with("key");
}

void empty_lookups::entry::repeat(instant now) {
  if (now - last < lookup_rules::burst_time)
    return;
  longest_pause = std::max(longest_pause, now - last);
  last = now;
  ++rounds;
}

// A blocking query comes from a program, which will ask again.
bool empty_lookups::entry::is_persistent() const {
  using namespace lookup_rules;
  return (rounds >= rounds_min && last - first >= lasting_time) ||
         last_watched - first >= lasting_time;
}

// Lookups of absent names must not keep out those that lack a permission.
bool empty_lookups::make_room(std::uint64_t client) {
  auto begin = lookups_.lower_bound({client, 0});
  auto end = lookups_.upper_bound({client, UINT64_MAX});
  if (static_cast<std::size_t>(std::distance(begin, end)) <
      client_lookups_max) {
    if (lookups_.size() < lookups_max)
      return true;
    begin = lookups_.begin();
    end = lookups_.end();
  }
  auto spare = std::find_if(
      begin, end, [](const auto& stored) { return stored.second.is_harmless; });
  if (spare == end)
    return false;
  lookups_.erase(spare);
  return true;
}

empty_lookup* empty_lookups::count(key id, instant now) {
  if (auto found = lookups_.find(id); found != lookups_.end()) {
    found->second.repeat(now);
    return nullptr;
  }
  if (!make_room(id.first))
    return nullptr;
  return &lookups_.emplace(id, entry{{}, now, now}).first->second.lookup;
}

empty_lookups::waiter empty_lookups::wait(key id, lookup_target target,
                                          instant now) {
  if (auto found = lookups_.find(id); found != lookups_.end()) {
    found->second.last_watched = now;
    return found->second.waiters;
  }
  if (target != lookup_target::keys)
    return nullptr;
  // Spring watches its prefixes in turn, for almost a minute each.
  for (auto other = lookups_.lower_bound({id.first, 0});
       other != lookups_.end() && other->first.first == id.first; ++other)
    if (other->second.lookup.target == lookup_target::keys &&
        other->second.lookup.is_confirmed)
      return other->second.other_waiters;
  return nullptr;
}

std::vector<std::string> empty_lookups::advance(instant now, span interval) {
  using namespace lookup_rules;
  std::set<std::string> secrets;
  for (auto& [id, stored] : lookups_) {
    if (stored.waiters.use_count() > 1)
      stored.repeat(now);
    if (stored.other_waiters.use_count() > 1)
      stored.last_watched = now;
    if (stored.is_persistent())
      secrets.insert(stored.lookup.secret);
    const auto* rights = rights_of(stored.lookup);
    stored.is_harmless =
        rights && missing_rules(stored.lookup, *rights).empty();
  }
  std::erase_if(lookups_, [&](const auto& item) {
    const entry& stored = item.second;
    const bool has_rhythm =
        stored.is_persistent() && stored.last - stored.first >= lasting_time;
    return now - stored.last >
           (has_rhythm ? stored.longest_pause + pause_margin : pause_max);
  });
  std::erase_if(
      tokens_, [&](const auto& item) { return !secrets.contains(item.first); });
  std::vector<std::string> due;
  for (const auto& secret : secrets)
    if (auto& known = tokens_[secret]; now >= known.due) {
      known.due = now + interval;
      due.push_back(secret);
    }
  return due;
}

void empty_lookups::set_rights(const std::string& secret,
                               model::rights rights) {
  if (auto found = tokens_.find(secret); found != tokens_.end())
    found->second.rights = std::move(rights);
}

const model::authorizer*
empty_lookups::rights_of(const empty_lookup& lookup) const {
  auto found = tokens_.find(lookup.secret);
  return found == tokens_.end() ? nullptr : found->second.rights.get();
}

std::vector<agent_problem>
empty_lookups::problems(const std::string& node) const {
  using namespace lookup_rules;
  struct needs {
    const empty_lookup* example = nullptr;
    std::set<std::string> rules;
  };
  // Keys are separate, because fewer readers may see their names.
  std::map<std::tuple<std::string, bool, bool>, needs> by_client;
  for (const auto& [id, stored] : lookups_) {
    const auto& lookup = stored.lookup;
    if (const auto* rights = rights_of(lookup);
        rights && stored.is_persistent())
      for (auto& rule : missing_rules(lookup, *rights)) {
        auto& client = by_client[{describe_client(lookup, *rights),
                                  is_about_keys(lookup), is_write(lookup)}];
        client.example = &lookup;
        client.rules.insert(std::move(rule));
      }
  }
  std::vector<agent_problem> found;
  for (const auto& [group, needed] : by_client) {
    const auto& client = std::get<std::string>(group);
    auto problem = problem_for(*needed.example, needed.rules);
    problem.detail = "On " + node + ": ";
    problem.detail += client + ".";
    if (auto same = std::ranges::find(found, problem); same != found.end())
      same->detail += " Also " + client + ".";
    else
      found.push_back(std::move(problem));
  }
  return found;
}

} // namespace praetor::health
