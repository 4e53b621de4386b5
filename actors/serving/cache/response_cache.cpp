#include "actors/serving/cache/response_cache.hpp"

#include "actors/runtime/caf/ask.hpp"
#include "actors/serving/cache/encode_read.hpp"
#include "actors/serving/cache/long_reader.hpp"
#include "actors/serving/execution.hpp"
#include "actors/serving/views/record_reads.hpp"
#include "http/replies.hpp"
#include "protocol/base/bytes.hpp"
#include "protocol/model/acl/read_scope.hpp"
#include "protocol/model/query_descriptor.hpp"
#include "storage/state/history/changes.hpp"
#include "storage/state/read_cost.hpp"

namespace praetor::actors {
namespace {

constexpr std::size_t item_overhead = 512; // the item without its bytes

std::size_t size_of(const std::string& key, const http::rendered_ptr& answer) {
  return item_overhead + key.size() +
         (answer->body ? answer->body->capacity() : 0);
}

// The history names the tokens that made its changes.
bool shows_acl_records(const model::read_query& query) {
  return query.kind == model::query_kind::acl_record ||
         query.kind == model::query_kind::acl_list ||
         storage::is_of_journal(query);
}

// Removes the suffix that the router adds to the key.
std::string_view key_without_token(const http::read_action& read) {
  constexpr std::string_view marker("\0token=", 7);
  std::string_view key = read.cache_key;
  if (!key.ends_with(read.options.token))
    return key;
  key.remove_suffix(read.options.token.size());
  return key.ends_with(marker) ? key.substr(0, key.size() - marker.size())
                               : std::string_view(read.cache_key);
}

// The index of the list of services rises with every change of an instance,
// but few of those change the body.
bool outlasts_index(const model::read_query& query) {
  return query.kind == model::query_kind::catalog_services;
}

modify_index reused_index(const storage::state& state,
                          const model::read_query& query) {
  return outlasts_index(query) ? storage::index_of(state, query) : 0;
}

http::rendered_ptr with_index_at_least(http::rendered_ptr response,
                                       modify_index index) {
  if (!response || response->index >= index ||
      (response->status != 200 &&
       (response->status != 404 || response->index == 0)))
    return response;
  auto renewed = std::make_shared<http::rendered>(*response);
  renewed->index = index;
  return renewed;
}

} // namespace

bool asked_before::note(const std::string& key, client_id client) {
  auto hash = std::hash<std::string>()(key);
  std::lock_guard guard(mutex_);
  if (keys_.find(hash))
    return true;
  keys_.put(hash, client, 1);
  keys_.trim(asked_before_max);
  return false;
}

std::optional<reader_rights>
response_cache::rights_of(const http::read_action& asked,
                          const storage::state& state) {
  if (!access_ || asked.is_allowed)
    return std::nullopt;
  return reader_rights{access_->rights_of(asked.options.token, state),
                       access_->rules().lists_need_rights};
}

http::rendered_ptr response_cache::refused(const http::read_action& asked,
                                           const storage::state& state) {
  auto from = rights_of(asked, state);
  return from ? actors::refused(asked, *from) : nullptr;
}

equal_result response_cache::on_equal_result(const http::read_action& read,
                                             const storage::state& state) {
  const auto& query = read.query;
  if (has_trait(query, model::query_trait::compared))
    return equal_result::waits;
  if (query.kind == model::query_kind::catalog_services)
    return equal_result::triggers;
  // A cached view needs each index, and compares by itself. In Consul, `?keys`
  // reports any write below its prefix, and clients rely on that.
  if (!read.options.has_sole_index || query.delta_after ||
      query.kind == model::query_kind::kv_keys)
    return equal_result::returns;
  if (query.tag_filter || query.passing_only || !query.filter.empty() ||
      !query.node_meta.empty())
    return equal_result::triggers;
  // These watch all ACL records, or the gateways of all services.
  if (query.linked != model::acl_selector::any ||
      has_trait(query, model::query_trait::of_proxies))
    return equal_result::waits;
  auto rights = rights_of(read, state);
  const bool may_hide =
      rights && rights->who &&
      !model::read_scope(**rights->who, query).value_or("").empty();
  // A summary of a large catalog is too slow to rebuild after each change. The
  // web UI reloads the intentions whenever the topology returns.
  const bool compares =
      may_hide && !query.is_topology() &&
      (read.takes_records || !storage::takes_long(state, query));
  return compares ? equal_result::triggers : equal_result::returns;
}

modify_index response_cache::permission_index(const http::read_action& read,
                                              const storage::state& state) {
  if (!access_ || read.is_allowed || read.query.delta_after)
    return 0;
  const auto scope = model::descriptor_of(read.query.kind).scope;
  if (scope == model::hidden_by::nothing || scope == model::hidden_by::token)
    return 0;
  return access_->edit_index(read.options.token, state);
}

modify_index response_cache::last_change(const http::read_action& read,
                                         const storage::state& state) {
  return std::max(source().state.topics.last_change(state, read.query),
                  permission_index(read, state));
}

modify_index response_cache::raised_index(const http::read_action& read,
                                          const storage::state& state) {
  const auto index = permission_index(read, state);
  return index > 0 && index > storage::index_of(state, read.query) ? index : 0;
}

// Both grow only, and so does their sum when one of them does.
modify_index response_cache::version_of(const http::read_action& asked,
                                        const storage::state& state) const {
  if (outlasts_index(asked.query))
    return source().state.topics.last_change(state, asked.query);
  return storage::version_of(state, asked.query) +
         (access_ && shows_acl_records(asked.query)
              ? access_control::acl_version(state)
              : 0);
}

// The key includes what the token may see now, so a change of its rules takes
// effect with the next request, and other ACL writes outdate nothing.
const std::string&
response_cache::key_of(const http::read_action& read,
                       const std::optional<reader_rights>& from,
                       modify_index raised) {
  if (!from || read.cache_key.empty())
    return read.cache_key;
  auto& who = **from->who;
  key_buffer_.assign(1, '\0'); // no `cache_key` begins like this
  byte_writer(key_buffer_).varint(raised);
  if (auto scope = model::response_scope(who, read.query)) {
    key_buffer_ += !scope->empty() && reports_filtering(read) ? 'f' : 's';
    byte_writer(key_buffer_).bytes(*scope);
    return key_buffer_ += key_without_token(read);
  }
  key_buffer_ += 't';
  byte_writer(key_buffer_).varint(who.id());
  return key_buffer_ += read.cache_key;
}

http::rendered_ptr response_cache::find(const std::string& key,
                                        modify_index version) {
  auto* found = items_.find(key);
  return found && found->version == version ? found->answer : nullptr;
}

// A list cannot go back cheaply, so it ignores the state that woke a query.
std::optional<http::rendered_ptr>
response_cache::list(const http::read_action& read, client_id client) {
  auto state = newest();
  auto rights = rights_of(read, *state);
  if (auto denial = rights ? actors::refused(read, *rights) : nullptr)
    return denial;
  auto listed = records_->read(read, *state, rights, client, slow_ != nullptr);
  if (listed)
    *listed = with_index_at_least(*listed, permission_index(read, *state));
  return listed;
}

http::rendered_ptr response_cache::answer(const http::read_action& asked,
                                          const storage::state& state,
                                          const client_lookup& client) {
  auto from = rights_of(asked, state);
  if (auto no = from ? actors::refused(asked, *from) : nullptr)
    return no;
  if (asked.takes_records && records_)
    if (auto listed = list(asked, client()))
      return *listed;
  auto version = version_of(asked, state);
  const auto raised = raised_index(asked, state);
  auto& key = key_of(asked, from, raised);
  if (asked.query.kind == model::query_kind::kv_get) {
    auto encode = [&] { return encode_read(asked, state, from); };
    return key.empty() ? encode() : keys_.answer(key, version, encode);
  }
  // The item takes the new index, or each copy would be compressed again.
  if (auto* known = items_.find(key); known && known->version == version) {
    known->answer =
        with_index_at_least(std::move(known->answer),
                            std::max(raised, reused_index(state, asked.query)));
    return known->answer;
  }
  if (slow_ && storage::takes_long(state, asked.query))
    return nullptr;
  auto answer = with_index_at_least(encode_read(asked, state, from), raised);
  if (key.empty())
    return answer;
  note(key, {version, answer}, client);
  return count(answer, client);
}

void response_cache::answer_later(
    caf::scheduled_actor* self, std::shared_ptr<const http::read_action> asked,
    state_ptr state, std::function<void(const http::rendered_ptr&)> done,
    client_id client, std::optional<presence_ref> presence) {
  PRAETOR_ASSERT(slow_);
  auto from = rights_of(*asked, *state);
  if (auto no = from ? actors::refused(*asked, *from) : nullptr)
    return done(no);
  auto version = version_of(*asked, *state);
  const auto raised = raised_index(*asked, *state);
  auto key = key_of(*asked, from, raised);
  auto source = snapshots();
  auto index = std::max(raised, reused_index(*state, asked->query));
  long_read job{
      .run =
          [=, records = asked->takes_records ? records_ : nullptr](
              const cancel_check& is_canceled) {
            auto newest = source->newest().shared();
            if (records)
              if (auto listed =
                      records->read(*asked, *newest, from, client, false))
                return *listed;
            return encode_read(*asked, *newest, from, is_canceled);
          },
      .size =
          [=] {
            return size_of_read(*source->newest().shared(), asked->query);
          },
      .key = key.empty() ? "" : "read " + std::to_string(version) + ' ' + key,
      .is_reusable = !key.empty(),
      .client = client,
      .presence = presence};
  run_job(self, std::move(job), [=, this](const http::rendered_ptr& made) {
    // A refusal for want of room holds for this moment alone.
    if (!key.empty() && made->status < 500 && !made->records)
      note(key, {version, made}, [=] { return client; });
    auto current = newest().shared();
    if (from && !are_same_rights(from->who, rights_of(*asked, *current)->who))
      return answer_later(self, asked, current, done, client, presence);
    done(with_index_at_least(made, index));
  });
}

void response_cache::derive(
    const open_request& call, const derivation& wanted, long_read job,
    const std::function<void(const http::rendered_ptr&)>& done) {
  if (auto known = find(wanted.key, wanted.version))
    return done(known);
  auto client = [id = job.client] { return id; };
  auto store = [=, this](const http::rendered_ptr& response) {
    if (!wanted.key.empty() && response->status == 200)
      note(wanted.key, {wanted.version, response}, client);
    done(response);
  };
  if (wanted.is_quick || !slow_)
    return store(count(job.run({}), client));
  job.presence = call.presence();
  run_job(call.actor(), std::move(job),
          if_awaited<http::rendered_ptr>(call, store));
}

void response_cache::run_job(
    caf::scheduled_actor* self, long_read job,
    const std::function<void(const http::rendered_ptr&)>& done) {
  auto reader = slow_ ? slow_ : spawn_long_reader(self->system(), unsent_, 1);
  request(self, reader, at::read::value, std::move(job))
      .then(done, [done](caf::error&) {
        done(http::error_reply(500, "the agent is shutting down"));
      });
}

// Most questions of a busy cluster are asked once: of a key or service that is
// new. An answer is kept when somebody else asks for it, or did so before the
// state changed.
bool response_cache::is_worth_keeping(const std::string& key,
                                      modify_index version) {
  if (items_.contains(key))
    return true;
  auto hash = std::hash<std::string_view>()(key) ^ version;
  auto& before = asked_once_[hash % asked_once_.size()];
  return std::exchange(before, hash) == hash;
}

void response_cache::note(const std::string& key, item response,
                          const client_lookup& client) {
  if (!is_worth_keeping(key, response.version))
    return;
  auto size = size_of(key, response.answer);
  if (size > answer_cache_item_bytes_max)
    return items_.erase(key);
  items_.put(key, client(), size, std::move(response));
  items_.trim(answer_cache_bytes_max);
}

} // namespace praetor::actors
