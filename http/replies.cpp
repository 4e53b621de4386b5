#include "http/replies.hpp"

#include "http/gzip.hpp"
#include "protocol/base/errors.hpp"

namespace praetor::http {
namespace {

constexpr const char* error_type = "text/plain; charset=utf-8";

std::shared_ptr<rendered> make(int status, std::string type, std::string body) {
  auto answer = std::make_shared<rendered>();
  answer->status = status;
  answer->content_type = std::move(type);
  answer->body = std::make_shared<const std::string>(std::move(body));
  return answer;
}

} // namespace

const std::shared_ptr<const std::string>& rendered::compressed() const {
  if (!compressed_ && body)
    compressed_ = std::make_shared<const std::string>(gzip(*body));
  return compressed_;
}

rendered_ptr error_reply(int status, std::string text) {
  return make(status, error_type, std::move(text));
}

rendered_ptr empty_reply(int status) {
  auto answer = std::make_shared<rendered>();
  answer->status = status;
  return answer;
}

rendered_ptr json_reply(std::string body, bool pretty, int status) {
  if (pretty)
    body += '\n';
  return make(status, "application/json", std::move(body));
}

rendered_ptr text_reply(std::string body, int status) {
  return make(status, "text/plain", std::move(body));
}

void mark_remote(int status, std::string_view content_type, std::string& body) {
  bool is_report = body.starts_with('{'); // of servers that are not healthy
  // A denial reads the same at every agent, so clients can test its prefix.
  bool is_denial = is_permission_denied(body);
  if (status >= 400 && content_type == error_type && !body.empty() &&
      !is_report && !is_denial)
    body.insert(0, remote_error_prefix);
}

rendered_ptr remote_error(const rendered_ptr& answer) {
  if (answer->status < 400 || !answer->body)
    return answer;
  auto body = *answer->body;
  mark_remote(answer->status, answer->content_type, body);
  auto out = make(answer->status, answer->content_type, std::move(body));
  out->headers = answer->headers;
  out->index = answer->index;
  return out;
}

int status_of(errc code) {
  switch (code) {
  case errc::denied:
    return 403;
  case errc::too_large:
    return 413;
  case errc::unsupported:
    return 501;
  case errc::unavailable:
    return 503;
  default:
    // Consul shows nearly every failure behind a route as 500, and clients
    // tell them apart by their texts.
    return 500;
  }
}

rendered_ptr with_index(const rendered_ptr& answer, modify_index index) {
  auto out = std::make_shared<rendered>(*answer);
  out->index = index;
  return out;
}

rendered_ptr without_source(const rendered_ptr& failure) {
  auto copy = std::make_shared<rendered>(*failure);
  copy->headers.insert(copy->headers.end(),
                       {{"X-Consul-Index", "1"},
                        {"X-Consul-Knownleader", "false"},
                        {"X-Consul-Lastcontact", "0"},
                        {"X-Consul-Query-Backend", "blocking-query"}});
  return copy;
}

} // namespace praetor::http
