// snapshot inspect and snapshot decode, which read a snapshot without an agent.

#include "http/cli/commands.hpp"
#include "http/cli/snapshot/snapshot_file.hpp"
#include "http/cli/text.hpp"

#include <boost/json.hpp>

#include <algorithm>
#include <ostream>
#include <sstream>

namespace praetor::http::cli {
namespace json = boost::json;
namespace {

constexpr std::size_t inspect_column_gap = 6; // as Consul

/// Formats a size as Consul does: "285B", "2KB" or "12.3KB".
std::string short_byte_size(std::uint64_t bytes) {
  constexpr const char* units[] = {"B", "KB", "MB", "GB"};
  std::size_t unit = 0;
  std::uint64_t scale = 1;
  for (; unit + 1 < std::size(units) && bytes >= scale * 1024; ++unit)
    scale *= 1024;
  auto tenths = (bytes * 10 + scale / 2) / scale;
  return std::to_string(tenths / 10) +
         (tenths % 10 == 0 ? "" : "." + std::to_string(tenths % 10)) +
         units[unit];
}

/// The number and size of records, grouped by type or by key prefix.
class size_breakdown {
public:
  void add(std::string_view name, std::size_t size) {
    auto& group = groups_[std::string(name)];
    group.size += size;
    ++group.count;
    total_ += size;
  }

  std::uint64_t total() const { return total_; }

  json::value to_json() const {
    json::array groups;
    for (const auto& [name, group] : largest_first())
      groups.push_back(
          {{"Name", name}, {"Sum", group.size}, {"Count", group.count}});
    return groups.empty() ? json::value() : json::value(groups);
  }

  std::string to_table(const std::string& heading) const {
    if (groups_.empty())
      return {};
    const row rule = {" ----", "----", "----"};
    std::vector<row> rows = {{" " + heading, "Count", "Size"}, rule};
    for (const auto& [name, group] : largest_first())
      rows.push_back({" " + name, std::to_string(group.count),
                      short_byte_size(group.size)});
    rows.push_back(rule);
    rows.push_back({" Total", "", short_byte_size(total_)});
    return "\n" + tabbed(rows, inspect_column_gap);
  }

private:
  struct totals {
    std::uint64_t size = 0;
    std::uint64_t count = 0;
  };
  using group_list = std::vector<std::pair<std::string, totals>>;

  group_list largest_first() const {
    group_list groups(groups_.begin(), groups_.end());
    std::sort(groups.begin(), groups.end(), [](const auto& a, const auto& b) {
      return std::tie(b.second.size, a.first) <
             std::tie(a.second.size, b.first);
    });
    return groups;
  }

  std::map<std::string, totals> groups_;
  std::uint64_t total_ = 0;
};

std::string_view leading_segments(std::string_view key, std::uint64_t depth) {
  for (std::size_t i = 0; i < key.size(); ++i)
    if (key[i] == '/' && --depth == 0)
      return key.substr(0, i);
  return key;
}

// Reads the command's file once, because it may be a pipe.
result<archive_facts> extract_snapshot(
    call& c, const std::string& key_file, std::ostream& progress,
    const std::function<status(const snapshot_source&)>& extract,
    const std::function<void(const archive_facts&)>& on_verified = {}) {
  auto file = snapshot_input::open(c.arguments()[0], key_file);
  if (!file)
    return named("Error opening snapshot file", file.failure());
  result<archive_facts> facts = archive_facts();
  auto extracted = extract([&](const state_visitor& visit) -> status {
    facts = read_snapshot(*file, progress, visit);
    if (facts && on_verified)
      on_verified(*facts);
    return facts ? status() : facts.failure();
  });
  if (!facts)
    return named("Error verifying snapshot", facts.failure());
  if (!extracted)
    return named("Error extracting snapshot data", extracted.failure());
  return facts;
}

json::object snapshot_metadata(const archive_facts& facts) {
  return {{"ID", facts.id},
          {"Size", facts.size},
          {"Index", facts.index},
          {"Term", facts.term},
          {"Version", facts.version}};
}

} // namespace

int snapshot_inspect(call& c) {
  constexpr std::uint64_t default_depth = 2;
  bool kv_details = false;
  std::uint64_t kv_depth = default_depth;
  std::string kv_filter;
  c.flags.boolean("kvdetails", kv_details,
                  "Also print the size of the KV data by key prefix.");
  c.flags.number("kvdepth", kv_depth,
                 "Number of path segments in the key prefixes. Defaults to 2. "
                 "Another value implies -kvdetails.");
  c.flags.text("kvfilter", kv_filter,
               "Break down only keys with this prefix. Implies -kvdetails.");
  std::string key_file;
  declare_key_file_flag(c, key_file);
  if (auto code = parse_file_name(c))
    return *code;
  if (kv_depth == 0)
    return c.misuse("-kvdepth must be at least 1");
  kv_details = kv_details || kv_depth != default_depth || !kv_filter.empty();
  size_breakdown types;
  size_breakdown keys;
  auto count = [&](std::string_view type, std::size_t size,
                   std::string_view key) {
    types.add(type, size);
    if (kv_details && !key.empty() && key.starts_with(kv_filter))
      keys.add(leading_segments(key, kv_depth), size);
  };
  auto facts = extract_snapshot(c, key_file, c.to.err,
                                [&](const snapshot_source& source) {
                                  return c.node.measure_snapshot(source, count);
                                });
  if (!facts)
    return c.refuse(facts.failure().text);
  auto metadata = snapshot_metadata(*facts);
  if (c.wants_json())
    return c.say(indented({{"Meta", metadata},
                           {"Stats", types.to_json()},
                           {"StatsKV", keys.to_json()},
                           {"TotalSize", types.total()},
                           {"TotalSizeKV", keys.total()}},
                          "   "));
  std::vector<row> rows;
  for (const auto& [name, value] : metadata)
    rows.push_back(
        {std::string(name), name == "ID" ? facts->id : compact(value)});
  c.to.out << tabbed(rows, inspect_column_gap) << types.to_table("Type")
           << keys.to_table("Key Name");
  return 0;
}

int snapshot_decode(call& c) {
  std::string key_file;
  declare_key_file_flag(c, key_file);
  if (auto code = parse_file_name(c))
    return *code;
  bool has_header = false;
  auto print_header = [&](const archive_facts& facts) {
    if (!std::exchange(has_header, true))
      c.say(compact(
          {{"Data", snapshot_metadata(facts)}, {"Type", "SnapshotHeader"}}));
  };
  // Consul's records are printed while the file is being read.
  auto decode = [&](const snapshot_source& source) {
    auto with_header = [&](const state_visitor& visit) {
      return source([&](const state_chunk& chunk) {
        if (!chunk.is_native && chunk.facts != nullptr)
          print_header(*chunk.facts);
        return visit(chunk);
      });
    };
    return c.node.decode_snapshot(with_header, c.to);
  };
  std::ostringstream no_progress; // it would mix with the records
  auto facts = extract_snapshot(c, key_file, no_progress, decode, print_header);
  return facts ? 0 : c.refuse(facts.failure().text);
}

} // namespace praetor::http::cli
