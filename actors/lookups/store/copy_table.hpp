#pragma once

// The memory of the answer store: its copies, by key and by topic, within their
// limits. Equal contents and equal records exist once. Not thread-safe.

#include "actors/lookups/store/store_request.hpp"
#include "actors/lookups/views/view_content.hpp"
#include "protocol/base/fair/fair_cache.hpp"
#include "protocol/base/ip_address.hpp"

#include <boost/container/flat_map.hpp>
#include <boost/container/small_vector.hpp>

namespace praetor::actors {

struct topic_copies {
  std::vector<stored_copy*> copies;
  /// The newest change of the topic that a client has been shown.
  modify_index seen = 0;
  instant seen_at{};
  /// The same for the tokens with each `token_state::access`. Every local
  /// answer reads it, and it seldom has more than one entry.
  boost::container::small_flat_map<std::uint64_t, modify_index, 1>
      seen_by_access;
  modify_index fetched = 0; // see `answer_store::lags`
  /// Counts the events after which a copy that `lacks_witness` may have one.
  std::uint32_t witness_changes = 0;
  bool has_refusals = false; // there may be such a copy

  modify_index seen_by(const token_state& token) const;
  /// Returns false if that access has seen this change before.
  bool note_seen(const token_state& token, modify_index index);
};

/// When a copy is read again. The number makes it unique.
using refresh_slot = std::pair<instant, std::uint64_t>;

/// What one token sees of one subject. All indexes but `index` are the log's.
struct stored_copy {
  std::string_view full_key; // the token's digest, then the request's key
  token_handle token;
  topic_copies* topic = nullptr;
  subject about;

  view_content_ptr content; // null: not fetched yet, or too large
  copy_rights rights;
  modify_index index = 0; // X-Consul-Index; 0: the response has no source
  modify_index changed_at = 0;
  modify_index through = 0; // it has all changes up to here
  instant confirmed_at{};
  bool tells_consistency = false;
  bool is_negative = false;
  bool is_sample = false;
  bool has_aliases = false; // an address is a host name, which DNS follows
  bool is_large = false;    // its changes should come as patches
  bool is_in_file = false;

  bool is_wanted = false;   // by a request that would take it in an outage
  bool is_spare = false;    // only for requests that the host has not yet made
  bool is_outdated = false; // by a notice
  /// The servers may have lost writes since, which no notice announces.
  bool is_unverified = false;
  bool was_current = false; // when the file was written
  bool is_refreshing = false;
  bool has_failed = false;    // its last refresh
  bool lacks_witness = false; // see `hashed_token`
  bool is_urgent = false;     // which queue `scheduled` is in
  std::uint8_t recent_reads = 0;
  instant read_at{};
  instant refreshed_at = instant::min();
  std::optional<refresh_slot> scheduled;
  /// The generation of `rights` with which its token was offered as a witness.
  std::uint64_t witnessed = 0;

  /// A view's blocking fetch would report a change; 0: there is none.
  std::uint64_t watch = 0;
  instant watched_at = instant::min(); // when that last began or ended
  modify_index watched_through = 0;    // see `answer_store::watched_through`
  bool watch_needs_leader = false;

  /// With `weighted_order`, the first address of a packet's recent versions.
  /// They stand in for the weights, which address records lack.
  std::vector<ip_address> first_addresses;

  // -- only for `copy_table`
  std::list<stored_copy*>::iterator in_token;
  client_id share{};
  std::uint32_t views = 0; // whose budget pays for it

  std::string_view key() const {
    return full_key.substr(notices::token_digest_bytes);
  }
  copy_kind kind() const { return copy_kind{key().front()}; }
  model::record_set_ptr records() const {
    return content ? content->response()->records : nullptr;
  }
};

/// Records that are compressed into a body; see `storage::pack_list`.
inline constexpr std::string_view packed_type = "packed";
bool is_packed(const view_content& content);
view_content_ptr packed_content(const http::rendered& head,
                                std::string_view patch);

class copy_table {
public:
  /// `on_erase` is called just before a copy is destroyed.
  copy_table(std::size_t bytes_max, std::size_t record_bytes_max,
             std::function<void(stored_copy&)> on_erase)
      : bytes_max_(bytes_max), record_bytes_max_(record_bytes_max),
        on_erase_(std::move(on_erase)) {}

  stored_copy* find(const token_state& token, std::string_view key);
  topic_copies* find(notices::topic id);
  /// A new copy needs `set_content` next.
  stored_copy& find_or_add(const token_handle& token,
                           const store_request& request);
  /// Clients lose copies by `share`, the largest first.
  void set_content(stored_copy& copy, view_content_ptr content,
                   client_id share);
  void mark_used(stored_copy& copy);
  /// A copy that a view holds only loses its content.
  void erase(stored_copy& copy);
  /// Destroys copies until the limits hold.
  void trim();

  /// While a view holds a copy, it counts against the limits of views instead.
  void add_view(stored_copy& copy);
  void remove_view(stored_copy& copy);

  void pack(stored_copy& copy);
  /// Decodes its records. A malformed copy loses its content.
  void unpack(stored_copy& copy);
  /// The least recently used copy that could be packed, or null.
  stored_copy* oldest_unpacked() const {
    return unpacked_.size() == 0 ? nullptr : unpacked_.oldest();
  }

  /// Visits the least recently used first. `visit` must not change the table.
  void each(const std::function<void(stored_copy&)>& visit);
  storage::record_pool& records() { return records_; }
  const storage::record_pool& records() const { return records_; }
  std::size_t bytes() const { return bytes_; }
  bool is_nearly_full() const { return bytes_ > bytes_max_ / 8 * 7; }

private:
  struct by_value {
    std::size_t operator()(const view_content_ptr& content) const {
      return content->tag();
    }
    bool operator()(const view_content_ptr& left,
                    const view_content_ptr& right) const {
      return left->equals(*right);
    }
  };

  void charge(stored_copy& copy);
  void discharge(stored_copy& copy);

  std::size_t bytes_max_;
  std::size_t record_bytes_max_;
  std::function<void(stored_copy&)> on_erase_;
  std::unordered_map<std::string, stored_copy> copies_;
  std::unordered_map<notices::topic, topic_copies> topics_;
  // These three have only the copies that no view holds.
  fair_cache<stored_copy*, std::size_t> charged_; // bytes without the content
  fair_cache<stored_copy*> unpacked_;
  std::unordered_map<view_content_ptr, std::size_t, by_value, by_value> users_;
  storage::record_pool records_;
  std::size_t bytes_ = 0;
  std::string key_buffer_;
};

} // namespace praetor::actors
