#include "protocol/model/list_page.hpp"

#include <algorithm>
#include <array>
#include <limits>
#include <set>
#include <tuple>
#include <unordered_map>

namespace praetor::model {
namespace {

using page_words = std::vector<std::string_view>;

page_words health_choices(query_kind kind) {
  if (kind == query_kind::node_dump)
    return {"critical", "warning", "maintenance", "passing"};
  return {"critical", "warning", "maintenance", "passing",
          "down",     "failed",  "drained",     "degraded"};
}

page_words sort_choices(query_kind kind) {
  if (kind == query_kind::node_dump)
    return {"health", "name", "instances", "address", "round-trip"};
  return {"health", "name"};
}

std::string_view sort_column(const read_query& query) {
  const std::string_view order = query.page->sort;
  return order.substr(order.starts_with('-') ? 1 : 0);
}

status check_page_choice(const std::string& parameter, std::string_view value,
                         const page_words& choices) {
  if (value.empty() || std::ranges::count(choices, value) > 0)
    return {};
  auto text = "?" + parameter + " must be one of";
  for (auto choice : choices)
    text.append(choice == choices.front() ? ": " : ", ").append(choice);
  return bad_input(text);
}

// The values of the health option that select the row.
page_words health_labels(const service_summary& row) {
  page_words labels;
  if (row.healthy() == 0)
    labels = {"down", row.critical > 0 ? "failed" : "drained"};
  else if (row.critical > 0)
    labels.emplace_back("degraded");
  if (row.passing == row.total())
    labels.emplace_back("passing");
  if (row.warning > 0)
    labels.emplace_back("warning");
  if (row.critical > 0)
    labels.emplace_back("critical");
  if (row.maintenance > 0)
    labels.emplace_back("maintenance");
  return labels;
}

page_words health_labels(const node_summary& row) {
  return {name_of(row.level)};
}

// What a search looks at, with a space after each word.
struct searched_text {
  void add(std::string_view word) { all.append(word).push_back(' '); }
  void add_meta(const auto& meta) {
    if (meta)
      for (const auto& [key, value] : *meta)
        all.append(key).append("=").append(value).push_back(' ');
  }
  void add(const node& host) {
    add(host.name);
    add(host.address);
    add_meta(host.meta);
  }
  void add(const service& instance, const node& host) {
    const auto& address =
        instance.address.empty() ? host.address : instance.address;
    add(instance.id);
    add(address + ':' + std::to_string(instance.port));
    add_meta(instance.meta);
  }

  void add(const service_summary& row) {
    add(row.name);
    for (const auto* words : {&row.sidecars, &row.tags})
      for (const auto& word : *words)
        add(word);
    for (const std::string_view type : row.check_types)
      add(type.empty() ? "untyped" : type);
    for (const auto& subject : row.instances) {
      add(*subject.node);
      add(*subject.instance, *subject.node);
    }
  }
  void add(const node_summary& row) {
    add(*row.node);
    for (const auto* instance : row.instances) {
      add(instance->name);
      add(*instance, *row.node);
    }
  }

