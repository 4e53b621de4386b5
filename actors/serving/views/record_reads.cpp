#include "actors/serving/views/record_reads.hpp"

#include "actors/serving/cache/encode_read.hpp"
#include "actors/serving/cache/query_key.hpp"
#include "actors/serving/execution.hpp"
#include "actors/serving/views/view_protocol.hpp"
#include "http/options.hpp"
#include "http/pattern.hpp"
#include "http/records/render_records.hpp"
#include "storage/state/discovery/entries.hpp"
#include "storage/state/read_cost.hpp"
#include "storage/state/views/instance_sample.hpp"

namespace praetor::actors {
namespace {

// All agents of a zone share the list of a query with `?near=_zone`.
std::string zone_list_key(http::read_action action,
                          const model::locality& caller) {
  action.query.near = storage::record_key({caller.region, caller.zone});
  return query_key(action);
}

// Neither a huge service nor each mistyped name is worth a stored list.
std::optional<http::rendered_ptr>
read_sample(const http::read_action& action, const storage::state& state,
            const std::optional<reader_rights>& rights, bool is_quick) {
  const auto& name = action.query.name;
  const bool is_huge =
      state.catalog.has_more_instances(name, storage::whole_service_max);
  if (!is_huge && state.catalog.has_more_instances(name, 0))
    return std::nullopt;
  if (is_huge && is_quick)
    return nullptr;
  auto response = std::make_shared<http::rendered>();
  response->index = storage::index_of(state, action.query);
  response->content_type = "application/json";
  response->records = storage::sample_instances(
      state, name, rights ? rights->who->get() : nullptr, action.sample);
  if (is_huge)
    response->headers = {{std::string(view_protocol::sampled_header), "1"}};
  return response;
}

} // namespace

std::size_t record_bytes_limit(std::uint64_t usable_memory) {
  return std::clamp<std::uint64_t>(usable_memory / 8, 32U << 20, 256U << 20);
}

void prefer_records(http::read_action& read) {
  read.takes_records = read.form == http::read_form::plain && !read.raw &&
                       !read.cache_key.empty() &&
                       storage::is_listable(read.query);
  // The list of watchers shows the key up to this position.
  if (read.takes_records)
    read.cache_key.insert(read.cache_key.find('?') + 1, "records ");
}

void allow_sample(http::read_action& read, std::string_view number) {
  auto parsed = http::parse_uint(number);
  if (!parsed || *parsed > view_protocol::samples_max || !read.takes_records ||
      read.query.kind != model::query_kind::health_service)
    return;
  read.sample = static_cast<std::uint8_t>(*parsed);
  read.cache_key.insert(read.cache_key.find('?') + 1,
                        "sample " + std::to_string(*parsed) + ' ');
}

record_reader::record_reader(const clock& time, std::size_t bytes_max)
    : time_(time), lists_(bytes_max, http::compile_pattern) {}

std::optional<http::rendered_ptr>
record_reader::read(const http::read_action& action,
                    const storage::state& state,
                    const std::optional<reader_rights>& rights,
                    client_id client, bool is_quick) {
  using enum model::query_kind;
  if (action.sample != 0)
    if (auto sample = read_sample(action, state, rights, is_quick))
      return sample;
  const auto kind = action.query.kind;
  const bool by_zone = action.query.by_locality;
  auto caller = by_zone ? caller_of(state, action.query) : model::locality();
  auto key = by_zone ? zone_list_key(action, caller) : query_key(action);
  auto found = lists_.read(
      state,
      {.query = action.query,
       .key = std::move(key) + (action.shows_wan_addresses ? "wan" : ""),
       .form = {kind == catalog_service || kind == catalog_connect,
                action.pretty, action.shows_wan_addresses},
       .reader = rights ? rights->who->get() : nullptr,
       .client = client,
       .is_quick = is_quick,
       .caller = caller},
      time_.now());
  if (found.outcome == storage::list_outcome::unlistable)
    return std::nullopt;
  if (found.outcome == storage::list_outcome::takes_long)
    return nullptr;
  auto response = std::make_shared<http::rendered>();
  response->index = storage::index_of(state, action.query);
  if (kind == kv_list && found.list->size() == 0) {
    response->status = 404;
  } else {
    response->content_type = "application/json";
    response->records = std::move(found.list);
  }
  return with_result_headers(response, action, state, rights,
                             found.hides_records);
}

void respond_with_records(const open_request& call, response_cache& cache,
                          const std::string& view_key,
                          const http::rendered_ptr& head,
                          const http::read_source& source) {
  const auto& records = *head->records;
  auto version = records.identity.digest + records.identity.index;
  for (const auto& header : head->headers)
    version += std::hash<std::string>()(header.value);
  if (auto known = cache.find(view_key, version)) {
    call.answer(known, &source);
    return;
  }
  auto render = [head](const cancel_check&) {
    auto response = std::make_shared<http::rendered>(*head);
    response->body = std::make_shared<const std::string>(
        http::render_records(*std::exchange(response->records, nullptr)));
    return response;
  };
  cache.derive(
      call,
      {.key = view_key,
       .version = version,
       .is_quick = records.size() <= storage::quick_records_max &&
                   records.encoded_size <= storage::quick_bytes_max},
      {.run = render,
       .size = [bytes = records.weight] { return size_of_body_job(bytes / 4); },
       .key = "json " + to_key(records.identity) + std::to_string(version),
       .is_reusable = true,
       .client = call.account()},
      [call, source](const http::rendered_ptr& response) {
        call.answer(response, response->status == 200 ? &source : nullptr);
      });
}

} // namespace praetor::actors
