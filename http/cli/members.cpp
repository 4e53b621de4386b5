// members: lists the members of the cluster that the agent knows.

#include "http/cli/commands.hpp"
#include "http/cli/text.hpp"
#include "http/pattern.hpp"
#include "protocol/health/wording.hpp"

#include <boost/json.hpp>

#include <algorithm>
#include <ostream>

namespace praetor::http::cli {
namespace json = boost::json;
namespace {

struct cluster_member {
  std::string name;
  std::string address;
  std::string status;
  std::map<std::string, std::string> tags;

  std::string tag(const std::string& key) const {
    auto found = tags.find(key);
    return found == tags.end() ? "" : found->second;
  }
};

std::string status_word(std::uint64_t status) {
  static const char* const words[] = {"none", "alive", "leaving", "left",
                                      "failed"};
  return status < std::size(words) ? words[status] : "unknown";
}

cluster_member member_from(const json::value& v) {
  cluster_member out;
  out.name = text_of(v, "Name");
  out.address = health::join_host_port(text_of(v, "Addr"),
                                       std::to_string(number_of(v, "Port")));
  out.status = status_word(number_of(v, "Status"));
  for (const auto& tag : fields_of(member_of(v, "Tags")))
    if (tag.value().is_string())
      out.tags.emplace(tag.key(), tag.value().get_string());
  // Consul shows servers in all segments, and clients without a segment in the
  // default one.
  if (out.tag("segment").empty())
    out.tags["segment"] = out.tag("role") == "consul" ? "<all>" : "<default>";
  return out;
}

row plain_row(const cluster_member& m, bool with_release) {
  auto role = m.tag("role");
  if (role != "node" && role != "consul")
    return {m.name, m.address, m.status, "unknown", "", "", "", ""};
  auto build = m.tag("build");
  build = build.empty() ? "< 0.3" : build.substr(0, build.find(':'));
  // Scripts count the columns, so the release is the version's build metadata.
  if (auto release = m.tag("praetor"); with_release && !release.empty())
    build += "+praetor." + release;
  return {
      m.name, m.address,    m.status,    role == "node" ? "client" : "server",
      build,  m.tag("vsn"), m.tag("dc"), m.tag("segment")};
}

row detailed_row(const cluster_member& m) {
  std::string tags;
  for (const auto& [key, value] : m.tags)
    tags += (tags.empty() ? "" : ",") + key + "=" + value;
  return {m.name, m.address, m.status, tags};
}

result<std::vector<cluster_member>> fetch_members(client::client& api, bool wan,
                                                  const std::string& segment,
                                                  const std::string& filter) {
  client::request ask{.path = "/v1/agent/members"};
  ask.add_if(wan, "wan", "1");
  ask.query.emplace_back("segment", segment);
  ask.add_unless_empty("filter", filter);
  auto list = fetch(api, ask);
  if (!list)
    return list.failure();
  std::vector<cluster_member> out;
  for (const auto& v : items_of(*list))
    out.push_back(member_from(v));
  return out;
}

} // namespace

int members(call& c) {
  bool in_detail = false;
  bool wan = false;
  std::string segment = "_all";
  std::string status = ".*";
  std::string filter;
  c.flags.text("filter", filter,
               "Filter expression that members must match, such as 'Tags.role "
               "== consul'.");
  c.flags.boolean("detailed", in_detail, "Print the tags of each member.");
  c.flags.boolean("wan", wan,
                  "List the WAN gossip pool: the servers of all datacenters.");
  c.flags.text("segment", segment,
               "List only the members of this network segment.");
  c.flags.text(
      "status", status,
      "List only members whose status matches this regular expression.");
  if (auto code = c.parse())
    return *code;
  auto pattern = compile_pattern(status);
  if (!pattern)
    return c.refuse("Failed to compile status regexp", pattern);
  auto* api = c.connect();
  if (api == nullptr)
    return 1;
  auto found = fetch_members(*api, wan, segment, filter);
  if (!found)
    return c.refuse("Error retrieving members", found);
  if (found->empty())
    c.warn_of_hidden_results();
  std::erase_if(*found, [&](const cluster_member& m) {
    return !(*pattern)->matches(m.status);
  });
  std::sort(found->begin(), found->end(),
            [](const cluster_member& a, const cluster_member& b) {
              return std::pair(a.tag("segment"), a.name) <
                     std::pair(b.tag("segment"), b.name);
            });
  json::array records;
  for (const auto& member : *found)
    records.push_back({{"Name", member.name},
                       {"Address", member.address},
                       {"Status", member.status},
                       {"Tags", json::value_from(member.tags)}});
  c.report(records);
  if (found->empty())
    return 2; // nobody to show is no error, and yet not a success
  std::vector<row> rows;
  if (in_detail)
    rows.push_back({"Node", "Address", "Status", "Tags"});
  else
    rows.push_back({"Node", "Address", "Status", "Type", "Build", "Protocol",
                    "DC", "Segment"});
  for (const auto& m : *found)
    rows.push_back(in_detail ? detailed_row(m)
                             : plain_row(m, !c.self.consul_version.empty()));
  return c.say(columns(rows));
}

} // namespace praetor::http::cli
