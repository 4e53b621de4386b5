#include "actors/serving/views/other_tokens.hpp"

#include "actors/serving/views/view_protocol.hpp"
#include "http/options.hpp"
#include "protocol/base/duration.hpp"

namespace praetor::actors {
namespace {

std::string_view take_token_field(std::string_view& text) {
  const auto field = text.substr(0, text.find(' '));
  text.remove_prefix(std::min(field.size() + 1, text.size()));
  return field;
}

// An unreadable field counts as an expired or revoked token.
token_report read_token_report(std::string_view text) {
  token_report report{std::string(take_token_field(text))};
  if (const auto expiry = take_token_field(text); !expiry.empty()) {
    auto lifetime = parse_duration(expiry);
    report.lifetime = lifetime ? *lifetime : span{};
  }
  if (!text.empty()) {
    auto rights = http::parse_uint(text);
    report.rights = rights ? *rights : 0;
  }
  return report;
}

} // namespace

void add_other_token(remote_request& subscription,
                     const remote_request& other) {
  auto& headers = subscription.headers;
  auto stamp =
      std::ranges::find(headers, std::string_view(view_protocol::stamp_header),
                        &http::header::name);
  PRAETOR_ASSERT(stamp != headers.end());
  if (!stamp->value.ends_with(other_tokens_mark))
    stamp->value += other_tokens_mark;
  std::string value(forwarded_header(other, view_protocol::stamp_header));
  value.append(" ").append(forwarded_header(other, "X-Consul-Token"));
  headers.push_back({std::string(other_token_header), std::move(value)});
}

std::vector<stamped_token>
other_tokens_in(const std::vector<http::header>& request_headers) {
  std::vector<stamped_token> tokens;
  for (const auto& header : request_headers)
    if (header.name == other_token_header) {
      std::string_view rest = header.value;
      const auto stamp = take_token_field(rest);
      tokens.push_back({std::string(rest), std::string(stamp)});
    }
  return tokens;
}

void add_token_report(remote_reply& reply, const token_report& report) {
  reply.headers.push_back(
      {std::string(other_token_header),
       report.stamp + ' ' +
           (report.lifetime ? format_duration(*report.lifetime) : "") + ' ' +
           (report.rights ? std::to_string(*report.rights) : "")});
}

std::vector<token_report> token_reports_in(const remote_reply& reply) {
  std::vector<token_report> reports;
  for (const auto& header : reply.headers)
    if (header.name == other_token_header)
      reports.push_back(read_token_report(header.value));
  return reports;
}

} // namespace praetor::actors
