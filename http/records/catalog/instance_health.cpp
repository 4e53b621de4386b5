#include "http/records/catalog/instance_health.hpp"

namespace praetor::http {
namespace {

void write_summary_list(json_writer& json, std::string_view name,
                        const std::vector<std::string>& texts) {
  json.key_text(name);
  json.begin_array();
  for (const auto& text : texts)
    json.string(text);
  json.end_array();
}

void write_instance_counts(json_writer& json,
                           const model::health_summary& row) {
  json.field("Passing", row.passing);
  json.field("Warning", row.warning);
  json.field("Critical", row.critical);
  json.field("Maintenance", row.maintenance);
}

void write_summary_fields(json_writer& json,
                          const model::service_summary& row) {
  json.field("Name", row.name);
  json.field("Kind", row.kind);
  write_summary_list(json, "Tags", row.tags);
  write_summary_list(json, "CheckTypes", row.check_types);
  write_summary_list(json, "Sidecars", row.sidecars);
  write_instance_counts(json, row);
}

void write_summary_fields(json_writer& json, const model::node_summary& row) {
  json.field("Name", row.name);
  json.field("Address", row.node->address);
  json.field("Status", name_of(row.level));
  if (!row.side.empty())
    json.field("Side", row.side);
  if (row.round_trip) {
    json.key("RoundTrip");
    json.number(*row.round_trip);
  }
  write_instance_counts(json, row);
}

// One node check can be the cause in every row, so its texts are truncated.
void write_failure_cause(json_writer& json, const model::check& check) {
  auto head = [](std::string_view text) {
    constexpr std::size_t cause_text_bytes_max = 1024;
    return text.substr(0, cause_text_bytes_max);
  };
  json.key("Cause");
  json.begin_object();
  json.field("Node", head(check.node));
  json.field("CheckID", head(check.id));
  json.field("Name", head(check.name));
  json.field("Status", head(check.status));
  json.field("Notes", head(check.notes));
  json.field("Output", head(check.output));
  json.field("ServiceID", head(check.service_id));
  json.end_object();
}

template <class Row>
void write_list_page(json_writer& json, const model::list_page<Row>& page) {
  json.begin_object();
  json.field("Total", page.total);
  json.field("Matches", page.matches);
  json.field("Offset", page.offset);
  json.key("Counts");
  json.begin_object();
  for (const auto& [health, count] : page.counts) {
    json.key_text(health);
    json.number(count);
  }
  json.end_object();
  write_summary_list(json, "Tags", page.tags);
  json.key("Items");
  json.begin_array();
  for (const auto& row : page.rows) {
    json.begin_object();
    write_summary_fields(json, row);
    if (row.cause)
      write_failure_cause(json, *row.cause);
    json.end_object();
  }
  json.end_array();
  json.end_object();
}

} // namespace

void write_instance_health(
    json_writer& json, const std::vector<model::service_summary>& services) {
  json.begin_array();
  for (const auto& row : services) {
    json.begin_object();
    write_summary_fields(json, row);
    json.end_object();
  }
  json.end_array();
}

void write_page(json_writer& json,
                const model::list_page<model::service_summary>& page) {
  write_list_page(json, page);
}

void write_page(json_writer& json,
                const model::list_page<model::node_summary>& page) {
  write_list_page(json, page);
}

} // namespace praetor::http