  std::string all;
};

std::set<std::string> search_words(std::string_view text) {
  std::set<std::string> words;
  while (!text.empty()) {
    auto word = text.substr(0, text.find(' '));
    if (!word.empty())
      words.insert(fold(word));
    text.remove_prefix(std::min(word.size() + 1, text.size()));
  }
  return words;
}

template <class Row>
bool has_search_words(const Row& row, const std::set<std::string>& words) {
  if (words.empty())
    return true;
  searched_text text;
  text.add(row);
  for (auto label : health_labels(row))
    text.add(label);
  const auto all = fold(text.all);
  return std::ranges::all_of(
      words, [&](auto& word) { return all.find(word) != std::string::npos; });
}

// From 0 for the least healthy row to 6 for one without instances.
double instance_rank(const health_summary& row) {
  const std::array symptoms = {row.healthy() == 0 && row.critical > 0,
                               row.healthy() == 0 && row.maintenance > 0,
                               row.critical > 0,
                               row.warning > 0,
                               row.maintenance > 0,
                               row.passing > 0};
  return static_cast<double>(std::ranges::find(symptoms, true) -
                             symptoms.begin());
}

using page_sort_key = std::tuple<double, double, std::string_view>;

page_sort_key column_value(const service_summary& row,
                           std::string_view column) {
  return {column == "name" ? 0 : instance_rank(row), 0, ""};
}

page_sort_key column_value(const node_summary& row, std::string_view column) {
  if (column == "name")
    return {};
  if (column == "address")
    return {0, 0, row.node->address};
  if (column == "instances")
    return {-static_cast<double>(row.total()), 0, ""};
  if (column == "round-trip")
    return {row.round_trip.value_or(std::numeric_limits<double>::max()), 0, ""};
  constexpr std::array order = {health_level::critical, health_level::warning,
                                health_level::maintenance};
  return {
      static_cast<double>(std::ranges::find(order, row.level) - order.begin()),
      instance_rank(row), ""};
}

std::vector<std::string> common_tags(const std::vector<service_summary>& rows) {
  std::unordered_map<std::string_view, std::ptrdiff_t> uses;
  for (const auto& row : rows)
    for (const auto& tag : row.tags)
      ++uses[tag];
  std::set<std::pair<std::ptrdiff_t, std::string_view>> ranked;
  for (const auto& [tag, count] : uses) {
    ranked.emplace(-count, tag);
    if (ranked.size() > page_tags_max)
      ranked.erase(std::prev(ranked.end()));
  }
  std::vector<std::string> tags;
  tags.reserve(ranked.size());
  for (const auto& [rank, tag] : ranked)
    tags.emplace_back(tag);
  return tags;
}

template <class Row, class Predicate>
list_page<Row> page_of_rows(std::vector<Row> rows, const read_query& query,
                            Predicate is_wanted) {
  list_page<Row> page;
  page.total = rows.size();
  for (auto choice : health_choices(query.kind))
    page.counts[choice] = 0;
  const std::string_view health = query.page->health;
  auto words = search_words(query.page->search);
  auto column = sort_column(query);
  // The name and the position break ties, so that pages do not overlap.
  std::vector<std::tuple<page_sort_key, std::string, Row*>> found;
  for (auto& row : rows) {
    auto labels = health_labels(row);
    for (auto label : labels)
      ++page.counts[label];
    if ((health.empty() || std::ranges::count(labels, health) > 0) &&
        is_wanted(row) && has_search_words(row, words))
      found.emplace_back(column_value(row, column), fold(row.name), &row);
  }
  page.matches = found.size();
  auto limit = query.page->limit;
  if (limit == 0 || found.empty())
    return page;
  std::sort(found.begin(), found.end());
  if (query.page->sort.starts_with('-'))
    std::ranges::reverse(found);
  page.offset = query.page->offset;
  if (page.offset >= found.size())
    page.offset = (found.size() - 1) / limit * limit;
  for (auto i = page.offset; i < found.size() && page.rows.size() < limit; ++i)
    page.rows.push_back(std::move(*std::get<Row*>(found[i])));
  return page;
}

} // namespace

status check_page_options(const read_query& query) {
  if (query.page->search.size() > page_search_bytes_max)
    return bad_input("?search must not exceed " +
                     std::to_string(page_search_bytes_max) + " bytes");
  if (auto ok = check_page_choice("sort", sort_column(query),
                                  sort_choices(query.kind));
      !ok)
    return ok;
  return check_page_choice("health", query.page->health,
                           health_choices(query.kind));
}

list_page<service_summary> select_page(std::vector<service_summary> rows,
                                       const read_query& query) {
  auto tags = common_tags(rows);
  const std::set<std::string> wanted(query.tags.begin(), query.tags.end());
  auto page = page_of_rows(std::move(rows), query, [&](auto& row) {
    return std::ranges::includes(row.tags, wanted);
  });
  page.tags = std::move(tags);
  return page;
}

list_page<node_summary> select_page(std::vector<node_summary> rows,
                                    const read_query& query) {
  return page_of_rows(std::move(rows), query, [](auto&) { return true; });
}

} // namespace praetor::model
