// How current each copy is, and which one may answer a request.

#include "actors/lookups/store/answer_store.hpp"

#include "actors/lookups/store/service_forms.hpp"
#include "actors/serving/views/view_protocol.hpp"
#include "http/read_action.hpp"
#include "http/replies.hpp"
#include "protocol/base/errors.hpp"
#include "storage/state/views/instance_sample.hpp"

namespace praetor::actors {

namespace {

// A copy that was confirmed this shortly before contact ended is current.
constexpr span current_copy_lag = std::chrono::seconds(3);
// A blocking query at a current server has reported a change after this time.
constexpr span watch_report_time = std::chrono::milliseconds(2500);

view_snapshot snapshot_of(const stored_copy& copy) {
  view_snapshot snapshot{.content = copy.content,
                         .index = copy.index,
                         .rights = copy.rights,
                         .through = copy.through};
  snapshot.source = {.index = copy.index,
                     .level = http::consistency::stale,
                     .tells_consistency = copy.tells_consistency,
                     .is_cache_only = copy.index == 0};
  return snapshot;
}

} // namespace

answer_store::answer_store(store_settings settings)
    : settings_(std::move(settings)), dns_(settings_.dns),
      grants_(settings_.node_id, settings_.token_ttl,
              settings_.denies_when_down),
      copies_(settings_.bytes_max, settings_.record_bytes_max,
              [this](stored_copy& copy) { on_erase(copy); }),
      notices_(settings_.seed) {}

const token_handle& answer_store::token_for(const std::string& secret) {
  const auto& token = grants_.with_secret(secret);
  for (auto topic : grants_.take_removed())
    notices_.unfollow(topic);
  if (grants_.has_news())
    wake_by(instant::min());
  return token;
}

void answer_store::start(stored_read& read, instant now) {
  if (!read.token)
    read.token = token_for(read.request.token);
  read.generation = read.token->generation;
  read.sent_at = now;
}

bool answer_store::is_steady(const stored_copy& copy, instant now) {
  return copy.recent_reads >= steady_reads_min &&
         now - copy.read_at <= steady_pause_max;
}

void answer_store::count_read(stored_copy& copy, instant now) {
  if (now - copy.read_at > steady_pause_max)
    copy.recent_reads = 0;
  if (copy.recent_reads < steady_reads_min)
    ++copy.recent_reads;
  // Reordering touches much memory, and is needless while a copy is recent.
  else if (now - copy.read_at < std::chrono::milliseconds(100))
    return;
  copy.read_at = now;
  copies_.mark_used(copy);
}

// -- how current a copy is ----------------------------------------------------

bool answer_store::is_covered(const stored_copy& copy) const {
  return copy.topic && !copy.is_outdated &&
         notices_.covers(copy.about.topic, copy.through);
}

bool answer_store::is_covered(const token_state& token) const {
  return !token.has_acls() ||
         (notices_.covers(token.topic, token.through) &&
          notices_.covers(notices::rules_topic(), token.through));
}

modify_index answer_store::known_through(const stored_copy& copy) const {
  auto index = copy.through;
  if (is_covered(copy))
    index = std::max(index, notices_.position());
  if (copy.watch != 0 && copy.topic &&
      watches_confirmed_ >
          std::max(copy.watched_at, copy.topic->seen_at) + watch_report_time)
    index = std::max(index, copy.topic->seen);
  return index;
}

// A follower holds a new query for a dead leader while it still reports that it
// is current.
bool answer_store::has_running_watch(const stored_copy& copy) const {
  return copy.watch != 0 &&
         (!copy.watch_needs_leader ||
          watches_confirmed_ > copy.watched_at + watch_report_time);
}

// A watch that was silent for a round trip after a change was most likely not
// affected by it. An outage leaves no time to make sure.
modify_index answer_store::watched_through(const stored_copy& copy) const {
  return has_running_watch(copy) && copy.topic &&
                 watches_confirmed_ >
                     std::max(copy.watched_at, copy.topic->seen_at)
             ? copy.topic->seen
             : copy.watched_through;
}

instant answer_store::known_at(const stored_copy& copy) const {
  auto time = copy.confirmed_at;
  if (is_covered(copy) && !copy.is_unverified)
    time = std::max(time, is_covered(*copy.token) ? notices_confirmed_
                                                  : copy.token->covered_until);
  if (copy.watch != 0 &&
      watches_confirmed_ > copy.watched_at + watch_report_time)
    time = std::max(time, watches_confirmed_);
  return time;
}

// A huge service changes all the time, so its sample would never answer.
bool answer_store::lacks_change(const stored_copy& copy,
                                modify_index index) const {
  return copy.through < index &&
         !(copy.is_sample && copy.kind() == copy_kind::service) &&
         known_through(copy) < index &&
         !(outage_start_ && watched_through(copy) >= index);
}

bool answer_store::is_behind(const stored_copy& copy) const {
  return copy.topic && lacks_change(copy, copy.topic->seen);
}

// A token with other rules may have seen no more than an empty result, which
// must not turn this token's answer into an error.
bool answer_store::would_go_back(const stored_copy& copy) const {
  return is_behind(copy) &&
         lacks_change(copy, copy.topic->seen_by(*copy.token));
}

bool answer_store::is_current(const stored_copy& copy, instant now) const {
  if (is_behind(copy))
    return false;
  if (!heard_at_ && copy.was_current)
    return true;
  // An agent that holds no request notices an outage only with its next one.
  const bool is_listening =
      copy.watch != 0 || (notices_.is_supported() && notices_.position() > 0);
  const auto contact_end =
      is_listening ? heard_at_.value_or(now) : outage_start_.value_or(now);
  return !copy.is_outdated && known_at(copy) >= contact_end - current_copy_lag;
}

// -- answers in place of a server ---------------------------------------------

bool answer_store::may_answer(stored_copy& copy, instant now) {
  const auto& token = *copy.token;
  if (!copy.content || !copy.about.is_exact || copy.is_sample ||
      copy.is_unverified || !is_steady(copy, now) || now >= quiet_until_ ||
      !is_covered(copy) || !is_covered(token) ||
      !grants_.is_recent(token, now) ||
      !grants_.may_serve(token, copy.rights, {}, now))
    return false;
  if (notices_.position() < shown_) {
    notices_.catch_up();
    wake_by(notices_.next_poll());
    if (std::min(copy.through, token.through) < shown_)
      return false;
  }
  if (is_packed(*copy.content)) {
    copies_.unpack(copy);
    wake_by(now + steady_pause_max);
  }
  show(copy, copy.changed_at, now);
  return copy.content != nullptr;
}

bool answer_store::answers_dns(stored_copy& copy, local_use use, instant now) {
  count_read(copy, now);
  if (use == local_use::always)
    copy.recent_reads = steady_reads_min;
  return use != local_use::never && may_answer(copy, now);
}

stored_copy* answer_store::service_copy(const token_state& token,
                                        std::string_view name) {
  return copies_.find(token, service_key(name));
}

found_service answer_store::find_service(const std::string& token,
                                         std::string_view name, local_use use,
                                         instant now) {
  const std::scoped_lock lock(mutex_);
  auto* copy = service_copy(*token_for(token), name);
  found_service found{service_need::confirmation};
  if (copy && answers_dns(*copy, use, now))
    found = {service_need::nothing, copy->content};
  // During a live migration, a server sends neither notices nor records.
  else if (!notices_.is_supported() || (copy && copy->is_sample))
    found.need = service_need::packet;
  // Only rendering tells which other names an alias leads to.
  else if (!copy || !copy->content || copy->is_outdated || copy->has_aliases)
    found.need = service_need::records;
  copies_.trim();
  return found;
}

remote_request answer_store::fetch_for(const store_request& request) const {
  auto rpc = http_request_for(request.key);
  rpc.node = dns_.node_name;
  if (dns_.translate_wan_addrs) {
    rpc.shows_wan_addresses = rpc.target.find("?dc=") != std::string::npos ||
                              rpc.target.find("&dc=") != std::string::npos;
    rpc.headers.push_back({http::lan_datacenter_header, dns_.datacenter});
  }
  rpc.target += "stale";
  if (!request.token.empty())
    rpc.headers.push_back({"X-Consul-Token", request.token});
  return rpc;
}

remote_request answer_store::begin_service(stored_read& read,
                                           const store_request& query,
                                           instant now) {
  const std::scoped_lock lock(mutex_);
  start(read, now);
  auto rpc = fetch_for(read.request);
  rpc.plan = plan_for(read, now);
  if (rpc.plan.copy == request_plan::copy_state::none)
    rpc.plan.copy = plan_for({query, read.token}, now).copy;
  rpc.plan.refusal_wait = refused_dns_wait;
  if (auto* copy = copies_.find(*read.token, read.request.key)) {
    add_base(read, *copy, rpc);
  } else {
    add_base_headers(read.base, rpc);
    allow_sample(rpc);
  }
  return rpc;
}

std::optional<view_snapshot>
answer_store::begin(stored_read& read, remote_request& rpc, instant now) {
  const std::scoped_lock lock(mutex_);
  const auto& request = read.request;
  start(read, now);
  if (auto* copy = copies_.find(*read.token, request.key)) {
    count_read(*copy, now);
    const auto age = std::max(now - notices_confirmed_, span{});
    if (!settings_.forwards_http && request.index == 0 &&
        age <= request.max_age && may_answer(*copy, now)) {
      auto hit = snapshot_of(*copy);
      if (hit.source)
        hit.source->last_contact_ms =
            static_cast<std::uint64_t>(age / std::chrono::milliseconds(1));
      copies_.trim();
      return hit;
    }
    rpc.plan = plan_for(read, now);
    add_base(read, *copy, rpc);
  } else {
    rpc.plan = plan_for(read, now);
  }
  return std::nullopt;
}

view_content_ptr answer_store::begin(stored_read& read, remote_question& query,
                                     local_use use, instant now) {
  const std::scoped_lock lock(mutex_);
  start(read, now);
  if (auto* copy = copies_.find(*read.token, read.request.key)) {
    // Whether a name exists also depends on the names below it.
    const bool is_exact = !copy->is_negative && !copy->has_aliases;
    if (answers_dns(*copy, is_exact ? use : local_use::never, now))
      return copy->content;
  }
  query.plan = plan_for(read, now);
  query.service = read.request.service;
  return nullptr;
}

void answer_store::add_base(stored_read& read, stored_copy& copy,
                            remote_request& rpc) {
  constexpr std::size_t tagged_bytes_min = 256;
  const bool is_service = copy.kind() == copy_kind::service;
  const bool has_records =
      copy.content && (copy.records() || is_packed(*copy.content));
  if (!copy.about.is_list || !(is_service || has_records || copy.is_large)) {
    read.base.content = has_records ? nullptr : copy.content;
    const auto* body =
        read.base.content ? copy.content->response()->body.get() : nullptr;
    if (body && body->size() >= tagged_bytes_min)
      rpc.plan.held_body = copy.content->tag();
    return;
  }
  copies_.unpack(copy);
  read.base.content = copy.content;
  // Another form of the service has most of its records.
  if (is_service && !copy.content)
    for (const auto* other : copy.topic->copies)
      if (const auto records = other->records();
          records && other->token == copy.token &&
          records->size() <= storage::whole_service_max &&
          other->key().starts_with("h/v1/health/")) {
        read.base.content = other->content;
        read.base.misfits = 1;
        break;
      }
  // A server keeps no earlier versions of a sample.
  if (copy.is_sample)
    read.base.misfits = std::max(read.base.misfits, 1);
  add_base_headers(read.base, rpc);
  if (is_service)
    allow_sample(rpc);
}

void answer_store::allow_sample(remote_request& rpc) const {
  rpc.headers.push_back(
      {view_protocol::sample_header,
       std::to_string(1 + (settings_.seed % view_protocol::samples_max))});
}

// -- answers in an outage -----------------------------------------------------

span answer_store::accepted_age(const store_request& request) const {
  if (request.kind() != copy_kind::http) // `dns_freshness` has decided
    return request.max_age;
  if (!settings_.outage.serve_stale)
    return span::min();
  return request.is_default_read && settings_.outage.serve_default_reads
             ? span::max()
             : request.max_age;
}

stored_copy* answer_store::best_copy(const token_state& token,
                                     const store_request& request,
                                     instant now) {
  stored_copy* best = nullptr;
  auto rank = [&](const stored_copy& copy) {
    return std::tuple(!copy.is_sample, is_current(copy, now), copy.changed_at);
  };
  auto consider = [&](const std::string& key) {
    auto* copy = copies_.find(token, key);
    if (!copy || !copy->content ||
        (!request.is_internal && would_go_back(*copy)) ||
        (copy->is_sample && request.kind() == copy_kind::http) ||
        (key != request.key && !copy->records() && !is_packed(*copy->content)))
      return;
    const auto age = std::max(now - known_at(*copy), span{});
    if (age <= accepted_age(request) &&
        grants_.may_serve(token, copy->rights, age, now) &&
        (!best || rank(*copy) > rank(*best)))
      best = copy;
  };
  consider(request.key);
  if (request.about.is_service &&
      (!best || best->is_sample || !is_current(*best, now))) {
    consider(service_key(request.service));
    if (!best || best->is_sample || !is_current(*best, now))
      consider(health_key(request.service));
  }
  return best;
}

// What a server must have reached, so that it contradicts no earlier answer.
modify_index answer_store::subject_index(const store_request& request) {
  const auto& about = request.about;
  const auto* topic = copies_.find(about.topic);
  const auto own =
      std::max(topic ? topic->seen : shown_forgotten_, shown_before_reset_);
  if (about.has_key_values)
    return std::max(own, about.is_key_prefix ? shown_keys_ : shown_prefixes_);
  return about.is_service ? own : std::max(own, shown_catalog_);
}

request_plan answer_store::plan_for(const stored_read& read, instant now) {
  using enum request_plan::copy_state;
  const auto& request = read.request;
  request_plan plan{.fails_early = request.is_internal,
                    .may_be_stale = request.is_default_read &&
                                    settings_.outage.serve_default_reads};
  if (request.max_age < span{} && !plan.may_be_stale)
    return plan;
  plan.subject_index = subject_index(request);
  if (accepted_age(request) < span{})
    return plan;
  plan.fails_early = true;
  // The fallback then denies a token that has changed.
  if (request.about.resolves_token && copies_.find(*read.token, request.key))
    plan.copy = current;
  const auto* copy = best_copy(*read.token, request, now);
  if (copy == nullptr)
    return plan;
  plan.copy =
      request.is_internal || is_current(*copy, now) ? current : outdated;
  plan.subject_index = std::max(*plan.subject_index, copy->changed_at);
  if (copy->index > 0 && copy->index <= request.index)
    plan.wait =
        std::min(request.wait > span{} ? request.wait : settings_.wait_default,
                 settings_.wait_max);
  return plan;
}

std::optional<view_snapshot> answer_store::fall_back(const stored_read& read,
                                                     instant now) {
  const std::scoped_lock lock(mutex_);
  const auto& request = read.request;
  const auto& token = *read.token;
  // Without a response, the agent would extend the outdated rules in its cache.
  if (const auto* rules = copies_.find(token, request.key);
      rules && request.about.resolves_token &&
      rules->rights.generation != token.generation) {
    auto cause = token.rights == token_grant::revoked
                     ? token_not_found()
                     : permission_denied(
                           "the token has changed, and no server responds");
    return view_snapshot{.content = std::make_shared<const view_content>(
                             http::error_reply(403, cause.text))};
  }
  auto* copy = best_copy(token, request, now);
  if (copy == nullptr || (copy->index > 0 && copy->index < request.index))
    return std::nullopt;
  copies_.unpack(*copy);
  wake_by(now + steady_pause_max);
  count_read(*copy, now);
  auto found = snapshot_of(*copy);
  found.through = known_through(*copy);
  found.era = era_;
  found.rights.valid_until =
      std::min(found.rights.valid_until, token.valid_until);
  if (found.content && copy->key() != request.key)
    found.content = select_form(*found.content, request.key, dns_.datacenter);
  if (found.source)
    found.source->mark_outdated(std::max(now - known_at(*copy), span{}));
  const bool is_usable =
      found.content && (request.is_internal || is_current(*copy, now) ||
                        !is_empty_result(*found.content->response()));
  if (is_usable)
    show(*copy, copy->changed_at, now);
  copies_.trim();
  return is_usable ? std::optional(found) : std::nullopt;
}

dns_copy answer_store::fall_back_dns(const store_request& request,
                                     instant now) {
  const std::scoped_lock lock(mutex_);
  auto* copy = best_copy(*token_for(request.token), request, now);
  if (copy == nullptr)
    return {};
  copies_.unpack(*copy);
  wake_by(now + steady_pause_max);
  count_read(*copy, now);
  dns_copy found{copy->content, is_current(*copy, now), copy->is_sample};
  if (auto& samples = copy->first_addresses; !samples.empty()) {
    found.first_address = samples.front();
    std::ranges::rotate(samples, samples.begin() + 1);
  }
  if (!copy->is_sample)
    show(*copy, copy->changed_at, now);
  copies_.trim();
  return found;
}

} // namespace praetor::actors
