#include "actors/serving/views/view_content.hpp"

#include "actors/serving/views/view_protocol.hpp"
#include "http/options.hpp"
#include "http/records/catalog/decode_instances.hpp"
#include "http/replies.hpp"
#include "protocol/base/byte_delta.hpp"
#include "protocol/base/duration.hpp"

#include <algorithm>

namespace praetor::actors {
namespace {

std::string_view body_text(const http::rendered* response) {
  return response && response->body ? *response->body : std::string_view();
}

// Returns null for a delta that does not fit.
http::rendered_ptr view_response(const remote_reply& reply,
                                 std::string_view base) {
  if (reply.failure.code == errc::not_found)
    return http::error_reply(500, "No path to datacenter");
  if (reply.failure.code != errc::ok)
    return http::error_reply(500, reply.failure.text);
  auto body = header_of(reply, view_protocol::delta_header).empty()
                  ? std::optional(reply.body)
                  : apply_delta(base, reply.body);
  if (!body)
    return nullptr;
  http::mark_remote(reply.status, reply.content_type, *body);
  auto response = std::make_shared<http::rendered>();
  response->status = reply.status;
  response->content_type = reply.content_type;
  for (auto& header : reply.headers)
    if (!header.name.starts_with("X-Praetor-View-") &&
        header.name != "X-Cache" && header.name != "Age")
      response->headers.push_back(header);
  if (!body->empty() || !reply.content_type.empty())
    response->body = std::make_shared<const std::string>(*std::move(body));
  return response;
}

} // namespace

void view_content::compress() const {
  std::call_once(compressed_, [this] { response_->compressed(); });
}

const std::shared_ptr<const dns::service_entries>&
view_content::entries() const {
  std::call_once(decoded_, [this] {
    if (response_->status != 200)
      return;
    if (auto decoded = http::read_dns_entries(body_text(response_.get())))
      entries_ = std::make_shared<dns::service_entries>(*std::move(decoded));
  });
  return entries_;
}

std::optional<view_snapshot> read_view_reply(const remote_reply& reply,
                                             const view_snapshot& previous,
                                             const response_budget& budget,
                                             instant now) {
  auto* old = previous.content ? previous.content->response().get() : nullptr;
  auto response = view_response(reply, body_text(old));
  if (!response)
    return std::nullopt;
  view_snapshot snapshot;
  bool is_unchanged = old && old->status == response->status &&
                      old->headers == response->headers &&
                      body_text(old) == body_text(response.get());
  snapshot.content = is_unchanged ? previous.content
                                  : std::make_shared<const view_content>(
                                        budget ? budget(response) : response);
  if (reply.is_read) {
    snapshot.source = reply.source;
    snapshot.index = reply.source.index;
  } else if (auto index =
                 http::parse_uint(header_of(reply, "X-Consul-Index"))) {
    snapshot.index = *index;
  }
  snapshot.version = header_of(reply, view_protocol::version_header);
  snapshot.stamp = header_of(reply, view_protocol::stamp_header);
  if (auto expiry =
          parse_duration(header_of(reply, view_protocol::expiry_header)))
    snapshot.valid_until =
        now + std::clamp<span>(*expiry, {}, std::chrono::years(1));
  return snapshot;
}

} // namespace praetor::actors
