#pragma once

// How a client agent learns which of its copies have changed. It names each
// topic once, and then holds one poll at its server. A notice has only a hash
// and an index; the data is read with a token, as usual.

#include "protocol/base/ids.hpp"
#include "protocol/base/time.hpp"
#include "protocol/model/query.hpp"

#include <functional>

namespace praetor::notices {

/// A hash, so a collision only causes a needless read. It is odd for keys.
enum class topic : std::uint32_t { none = 0, highest = UINT32_MAX };

/// For one of the names in `model::topic`.
topic catalog_topic(std::string_view name);
topic key_topic(std::string_view key);
/// Covers all keys with this prefix, and possibly more.
topic prefix_topic(std::string_view prefix);
/// None unless the query is one of the lookups that agents keep current. Its
/// result may depend on further topics; see `model::watched_by`.
topic query_topic(const model::read_query& query);
topic token_topic(std::string_view secret);
/// Any policy, role or template.
topic rules_topic();

/// It is short enough not to be allocated.
inline constexpr std::size_t token_digest_bytes = 15;
/// Stands for the secret in the node's saved answers.
std::string token_digest(const std::string& node_id, const std::string& secret);

void each_topic(const model::change_set& changes,
                const std::function<void(topic)>& visit);

/// A server holds a poll for at most this long.
inline constexpr span poll_wait = std::chrono::seconds(20);
/// More than fit into an agent's store.
inline constexpr std::size_t topics_max = 65'536;

using dated_topics = std::vector<std::pair<topic, modify_index>>;

struct poll {
  std::uint64_t session = 0;      // random
  std::uint64_t number = 0;       // 1 begins the session
  std::uint64_t acknowledged = 0; // the last poll whose report has arrived
  bool waits = false;
  dated_topics added = {}; // each with the log index of the agent's copy
  std::vector<topic> removed = {};
};

struct report {
  /// All changes up to this log index are reported. 0: the session is unknown.
  modify_index position = 0;
  dated_topics changed = {}; // the index may be later than the change
};

std::string encode(const poll& request);
std::string encode(const report& response);
std::optional<poll> decode_poll(std::string_view bytes);
std::optional<report> decode_report(std::string_view bytes);

} // namespace praetor::notices
