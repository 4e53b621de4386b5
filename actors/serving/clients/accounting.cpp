#include "actors/serving/clients/accounting.hpp"

#include "http/records/operator/client_limits.hpp"
#include "http/routes/router.hpp"

namespace praetor::actors {

// A token that has a row was verified when it got the row.
std::optional<client_id> verified_client(const serving_parts& with,
                                         const std::string& token) {
  if (with.access == nullptr || token.empty())
    return std::nullopt;
  auto client = client_of(token, {});
  if (const auto* label = with.usage->find(client))
    return label->kind == usage_kind::token ? std::optional(client)
                                            : std::nullopt;
  auto newest = with.readers->newest();
  auto [accessor, user] = with.access->identify(token, *newest);
  if (accessor.empty())
    return std::nullopt;
  with.usage->insert(client,
                     {usage_kind::token, std::move(accessor), std::move(user)});
  return client;
}

void request_usage::identify(const open_request& call,
                             const serving_parts& with,
                             const std::string& token) {
  if (with.usage == nullptr)
    return;
  if (host_ == client_id{})
    host_ = call.client();
  key_ = identify_client(with, token, host_, [&] {
    auto sender = call.requester();
    const auto& node =
        sender.node.empty() ? with.node_context->node_name : sender.node;
    return usage_label{.address = http::remote_address(sender.address),
                       .node = node.substr(0, model::client_name_bytes_max)};
  });
}

void request_usage::begin(const open_request& call, const serving_parts& with,
                          const std::string& token) {
  if (with.usage == nullptr)
    return;
  identify(call, with, token);
  stage_ = stage::identified;
  reports_health_ = false;
  with.usage->charge(key_);
}

void request_usage::count(const serving_parts& with,
                          const http::request& request,
                          const http::routed& routed, bool is_executed_here) {
  if (stage_ == stage::idle)
    return;
  stage_ = stage::forwarded;
  if (!is_executed_here)
    return;
  count(with, request.body.size());
  reports_health_ = request.policy().has(http::trait::health_status);
  const auto* read = std::get_if<http::read_action>(&routed.what);
  if (read != nullptr && read->options.index > 0)
    ++with.usage->charge(key_).watches;
}

void request_usage::count(const serving_parts& with, std::size_t bytes) {
  if (stage_ == stage::idle)
    return;
  stage_ = stage::counted;
  auto& counts = with.usage->charge(key_);
  ++counts.requests;
  counts.bytes += bytes;
}

void request_usage::end(const serving_parts& with, int status,
                        std::size_t bytes) {
  auto reached = std::exchange(stage_, stage::idle);
  if (reached == stage::idle)
    return;
  auto& counts = with.usage->charge(key_);
  if (reached == stage::forwarded)
    return;
  if (reached == stage::identified) // it was rejected before it was routed
    ++counts.requests;
  counts.bytes += bytes;
  if ((status == 429 || status == 503) && !reports_health_)
    ++counts.rejections;
}

} // namespace praetor::actors
