#include "http/records/operator/client_usage.hpp"

#include "http/json/members.hpp"
#include "http/json/read.hpp"
#include "http/records/operator/client_limits.hpp"
#include "http/replies.hpp"

#include <algorithm>

namespace praetor::http {
namespace {

struct usage_column {
  std::string_view sort;
  std::string_view field;
  std::uint64_t usage_counts::*count; // null for the memory

  template <class Row>
  auto& of(Row& row) const {
    return count != nullptr ? row.counts.*count : row.memory_bytes;
  }
};

constexpr auto usage_columns = std::to_array<usage_column>({
    {"requests", "Requests", &usage_counts::requests},
    {"dns", "DNSQueries", &usage_counts::dns_queries},
    {"cpu", "CPUNanoseconds", &usage_counts::cpu_ns},
    {"bytes", "Bytes", &usage_counts::bytes},
    {"watches", "Watches", &usage_counts::watches},
    {"rejections", "Rejections", &usage_counts::rejections},
    {"memory", "MemoryBytes", nullptr},
});

// In the order of `usage_kind`.
constexpr auto usage_kind_names =
    std::to_array<std::string_view>({"token", "address", "token-host"});

std::vector<usage_row> rank_usage(std::vector<usage_row> rows,
                                  std::string_view sort) {
  const auto* column =
      std::ranges::find(usage_columns, sort, &usage_column::sort);
  PRAETOR_ASSERT(column != usage_columns.end());
  rows = merge_usage(std::move(rows));
  std::ranges::stable_sort(rows, std::greater(), [&](const usage_row& row) {
    return std::pair(column->of(row), row.counts.cpu_ns);
  });
  return rows;
}

void write_usage_columns(json_writer& json, const usage_row& row) {
  for (const auto& column : usage_columns) {
    json.key_text(column.field);
    json.number(column.of(row));
  }
}

void write_usage_list(json_writer& json, std::vector<usage_row> rows,
                      const cluster_usage& usage, const clients_action& query) {
  rows = rank_usage(std::move(rows), query.sort);
  rows.resize(std::min(rows.size(), query.rows_max));
  json.begin_array();
  for (const auto& row : rows) {
    const auto& label = row.label;
    json.begin_object();
    if (!label.accessor.empty()) {
      json.field("AccessorID", label.accessor);
      json.field("Description", usage.describe(label.accessor));
    }
    if (label.kind == usage_kind::token) {
      json.field("User", label.user);
    } else {
      json.field("Host", label.address.empty() ? label.node : label.address);
      json.field("Node", label.node);
    }
    write_usage_columns(json, row);
    json.end_object();
  }
  json.end_array();
}

void write_usage_lists(json_writer& json, const cluster_usage& usage,
                       const clients_action& query) {
  std::vector<usage_row> clients;
  std::vector<usage_row> users;
  std::vector<usage_row> hosts;
  for (const auto& row : usage.rows) {
    if (row.label.kind != usage_kind::token_host)
      clients.push_back(row);
    if (row.label.kind != usage_kind::token)
      hosts.emplace_back(row).label.kind = usage_kind::address;
    else if (!row.label.user.empty())
      users.emplace_back(row).label.accessor.clear();
  }
  json.key("Clients");
  write_usage_list(json, std::move(clients), usage, query);
  json.key("Users");
  write_usage_list(json, std::move(users), usage, query);
  json.key("Hosts");
  write_usage_list(json, std::move(hosts), usage, query);
}

void write_stored_groups(json_writer& json,
                         const std::vector<model::stored_group>& groups) {
  json.begin_array();
  for (const auto& group : groups) {
    json.begin_object();
    json.field("Name", group.name);
    json.field("Count", group.count);
    json.field("Bytes", group.bytes);
    json.end_object();
  }
  json.end_array();
}

} // namespace

status check_usage_order(std::string_view sort) {
  std::string names;
  for (const auto& column : usage_columns) {
    if (column.sort == sort)
      return {};
    names.append(names.empty() ? "" : ", ").append(column.sort);
  }
  return bad_input("sort must be one of " + names);
}

std::string write_node_usage(std::vector<usage_row> rows, std::string_view sort,
                             std::size_t rows_max) {
  std::array<std::size_t, usage_kind_names.size()> written{};
  std::string body;
  json_writer json(body);
  json.begin_array();
  for (const auto& row : rank_usage(std::move(rows), sort)) {
    auto kind = static_cast<std::size_t>(row.label.kind);
    if (++written.at(kind) > rows_max)
      continue;
    json.begin_object();
    json.field("Kind", usage_kind_names.at(kind));
    json.field("AccessorID", row.label.accessor);
    json.field("User", row.label.user);
    json.field("Address", row.label.address);
    json.field("Node", row.label.node);
    write_usage_columns(json, row);
    json.end_object();
  }
  json.end_array();
  return body;
}

result<std::vector<usage_row>> read_node_usage(std::string_view body,
                                               std::size_t rows_max) {
  // Hours of CPU time or terabytes, and far from overflowing a sum.
  constexpr std::uint64_t value_max = std::uint64_t{1} << 44U;
  auto parsed = parse_json(body);
  if (!parsed)
    return parsed.failure();
  auto total_max = rows_max * usage_kind_names.size();
  if (!parsed->is_array() || parsed->get_array().size() > total_max)
    return bad_input("the usage must be an array of up to " +
                     std::to_string(total_max) + " rows");
  std::vector<usage_row> rows;
  for (const auto& item : parsed->get_array()) {
    auto text = [&](std::string_view field) {
      return text_of(item, field).substr(0, model::client_name_bytes_max);
    };
    const auto* kind = std::ranges::find(usage_kind_names, text("Kind"));
    if (kind == usage_kind_names.end())
      return bad_input("Kind must be token, address or token-host");
    auto& row = rows.emplace_back();
    row.label.kind = static_cast<usage_kind>(kind - usage_kind_names.begin());
    if (row.label.kind == usage_kind::token) {
      row.label.accessor = text("AccessorID");
      row.label.user = text("User");
    } else {
      row.label.address = remote_address(text("Address"));
      row.label.node = text("Node");
    }
    for (const auto& column : usage_columns)
      column.of(row) = std::min(number_of(item, column.field), value_max);
  }
  return rows;
}

rendered_ptr render_cluster_usage(const cluster_usage& usage,
                                  const clients_action& query) {
  std::string body;
  json_writer json(body, query.pretty);
  json.begin_object();
  json.field("Minutes", usage_minutes);
  write_usage_lists(json, usage, query);
  json.key("Limits");
  json.begin_array();
  for (const auto& limit : usage.limits)
    write(json, limit);
  json.end_array();
  json.key("Servers");
  json.begin_array();
  for (const auto& server : usage.servers) {
    json.begin_object();
    json.field("Node", server.node);
    json.field("Address", server.address);
    json.field("Error", server.failure);
    json.end_object();
  }
  json.end_array();
  json.field("FilteredByACLs", usage.is_filtered);
  json.end_object();
  return json_reply(std::move(body), query.pretty);
}

rendered_ptr render_stored_usage(const model::stored_usage& usage,
                                 bool pretty) {
  std::string body;
  json_writer json(body, pretty);
  json.begin_object();
  json.key("Prefixes");
  write_stored_groups(json, usage.prefixes);
  json.key("Services");
  write_stored_groups(json, usage.services);
  json.key("Owners");
  json.begin_array();
  for (const auto& owner : usage.owners) {
    json.begin_object();
    json.field("Kind", owner.kind);
    json.field("Description", owner.description);
    json.field("Bytes", owner.bytes);
    json.field("Removal", owner.removal);
    json.end_object();
  }
  json.end_array();
  json.field("FilteredByACLs", usage.is_filtered);
  json.end_object();
  return json_reply(std::move(body), pretty);
}

} // namespace praetor::http
