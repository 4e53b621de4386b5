#pragma once

// The server's side of view_protocol.hpp. `rpc_server` owns it, and identifies
// each fetch by the number of its call.

#include "actors/serving/open_request.hpp"
#include "actors/serving/serving.hpp"
#include "actors/serving/views/other_tokens.hpp"
#include "actors/serving/views/patch_sender.hpp"
#include "actors/serving/views/sent_bodies.hpp"
#include <set>

namespace praetor::actors {

/// How often subscriptions are checked for outdated stamps.
inline constexpr span stamp_check_interval = std::chrono::milliseconds(250);

class view_publisher {
public:
  view_publisher(const serving_parts& with, std::uint64_t seed)
      : with_(with), bodies_(seed) {}

  /// Registers the request if it fetches a view. Returns null, or the response
  /// to send instead of executing the request.
  http::rendered_ptr begin(const open_request& call,
                           const http::request& request, http::action& action);
  /// Returns true if the response has records, or needs a delta that takes
  /// long. The call is then answered again with the patch or the delta.
  bool defer(const open_request& call, const http::rendered_ptr& response,
             const http::read_source* source);
  /// Ends any call. For a fetch, adds the headers and may replace `body` with a
  /// delta.
  void finish(std::uint64_t call, remote_reply& head,
              sent_bodies::body_ptr& body);
  /// Drops expired bodies and lists, and returns the subscriptions to reset.
  std::set<std::uint64_t> check();
  /// False while `check` has nothing to do.
  bool needs_checks() const;

private:
  struct fetch {
    /// The first is the request's own. The stamps are taken before the read, so
    /// that no later change of the ACLs is missed.
    std::vector<stamped_token> tokens;
    std::uint64_t base = 0;
    client_id client{};
    bool is_subscription = false;
    bool was_deferred = false;
    patch_base records = {};
    std::optional<std::string> scope = {};
    /// Only with other tokens, whose scopes are verified again for the
    /// response.
    std::unique_ptr<const model::read_query> query = {};

    const std::string& token() const { return tokens.front().secret; }
  };

  http::rendered_ptr subscribe(std::uint64_t call, fetch& added,
                               const http::request& request,
                               const http::read_action* read);
  /// Updates the stamps. Returns false if the subscription must be reset.
  bool revalidate(fetch& pending) const;
  void unsubscribe(std::uint64_t call, const std::string& token);
  void report_tokens(const fetch& ended, remote_reply& head) const;

  /// Adds the tokens that were written since the last call to `unchecked_`.
  void note_changed_tokens();

  const serving_parts& with_;
  sent_bodies bodies_;
  std::map<std::uint64_t, fetch> fetches_;
  /// The calls of the subscriptions, by token.
  std::map<std::string, std::set<std::uint64_t>> subscribers_;
  /// What all stamps depended on at the last check, and the tokens at that
  /// time.
  std::optional<std::string> checked_;
  storage::radix_tree<model::acl_token_ptr> checked_tokens_;
  /// The tokens whose stamps the next check must compare.
  std::set<std::string> unchecked_;
};

} // namespace praetor::actors
