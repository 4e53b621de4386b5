// /v1/operator/keyring: each pool changes the keys of all its members, and
// tells how many did. The servers of other datacenters have their agents do
// the same.

#include "actors/agent/agent.hpp"

#include "actors/runtime/caf/ask.hpp"
#include "http/json/write.hpp"
#include "http/replies.hpp"
#include "http/routes/keyring.hpp"

namespace praetor::actors {
namespace {

using http::error_reply;
using http::json_writer;

/// One pool's part of the answer.
struct pool_part {
  bool is_wan = false;
  gossip_keys found;
  std::string failure; // of the pool as a whole
};

/// What another datacenter has answered.
struct distant_part {
  std::string objects;            // of JSON, without the array around them
  std::vector<std::string> lines; // of what failed
};

struct keyring_job {
  std::vector<pool_part> parts;
  std::vector<distant_part> distant;
  std::string no_way; // why a datacenter was not asked
  std::size_t pending = 0;
  bool lists = false;
  bool pretty = false;
  agent_reply promise;
};

void write_counts(json_writer& json,
                  const std::map<std::string, std::size_t>& counts) {
  json.begin_object();
  std::map<std::string, std::size_t> readable; // in the order of the text
  for (auto& [key, count] : counts) {
    std::string text;
    json_writer(text, false).base64(key);
    readable[text.substr(1, text.size() - 2)] = count;
  }
  for (auto& [key, count] : readable) {
    json.key_text(key);
    json.number(static_cast<std::uint64_t>(count));
  }
  json.end_object();
}

void write_pool(json_writer& json, const std::string& datacenter,
                const pool_part& part) {
  json.begin_object();
  json.field("WAN", part.is_wan);
  json.field("Datacenter", datacenter);
  json.field("Segment", "");
  json.key("Keys");
  write_counts(json, part.found.keys);
  json.key("PrimaryKeys");
  write_counts(json, part.found.primary_keys);
  json.key("NumNodes");
  json.number(static_cast<std::uint64_t>(part.found.members));
  json.end_object();
}

// Consul's text: a line for each pool that failed, then its members.
std::string errors_of(const keyring_job& job, const std::string& datacenter) {
  std::vector<std::string> lines;
  for (auto& part : job.parts) {
    auto name = part.is_wan ? "WAN" : datacenter + " (LAN)";
    auto& failures = part.found.failures;
    if (!part.failure.empty())
      lines.push_back(name + " error: " + part.failure);
    else if (!failures.empty())
      lines.push_back(name + " error: " + std::to_string(failures.size()) +
                      "/" + std::to_string(part.found.members) +
                      " nodes reported failure");
    for (auto& [member, why] : failures)
      lines.push_back(member + ": " + why);
  }
  for (auto& part : job.distant)
    lines.insert(lines.end(), part.lines.begin(), part.lines.end());
  if (lines.empty())
    return {};
  std::string text = std::to_string(lines.size()) +
                     (lines.size() == 1 ? " error" : " errors") + " occurred:";
  for (auto& line : lines)
    text += "\n\t* " + line;
  return text + "\n\n";
}

// Into the array, as it was written there.
void add_distant(std::string& body, const keyring_job& job) {
  auto end = body.rfind('}');
  PRAETOR_ASSERT(end != std::string::npos);
  std::string more;
  for (auto& part : job.distant)
    if (!part.objects.empty())
      more += (job.pretty ? ",\n    " : ",") + part.objects;
  body.insert(end + 1, more);
}

distant_part read_distant(const remote_reply& given) {
  distant_part part;
  auto& text = given.body;
  if (given.status == 200) {
    auto begin = text.find('{');
    auto end = text.rfind('}');
    if (begin != std::string::npos && end != std::string::npos && begin < end)
      part.objects = text.substr(begin, end + 1 - begin);
    return part;
  }
  // As `errors_of` has put them together over there.
  const std::string mark = "\n\t* ";
  auto at = text.find(mark);
  if (at == std::string::npos)
    part.lines.push_back(text);
  while (at != std::string::npos) {
    at += mark.size();
    auto next = text.find(mark, at);
    part.lines.push_back(text.substr(at, next - at));
    at = next;
  }
  for (auto& line : part.lines)
    while (line.ends_with('\n'))
      line.pop_back();
  return part;
}

void finish(agent_ptr self, const std::shared_ptr<keyring_job>& job) {
  if (--job->pending > 0)
    return;
  auto& datacenter = self->state.parts->facts->config.datacenter;
  if (!job->no_way.empty()) {
    job->promise.deliver(error_reply(500, job->no_way));
    return;
  }
  auto errors = errors_of(*job, datacenter);
  if (!errors.empty() || !job->lists) {
    job->promise.deliver(errors.empty() ? http::empty_reply(200)
                                        : error_reply(500, errors));
    return;
  }
  std::string body;
  json_writer json(body, job->pretty);
  json.begin_array();
  for (auto& part : job->parts)
    write_pool(json, datacenter, part);
  json.end_array();
  add_distant(body, *job);
  job->promise.deliver(http::json_reply(std::move(body), job->pretty));
}

gossip::key_verb verb_of(http::agent::keyring::verb_of verb) {
  using asked = http::agent::keyring::verb_of;
  switch (verb) {
  case asked::list:
    return gossip::key_verb::list;
  case asked::install:
    return gossip::key_verb::install;
  case asked::use:
    return gossip::key_verb::use;
  case asked::remove:
    break;
  }
  return gossip::key_verb::remove;
}

const char* method_of(gossip::key_verb verb) {
  switch (verb) {
  case gossip::key_verb::list:
    return "GET";
  case gossip::key_verb::install:
    return "POST";
  case gossip::key_verb::use:
    return "PUT";
  case gossip::key_verb::remove:
    break;
  }
  return "DELETE";
}

remote_request to_remote(agent_ptr self, const http::agent::keyring& asked,
                         bool pretty, const std::string& token) {
  remote_request out;
  out.ticket = self->state.chance.next() | 1;
  out.node = self->state.parts->facts->config.node_name;
  out.method = method_of(verb_of(asked.verb));
  out.target = "/v1/operator/keyring";
  if (pretty)
    out.target += "?pretty";
  out.headers.push_back({http::own_agents_header, "1"});
  if (!token.empty())
    out.headers.push_back({"X-Consul-Token", token});
  if (asked.verb != http::agent::keyring::verb_of::list) {
    json_writer json(out.body, false);
    json.begin_object();
    json.key("Key");
    json.base64(asked.key);
    json.end_object();
  }
  return out;
}

// Every datacenter that is known but ours.
void ask_distant(agent_ptr self, const std::shared_ptr<keyring_job>& job,
                 const http::agent::keyring& asked, const std::string& token) {
  auto& parts = *self->state.parts;
  auto names = parts.readers->datacenters();
  auto& own = parts.facts->config.datacenter;
  for (auto& name : *names) {
    if (name == own)
      continue;
    auto which = job->distant.size();
    job->distant.emplace_back();
    ++job->pending;
    request(self, parts.datacenters, at::call::value, name,
            to_remote(self, asked, job->pretty, token))
        .then(
            [=](const remote_reply& given) {
              if (given.failure.code == errc::ok)
                job->distant[which] = read_distant(given);
              else
                job->no_way = given.failure.text;
              finish(self, job);
            },
            [=](caf::error& why) {
              job->no_way = self->system().render(why);
              finish(self, job);
            });
  }
}

} // namespace

agent_reply change_keyring(agent_ptr self, const http::agent::keyring& asked,
                           bool pretty, const std::string& token) {
  auto& parts = *self->state.parts;
  auto job = std::make_shared<keyring_job>();
  job->promise = answer_later(self);
  if (!parts.facts->config.server) {
    job->promise.deliver(
        error_reply(500, "keyring operations must run against a server node"));
    return job->promise;
  }
  job->lists = asked.verb == http::agent::keyring::verb_of::list;
  job->pretty = pretty;
  if (parts.wan && !asked.local_only)
    job->parts.emplace_back().is_wan = true;
  job->parts.emplace_back();
  job->pending = job->parts.size();
  if (parts.datacenters && !asked.local_only)
    ask_distant(self, job, asked, token);
  for (std::size_t i = 0; i < job->parts.size(); ++i)
    request(self, job->parts[i].is_wan ? parts.wan : parts.lan, at::keys::value,
            gossip::key_request{verb_of(asked.verb), asked.key})
        .then(
            [=](const gossip_keys& found) {
              job->parts[i].found = found;
              finish(self, job);
            },
            [=](caf::error& why) {
              job->parts[i].failure = self->system().render(why);
              finish(self, job);
            });
  return job->promise;
}

} // namespace praetor::actors
