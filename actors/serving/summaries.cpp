#include "actors/serving/summaries.hpp"

#include "http/pattern.hpp"
#include "http/records/catalog/failure_report.hpp"
#include "http/records/catalog/instance_health.hpp"
#include "http/records/catalog/wan_addresses.hpp"
#include "http/records/operator/encode_operator.hpp"
#include "http/records/render.hpp"
#include "http/replies.hpp"
#include "protocol/model/filter/filter.hpp"
#include "protocol/model/list_page.hpp"
#include "storage/state/catalog/catalog_summary.hpp"
#include "storage/state/enrollment/scale_in.hpp"
#include "storage/state/history/failure_onset.hpp"
#include "storage/state/kv/key_search.hpp"
#include "storage/state/peering/table.hpp"
#include "storage/state/virtual_ips/reads.hpp"

namespace praetor::actors {
namespace {

// The write functions return whether ACLs hid a row or a part of one.
struct summary_writer {
  http::json_writer& json;
  const http::read_action& read;
  const storage::state& state;
  const storage::catalog_table& catalog;
  const model::authorizer* who;
  const model::filter& filter;

  bool write_services() const {
    storage::catalog_summary::instance_filter is_wanted;
    if (!filter.steps.empty())
      is_wanted = [this](const storage::catalog_table::service_ptr& instance) {
        model::answer_records entry =
            model::entry_list{catalog.entry_of(instance)};
        storage::add_virtual_addresses(entry, storage::mesh_of(state));
        return matches(filter, std::get<model::entry_list>(entry).front());
      };
    const storage::catalog_summary summary(catalog, who, is_wanted);
    if (!read.query.page.is_set())
      write_instance_health(json, summary.services());
    else
      write_page(json,
                 select_page(summary.services(!read.query.page->search.empty()),
                             read.query));
    return summary.acls_hide_instances();
  }

  bool write_nodes() const {
    const storage::catalog_summary summary(catalog, who);
    auto rows =
        summary.nodes(read.query.near, !read.query.page->search.empty());
    const bool hides_nodes = rows.size() < catalog.records().nodes.size();
    std::erase_if(rows, [&](auto& row) { return !matches(filter, *row.node); });
    if (read.shows_wan_addresses)
      for (auto& row : rows)
        row.node =
            http::with_wan_addresses(model::service_entry{row.node, {}, {}})
                .node;
    write_page(json, select_page(std::move(rows), read.query));
    return hides_nodes || summary.acls_hide_instances();
  }

  bool write_failures() const {
    const storage::catalog_summary summary(catalog, who);
    const auto subjects = without_scaled_in_hosts(state, summary.subjects());
    write_failure_report(
        json, health::group_failures(subjects),
        [this](const model::health_subject& failing) {
          return storage::find_onset(state, failing, who);
        },
        summary.services(), summary.acls_hide_instances());
    return summary.acls_hide_instances();
  }

  bool write() const {
    if (read.query.kind == model::query_kind::failures)
      return write_failures();
    if (read.form == http::read_form::instance_health)
      return read.query.kind == model::query_kind::node_dump ? write_nodes()
                                                             : write_services();
    auto totals = storage::totals_of(catalog);
    write_overview(json, storage::nodes_with_failures(catalog), &totals);
    return false;
  }
};

summary_response render_key_search(const http::read_action& read,
                                   const storage::state& state,
                                   const model::authorizer* who) {
  const auto& query = read.query;
  auto found = storage::search_keys(state, query.name, query.page->search,
                                    query.page->limit, who);
  const model::read_answer answer{storage::index_of(state, query),
                                  std::move(found.keys)};
  return {http::render(read, answer), found.has_hidden};
}

} // namespace

bool is_summary(const http::read_action& read, const model::authorizer* who) {
  if (read.query.kind == model::query_kind::kv_keys)
    return !read.query.page->search.empty();
  if (read.form == http::read_form::overview)
    return read.query.filter.empty() && storage::reads_whole_catalog(who);
  return read.form == http::read_form::instance_health ||
         read.query.kind == model::query_kind::failures;
}

summary_response render_summary(const http::read_action& read,
                                const storage::state& state,
                                const model::authorizer* who) {
  PRAETOR_ASSERT(is_summary(read, who));
  const auto& query = read.query;
  if (query.kind == model::query_kind::kv_keys)
    return render_key_search(read, state, who);
  auto filter = model::parse_filter(query.filter,
                                    query.kind == model::query_kind::node_dump
                                        ? model::record_kind::node
                                        : model::record_kind::service_entry,
                                    http::compile_pattern);
  if (!filter)
    return {http::error_reply(500, filter.failure().text)};
  std::string body;
  http::json_writer json(body, read.pretty);
  const auto& catalog = storage::catalog_of(state, query.peer);
  const bool is_filtered =
      summary_writer{json, read, state, catalog, who, *filter}.write();
  return {http::with_index(http::json_reply(std::move(body), read.pretty),
                           storage::index_of(state, query)),
          is_filtered};
}

} // namespace praetor::actors
