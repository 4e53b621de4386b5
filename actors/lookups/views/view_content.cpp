#include "actors/lookups/views/view_content.hpp"

#include "actors/acl/access.hpp"
#include "actors/serving/cache/unsent_answers.hpp"
#include "actors/serving/views/view_protocol.hpp"
#include "actors/transport/envelope_codec.hpp"
#include "http/json/base64.hpp"
#include "http/options.hpp"
#include "http/replies.hpp"
#include "protocol/base/byte_delta.hpp"
#include "protocol/base/duration.hpp"

#include <algorithm>

namespace praetor::actors {
namespace {

std::string_view body_text(const http::rendered* response) {
  return response && response->body ? *response->body : std::string_view();
}

bool is_content_header(const http::header& header) {
  const std::string_view name = header.name;
  return !name.starts_with("X-Praetor-View-") && name != "X-Cache" &&
         name != "Age" && name != lifetime_header;
}

// Most replies repeat the last one, which needs no allocation.
bool repeats(const remote_reply& reply, const http::rendered& previous) {
  return reply.status == previous.status && !previous.records &&
         reply.content_type == previous.content_type &&
         reply.headers == previous.headers &&
         (reply.facts.is_unchanged || reply.body == body_text(&previous));
}

std::shared_ptr<http::rendered> response_head(const remote_reply& reply) {
  auto response = std::make_shared<http::rendered>();
  response->status = reply.status;
  response->content_type = reply.content_type;
  for (auto& header : reply.headers)
    if (is_content_header(header))
      response->headers.push_back(header);
  return response;
}

// Records that do not fit into the pool still wait to be rendered, so those
// that a large patch has added count as a response. A third of their weight
// leaves room for other responses while the pool is full.
http::rendered_ptr with_record_charge(const http::rendered_ptr& response,
                                      const model::record_set* base) {
  std::size_t bytes = 0;
  if (response->records.use_count() == 1)
    response->records->each_change_since(base, [&](auto&, const auto& added) {
      bytes += added.use_count() == 1 ? added->weight / 3 : 0;
    });
  if (!client_memory().admits(memory_use::response, {}, bytes))
    return http::error_reply(503, client_memory_text);
  auto owner = std::make_shared<std::pair<http::rendered_ptr, memory_charge>>(
      response, memory_charge(client_memory(), memory_use::response));
  owner->second.update({{}, bytes});
  return {owner, response.get()};
}

// Returns null for a patch that does not fit.
http::rendered_ptr patched_response(const remote_reply& reply,
                                    const view_snapshot& previous,
                                    const storage::record_pool& pool) {
  auto records = pool.apply(previous.records(), reply.body);
  if (!records && records.failure().code == errc::conflict &&
      previous.misfits < 2)
    return nullptr;
  if (!records)
    return http::error_reply(500, records.failure().text);
  auto response = response_head(reply);
  response->content_type = "application/json";
  response->records = *std::move(records);
  if (reply.body.size() < large_answer_bytes)
    return response;
  return with_record_charge(response, previous.records().get());
}

// Returns null for a delta that does not fit.
http::rendered_ptr view_response(const remote_reply& reply,
                                 std::string_view base) {
  if (reply.failure.code == errc::not_found)
    return http::error_reply(500, "No path to datacenter");
  if (reply.failure.code != errc::ok)
    return http::error_reply(500, reply.failure.text);
  auto body = header_of(reply, view_protocol::delta_header).empty()
                  ? std::optional<std::string>(
                        reply.facts.is_unchanged ? base : reply.body)
                  : apply_delta(base, reply.body);
  if (!body)
    return nullptr;
  http::mark_remote(reply.status, reply.content_type, *body);
  auto response = response_head(reply);
  if (!body->empty() || !reply.content_type.empty())
    response->body = std::make_shared<const std::string>(*std::move(body));
  return response;
}

} // namespace

view_content::view_content(http::rendered_ptr response,
                           const view_content* previous)
    : response_(std::move(response)),
      tag_(response_->records ? response_->records->identity.digest +
                                    response_->records->identity.query
                              : body_tag(body_text(response_.get()))) {
  if (!response_->records)
    return;
  instances_ = previous && previous->instances_
                   ? previous->instances_
                   : std::make_shared<instance_array>();
  instances_->count_version();
}

bool view_content::equals(const view_content& other) const {
  const auto& left = *response_;
  const auto& right = *other.response_;
  return this == &other ||
         (tag_ == other.tag_ && left.status == right.status &&
          left.records == right.records && left.headers == right.headers &&
          left.content_type == right.content_type &&
          body_text(&left) == body_text(&right));
}

void view_content::compress() const {
  std::call_once(compressed_, [this] { response_->compressed(); });
}

bool is_sample(const view_content& service) {
  return std::ranges::count(service.response()->headers,
                            view_protocol::sampled_header,
                            &http::header::name) > 0;
}

// After one misfit the agent lists its records, and after two it starts over.
void add_base_headers(const view_snapshot& held, remote_request& fetch) {
  std::erase_if(fetch.headers, [](const http::header& header) {
    const std::string_view name = header.name;
    return name == view_protocol::version_header ||
           name == view_protocol::records_header ||
           name == view_protocol::inventory_header;
  });
  const bool has_body = held.content && !held.version.empty();
  fetch.headers.push_back(
      {view_protocol::version_header, has_body ? held.version : "0"});
  auto records = held.misfits < 2 ? held.records() : nullptr;
  auto position = records ? records->identity : model::list_identity();
  fetch.headers.push_back(
      {view_protocol::records_header,
       std::to_string(position.index) + '/' + std::to_string(position.digest)});
  if (records && held.misfits == 1)
    fetch.headers.push_back(
        {view_protocol::inventory_header,
         http::encode_base64(storage::make_inventory(*records))});
}

std::optional<view_snapshot> read_view_reply(const remote_reply& reply,
                                             const view_snapshot& previous,
                                             const response_budget& budget,
                                             const storage::record_pool& pool,
                                             instant now) {
  auto* old = previous.content ? previous.content->response().get() : nullptr;
  view_snapshot snapshot{.content = previous.content};
  if (!old || !repeats(reply, *old)) {
    auto response = reply.content_type == view_protocol::patch_type
                        ? patched_response(reply, previous, pool)
                        : view_response(reply, body_text(old));
    if (!response)
      return std::nullopt;
    if (!old || old->status != response->status ||
        old->headers != response->headers ||
        old->records != response->records ||
        body_text(old) != body_text(response.get()))
      snapshot.content = std::make_shared<const view_content>(
          budget ? budget(response) : response, previous.content.get());
  }
  if (reply.is_read) {
    snapshot.source = reply.source;
    snapshot.index = reply.source.index;
  } else if (auto index =
                 http::parse_uint(header_of(reply, "X-Consul-Index"))) {
    snapshot.index = *index;
  }
  if (reply.headers.empty())
    return snapshot;
  snapshot.version = header_of(reply, view_protocol::version_header);
  snapshot.stamp = header_of(reply, view_protocol::stamp_header);
  snapshot.scope = header_of(reply, view_protocol::scope_header);
  if (auto expiry =
          parse_duration(header_of(reply, view_protocol::expiry_header)))
    snapshot.rights.valid_until =
        now + std::clamp<span>(*expiry, {}, std::chrono::years(1));
  snapshot.rights.has_known_expiry = !snapshot.stamp.empty();
  snapshot.rights.is_open =
      view_protocol::rights_in(snapshot.stamp) == view_protocol::no_acls;
  return snapshot;
}

} // namespace praetor::actors
