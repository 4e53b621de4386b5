#include "actors/serving/views/view_publisher.hpp"

#include "actors/serving/rpc/rpc_server.hpp"
#include "actors/serving/views/record_reads.hpp"
#include "actors/serving/views/view_protocol.hpp"
#include "actors/serving/views/view_stamp.hpp"
#include "http/options.hpp"
#include "http/replies.hpp"
#include "protocol/base/byte_delta.hpp"
#include "protocol/base/duration.hpp"
#include "storage/state/views/record_patch.hpp"

#include <span>

namespace praetor::actors {
namespace {

// The delta of a shorter body is computed on the loop.
constexpr std::size_t quick_delta_bytes_max = 256U << 10;

} // namespace

http::rendered_ptr view_publisher::begin(const open_request& call,
                                         const http::request& request,
                                         http::action& action) {
  auto* version = request.find_header(view_protocol::version_header);
  if (!version)
    return nullptr;
  auto base = http::parse_uint(*version);
  auto token = http::token_of(request);
  auto& added = fetches_[call.number];
  const auto* stamp = request.find_header(view_protocol::stamp_header);
  added = {{{token, stamp ? *stamp : view_stamp(with_, token)}},
           base ? *base : 0,
           call.client(with_.access && verifies_token(request) ? token : "")};
  bodies_.retain(added.base, token, with_.time->now());
  auto* read = std::get_if<http::read_action>(&action);
  if (read)
    if (auto held = patch_base_of(request, read->options.index > 0)) {
      added.records = *std::move(held);
      prefer_records(*read);
      if (const auto* sample =
              request.find_header(view_protocol::sample_header))
        allow_sample(*read, *sample);
      else if (read->takes_records)
        added.scope = shareable_scope(with_, read->query, token);
    }
  // The agent takes the silence of a subscription for the absence of changes,
  // so it must not wait for the leader's read index.
  if (read && stamp)
    read->options.is_cache_hit = true;
  return stamp ? subscribe(call.number, added, request, read) : nullptr;
}

bool view_publisher::revalidate(fetch& pending) const {
  bool is_current = pending.tokens.size() == 1 || pending.scope;
  for (auto& [secret, stamp] : pending.tokens) {
    auto previous = std::exchange(stamp, view_stamp(with_, secret));
    // A token that gets a rate limit loses its scope, but not its stamp.
    is_current = is_current && stamp == previous &&
                 (!pending.query || shareable_scope(with_, *pending.query,
                                                    secret) == pending.scope);
  }
  return is_current;
}

http::rendered_ptr view_publisher::subscribe(std::uint64_t call, fetch& added,
                                             const http::request& request,
                                             const http::read_action* read) {
  auto others = other_tokens_in(request.headers);
  if (others.size() > other_tokens_max)
    return http::error_reply(400, "a subscription exceeds the limit of " +
                                      std::to_string(other_tokens_max + 1) +
                                      " tokens");
  if (auto& stamp = added.tokens.front().stamp;
      !others.empty() && stamp.ends_with(other_tokens_mark))
    stamp.pop_back();
  if (!others.empty() && read)
    added.query = std::make_unique<const model::read_query>(read->query);
  std::ranges::move(others, std::back_inserter(added.tokens));
  if (!revalidate(added))
    return http::empty_reply(view_protocol::reset_status);
  added.is_subscription = true;
  for (const auto& token : added.tokens) {
    subscribers_[token.secret].insert(call);
    // The server's condition or the token may change back before the next
    // check.
    unchecked_.insert(token.secret);
  }
  return nullptr;
}

bool view_publisher::defer(const open_request& call,
                           const http::rendered_ptr& response,
                           const http::read_source* source) {
  if (response->records) {
    PRAETOR_ASSERT(source);
    auto& pending = fetches_.at(call.number);
    pending.was_deferred = true;
    send_patch(call, *with_.readers, std::exchange(pending.records, {}),
               *response, *source);
    return true;
  }
  // Proxies take a patch as proof that the permissions are unchanged, and they
  // may have changed while a worker made it.
  if (response->content_type == view_protocol::patch_type)
    if (auto& pending = fetches_.at(call.number);
        pending.is_subscription && !revalidate(pending)) {
      call.answer(http::empty_reply(view_protocol::reset_status));
      return true;
    }
  auto body = response->body;
  if (response->status != 200 || !body || body->size() <= quick_delta_bytes_max)
    return false;
  auto found = fetches_.find(call.number);
  if (found == fetches_.end() ||
      std::exchange(found->second.was_deferred, true))
    return false;
  auto& waiting = found->second;
  auto missing = bodies_.prepare(body, waiting.base, waiting.token(),
                                 with_.time->now(), waiting.client);
  if (!missing)
    return false;
  auto run = [old = missing->base_body, body](const cancel_check&) {
    return http::text_reply(make_delta(*old, *body));
  };
  auto done = [=, this, base = waiting.base, version = missing->version,
               saved = source ? std::optional(*source)
                              : std::nullopt](const http::rendered_ptr& delta) {
    if (delta->status == 200)
      bodies_.add_delta(base, version, *delta->body);
    call.answer(response, saved ? &*saved : nullptr);
  };
  auto key = "delta " + std::to_string(waiting.base) + ' ' +
             std::to_string(missing->version);
  with_.readers->run_job(
      call.actor(),
      {.run = run,
       .size = [body] { return size_of_body_job(body->size()); },
       .key = key,
       .is_reusable = true,
       .client = waiting.client},
      if_awaited<http::rendered_ptr>(call, done));
  return true;
}

void view_publisher::unsubscribe(std::uint64_t call, const std::string& token) {
  auto calls = subscribers_.find(token);
  if (calls == subscribers_.end())
    return;
  calls->second.erase(call);
  if (calls->second.empty()) {
    subscribers_.erase(calls);
    unchecked_.erase(token);
  }
}

void view_publisher::report_tokens(const fetch& ended,
                                   remote_reply& head) const {
  const bool is_patch = head.content_type == view_protocol::patch_type;
  auto& headers = head.headers;
  headers.push_back({view_protocol::stamp_header, ended.tokens.front().stamp});
  if (auto remaining = time_to_expiry(with_, ended.token()))
    headers.push_back(
        {view_protocol::expiry_header, format_duration(*remaining)});
  if (is_patch && ended.scope)
    headers.push_back({view_protocol::scope_header,
                       std::to_string(storage::short_hash(*ended.scope))});
  for (auto& [secret, stamp] : std::span(ended.tokens).subspan(1)) {
    // Without a patch the view is reset, and must learn if its token has
    // changed.
    token_report report{is_patch ? stamp : view_stamp(with_, secret),
                        time_to_expiry(with_, secret)};
    if (auto grant = grant_for(with_, secret, head.status))
      report.rights = grant->rights;
    add_token_report(head, report);
  }
}

void view_publisher::finish(std::uint64_t call, remote_reply& head,
                            sent_bodies::body_ptr& body) {
  auto entry = fetches_.extract(call);
  if (!entry)
    return;
  auto& ended = entry.mapped();
  for (const auto& token : ended.tokens)
    unsubscribe(call, token.secret);
  report_tokens(ended, head);
  auto& headers = head.headers;
  if (head.status != 200 || head.content_type == view_protocol::patch_type)
    return;
  auto encoded = bodies_.encode(body, ended.base, ended.token(),
                                with_.time->now(), ended.client);
  if (encoded.version != 0)
    headers.push_back(
        {view_protocol::version_header, std::to_string(encoded.version)});
  if (encoded.delta) {
    headers.push_back({view_protocol::delta_header, "1"});
    body = std::move(encoded.delta);
  }
}

void view_publisher::note_changed_tokens() {
  auto note = [&](const model::acl_token_ptr* token) {
    if (!token)
      return;
    unchecked_.insert((*token)->secret);
    if ((*token)->secret == model::anonymous_secret)
      unchecked_.insert("");
  };
  auto newest = with_.readers->newest();
  checked_tokens_.each_change(newest->acl.tokens(),
                              [&](auto&, auto* before, auto* after) {
                                note(before);
                                note(after);
                              });
  checked_tokens_ = newest->acl.tokens();
}

bool view_publisher::needs_checks() const {
  auto* records = with_.readers->records();
  return !subscribers_.empty() || bodies_.bytes() > 0 ||
         (records && records->lists().bytes() > 0);
}

std::set<std::uint64_t> view_publisher::check() {
  if (auto* records = with_.readers->records())
    records->lists().expire(with_.time->now());
  bodies_.trim(with_.time->now());
  note_changed_tokens();
  auto inputs = stamp_inputs(with_);
  if (std::exchange(checked_, inputs) != inputs)
    for (auto& [token, calls] : subscribers_)
      unchecked_.insert(token);
  std::set<std::uint64_t> outdated;
  for (auto& token : std::exchange(unchecked_, {})) {
    auto calls = subscribers_.find(token);
    if (calls == subscribers_.end())
      continue;
    auto stamp = view_stamp(with_, token);
    for (auto call : calls->second)
      for (auto& subscriber : fetches_.at(call).tokens)
        if (subscriber.secret == token &&
            std::exchange(subscriber.stamp, stamp) != stamp)
          outdated.insert(call);
  }
  return outdated;
}

} // namespace praetor::actors
