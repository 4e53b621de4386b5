#pragma once

// What a view stores, and how it is read from a server's reply.

#include "actors/lookups/store/grant_table.hpp"
#include "actors/lookups/views/instance_array.hpp"
#include "actors/messages/remote.hpp"
#include "http/rendered.hpp"
#include "storage/state/views/record_patch.hpp"

#include <mutex>

namespace praetor::actors {

/// A response that all threads share, with a body or with records, and the
/// forms that are derived from it on first use.
class view_content {
public:
  explicit view_content(http::rendered_ptr response,
                        const view_content* previous = nullptr);

  const http::rendered_ptr& response() const { return response_; }
  /// The `body_tag`, or a hash of the records.
  std::uint64_t tag() const { return tag_; }
  bool equals(const view_content& other) const;
  /// Must precede any use of `response()->compressed()`, whose first call is
  /// not thread-safe.
  void compress() const;
  /// The instances for DNS; null without records.
  std::shared_ptr<const dns::service_entries> entries() const {
    return instances_ ? instances_->entries_of(response_->records) : nullptr;
  }
  /// For the last result of `entries`; see `dns::catalogue_view::reach`.
  std::optional<model::proximity> reach(const model::instance_subset& subset,
                                        const dns::settings& rules) const {
    return instances_ ? instances_->reach(response_->records, subset, rules)
                      : std::nullopt;
  }

private:
  http::rendered_ptr response_;
  std::uint64_t tag_;
  std::shared_ptr<instance_array> instances_; // of the records
  mutable std::once_flag compressed_;
};

using view_content_ptr = std::shared_ptr<const view_content>;

/// Whether it has only some of the instances of a huge service.
bool is_sample(const view_content& service);

/// A server's reply to a fetch.
struct view_snapshot {
  view_content_ptr content;
  std::optional<http::read_source> source;
  modify_index index = 0; // 0: the response has none, so it cannot block
  std::string version;    // empty: the server cannot send a delta against it
  std::string stamp;      // of the token's rights
  std::string scope;      // empty: the token needs its own subscription
  copy_rights rights;
  modify_index through = 0; // see `stored_copy`
  std::uint32_t era = 0;    // of the log that `through` refers to
  /// The patches in a row that were for another version of the records.
  int misfits = 0;

  model::record_set_ptr records() const {
    return content ? content->response()->records : nullptr;
  }
};

/// Names what the agent has, so that the server can send only the difference.
void add_base_headers(const view_snapshot& held, remote_request& fetch);

/// Accounts for a new response. It may return an error instead.
using response_budget =
    std::function<http::rendered_ptr(const http::rendered_ptr&)>;

/// Returns nothing if the reply is a difference that does not fit `previous`.
/// An unchanged response has the same `content` as `previous`.
std::optional<view_snapshot> read_view_reply(const remote_reply& reply,
                                             const view_snapshot& previous,
                                             const response_budget& budget,
                                             const storage::record_pool& pool,
                                             instant now);

} // namespace praetor::actors
