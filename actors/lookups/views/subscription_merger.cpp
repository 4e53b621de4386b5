#include "actors/lookups/views/subscription_merger.hpp"

#include "actors/serving/views/other_tokens.hpp"
#include "actors/serving/views/view_protocol.hpp"
#include "protocol/base/duration.hpp"

namespace praetor::actors {
namespace {

void describe_token(remote_reply& reply, token_report report) {
  std::erase_if(reply.headers, [](const http::header& header) {
    const std::string_view name = header.name;
    return name == view_protocol::stamp_header ||
           name == view_protocol::expiry_header || name == other_token_header;
  });
  reply.headers.push_back(
      {view_protocol::stamp_header, std::move(report.stamp)});
  reply.facts.grant.reset();
  if (report.rights)
    reply.facts.grant = token_grant{*report.rights, report.lifetime};
  if (report.lifetime)
    reply.headers.push_back(
        {view_protocol::expiry_header, format_duration(*report.lifetime)});
}

// A server verifies the other tokens only for a patch, so any other result or
// denial concerns the request's own token. A failure makes all views back off.
remote_reply reply_for_others(const remote_reply& reply, bool has_reports) {
  const bool is_failure = reply.failure.code != errc::ok ||
                          reply.status >= 500 || reply.status == 429;
  if (is_failure ||
      (has_reports && reply.content_type == view_protocol::patch_type))
    return reply;
  return {.status = view_protocol::reset_status, .facts = reply.facts};
}

} // namespace

void subscription_merger::add_member(std::uint64_t request,
                                     const view_output::fetch& fetch) {
  const auto stamp =
      forwarded_header(fetch.request, view_protocol::stamp_header);
  members_[request].push_back(
      {fetch.key, fetch.request.ticket, std::string(stamp)});
  requests_[fetch.request.ticket] = request;
}

std::vector<view_output::fetch> subscription_merger::take() {
  std::vector<view_output::fetch> merged;
  std::unordered_map<std::string, std::size_t> positions; // in `merged`
  for (auto& fetch : std::exchange(unsent_, {})) {
    auto [position, is_first] =
        positions.try_emplace(std::move(fetch.merge_key), merged.size());
    if (is_first) {
      merged.push_back(std::move(fetch));
      continue;
    }
    auto& first = merged[position->second];
    const auto request = first.request.ticket;
    if (!members_.contains(request))
      add_member(request, first);
    add_member(request, fetch);
    add_other_token(first.request, fetch.request);
    if (members_[request].size() > other_tokens_max)
      positions.erase(position);
  }
  return merged;
}

std::optional<std::uint64_t> subscription_merger::cancel(std::uint64_t ticket) {
  auto has_ticket = [&](auto& fetch) { return fetch.request.ticket == ticket; };
  if (std::erase_if(unsent_, has_ticket) > 0)
    return std::nullopt;
  auto request = requests_.extract(ticket);
  if (!request)
    return ticket;
  auto waits = [&](auto& other) { return requests_.contains(other.ticket); };
  if (std::ranges::any_of(members_.at(request.mapped()), waits))
    return std::nullopt;
  members_.erase(request.mapped());
  return request.mapped();
}

void subscription_merger::split(const std::string& view_key,
                                std::uint64_t ticket, const remote_reply& reply,
                                const reply_handler& handle) {
  if (auto entry = members_.extract(ticket)) {
    auto& members = entry.mapped();
    auto reports = token_reports_in(reply);
    const bool has_reports = reports.size() == members.size() - 1;
    auto shared = reply_for_others(reply, has_reports);
    requests_.erase(ticket);
    for (std::size_t i = 1; i < members.size(); ++i) {
      if (requests_.erase(members[i].ticket) == 0)
        continue;
      describe_token(shared, has_reports ? std::move(reports[i - 1])
                                         : token_report{members[i].stamp});
      handle(members[i].view_key, members[i].ticket, shared);
    }
  }
  // This view subscribes last, so the tokens take turns in paying for requests.
  handle(view_key, ticket, reply);
}

} // namespace praetor::actors
