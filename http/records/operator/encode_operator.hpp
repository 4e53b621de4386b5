#pragma once

// What operators and web views are shown, in Consul's field names and order.

#include "http/json/write.hpp"
#include "protocol/model/health_summary.hpp"
#include "protocol/model/query.hpp"

namespace praetor::http {

void write(json_writer& json, const model::autopilot_config& config);
/// A node with its services and checks as lists.
void write(json_writer& json, const model::node_info& node);
/// One object for each service name, in the order of the names.
void write_summaries(json_writer& json, const model::entry_list& entries);
/// The object of one service, whose instances may be none; the addresses are
/// those that a gateway has for it.
void write_summary(json_writer& json, const std::string& name,
                   const model::entry_list& instances,
                   const std::vector<std::string>& addresses);
/// How many nodes, services and checks are well, and how many are not.
/// With `totals`, whatever `nodes` leaves out counts as passing.
void write_overview(json_writer& json, const model::node_info_list& nodes,
                    const model::catalog_totals* totals = nullptr);
void write_usage(json_writer& json, const std::string& datacenter,
                 const model::usage_counts& found, modify_index index);
/// The members of a usage response that follow "Usage".
void write_usage_meta(json_writer& json, modify_index index);

} // namespace praetor::http
