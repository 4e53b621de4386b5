#include "actors/serving/views/view_publisher.hpp"

#include "actors/serving/execution.hpp"
#include "actors/serving/views/record_reads.hpp"
#include "actors/serving/views/view_protocol.hpp"
#include "actors/serving/views/view_query.hpp"
#include "http/options.hpp"
#include "http/replies.hpp"
#include "protocol/base/byte_delta.hpp"
#include "protocol/base/duration.hpp"

namespace praetor::actors {
namespace {

// An ordinary election is over sooner, and resets no subscription.
constexpr span leaderless_grace = std::chrono::seconds(2);

// The delta of a shorter body is computed on the loop.
constexpr std::size_t quick_delta_bytes_max = 256U << 10;

model::acl_token_ptr stored_token(const storage::acl_table& acl,
                                  std::string_view secret) {
  return acl.token_of_secret(secret.empty() ? model::anonymous_secret : secret);
}

// Changes with the token, its roles and its policies. Resolving the rules would
// be too slow to repeat for every subscription after every ACL write.
std::string rights_stamp(const serving_parts& with, const std::string& secret) {
  if (!with.access)
    return std::string(view_protocol::no_acls);
  auto newest = with.readers->newest();
  auto& acl = newest->acl;
  auto versions = std::to_string(newest->restored);
  auto add = [&](const auto& record) {
    versions += ' ' + std::to_string(record ? record->modified : 0);
  };
  auto add_with_policies = [&](const auto& holder) {
    add(holder);
    if (holder)
      for (auto& id : holder->grants.policies)
        add(acl.policy(id));
  };
  if (!with.access->is_known_here(secret)) {
    versions += ' ' + std::to_string(with.access->told_rules_hash(secret));
  } else if (auto token = stored_token(acl, secret)) {
    add_with_policies(token);
    for (auto& id : token->roles)
      add_with_policies(acl.role(id));
  }
  return std::to_string(std::hash<std::string>()(versions));
}

std::string_view replica_condition(const serving_parts& with) {
  if (replica_age(with) > leaderless_grace)
    return view_protocol::leaderless;
  return with.readers->source().is_lagging_follower() ? "lagging" : "";
}

// The primary datacenter does not announce changes of its tokens, so their
// subscriptions start over once per `token_ttl`.
std::string token_ttl_period(const serving_parts& with) {
  auto ttl = std::max<span>(with.access->rules().ttl, std::chrono::seconds(1));
  return std::to_string(with.time->now().time_since_epoch() / ttl);
}

std::string view_stamp(const serving_parts& with, const std::string& token) {
  auto stamp = rights_stamp(with, token) + '/';
  if (with.access && !with.access->is_known_here(token))
    stamp += token_ttl_period(with);
  return stamp.append(replica_condition(with));
}

// While this stays the same, a stamp changes only with its own token.
std::string stamp_inputs(const serving_parts& with) {
  std::string inputs(replica_condition(with));
  if (!with.access)
    return inputs;
  auto newest = with.readers->newest();
  inputs += std::to_string(with.access->version_without_tokens(*newest)) + ' ';
  return with.access->rules().asks_others ? inputs + token_ttl_period(with)
                                          : inputs;
}

std::optional<span> time_to_expiry(const serving_parts& with,
                                   const std::string& secret) {
  if (!with.access)
    return std::nullopt;
  if (!with.access->is_known_here(secret))
    return with.access->lifetime_of(secret);
  auto newest = with.readers->newest();
  auto token = stored_token(newest->acl, secret);
  if (!token || token->expires == 0)
    return std::nullopt;
  return span(token->expires - wall_now());
}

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
  added = {token, base ? *base : 0, view_stamp(with_, token),
           call.client(with_.access && verifies_token(request) ? token : "")};
  bodies_.retain(added.base, token, with_.time->now());
  if (auto* read = std::get_if<http::read_action>(&action))
    if (auto held = patch_base_of(request, read->options.index > 0)) {
      added.records = *std::move(held);
      prefer_records(*read);
    }
  auto* stamp = request.find_header(view_protocol::stamp_header);
  if (!stamp)
    return nullptr;
  if (*stamp != added.stamp)
    return http::empty_reply(view_protocol::reset_status);
  added.subscription = subscriptions_.acquire(added.client);
  if (!added.subscription)
    return http::error_reply(429, "too many subscriptions: the limit of " +
                                      std::to_string(subscriptions_max) +
                                      " is reached");
  subscribers_[token].insert(call.number);
  // The server's condition or the token may change back before the next check.
  unchecked_.insert(token);
  return nullptr;
}

bool view_publisher::defer(const open_request& call,
                           const http::rendered_ptr& response,
                           const http::read_source* source) {
  if (response->records) {
    PRAETOR_ASSERT(source);
    auto& pending = fetches_.at(call.number);
    pending.was_deferred = true;
    // Proxies take a patch as proof that the permissions are unchanged.
    if (auto stamp = pending.subscription ? view_stamp(with_, pending.token)
                                          : pending.stamp;
        std::exchange(pending.stamp, stamp) != stamp) {
      call.answer(http::empty_reply(view_protocol::reset_status));
      return true;
    }
    send_patch(call, *with_.readers, std::exchange(pending.records, {}),
               *response, *source);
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
  auto missing = bodies_.prepare(body, waiting.base, waiting.token,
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

void view_publisher::finish(std::uint64_t call, remote_reply& head,
                            sent_bodies::body_ptr& body) {
  auto entry = fetches_.extract(call);
  if (!entry)
    return;
  auto& ended = entry.mapped();
  if (auto calls = subscribers_.find(ended.token);
      calls != subscribers_.end()) {
    calls->second.erase(call);
    if (calls->second.empty()) {
      subscribers_.erase(calls);
      unchecked_.erase(ended.token);
    }
  }
  auto& headers = head.headers;
  headers.push_back({view_protocol::stamp_header, std::move(ended.stamp)});
  if (auto remaining = time_to_expiry(with_, ended.token))
    headers.push_back(
        {view_protocol::expiry_header, format_duration(*remaining)});
  if (head.status != 200 || head.content_type == view_protocol::patch_type)
    return;
  auto encoded = bodies_.encode(body, ended.base, ended.token,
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
  return subscriptions_.used() > 0 || bodies_.bytes() > 0 ||
         (records && records->lists().bytes() > 0);
}

std::vector<std::uint64_t> view_publisher::check() {
  if (auto* records = with_.readers->records())
    records->lists().expire(with_.time->now());
  bodies_.trim(with_.time->now());
  note_changed_tokens();
  auto inputs = stamp_inputs(with_);
  if (std::exchange(checked_, inputs) != inputs)
    for (auto& [token, calls] : subscribers_)
      unchecked_.insert(token);
  std::vector<std::uint64_t> outdated;
  for (auto& token : std::exchange(unchecked_, {})) {
    auto calls = subscribers_.find(token);
    if (calls == subscribers_.end())
      continue;
    auto stamp = view_stamp(with_, token);
    for (auto call : calls->second)
      if (std::exchange(fetches_.at(call).stamp, stamp) != stamp)
        outdated.push_back(call);
  }
  return outdated;
}

} // namespace praetor::actors
