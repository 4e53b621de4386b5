#include "protocol/lookups/notices.hpp"

#include "protocol/base/blake2b.hpp"
#include "protocol/base/bytes.hpp"
#include "protocol/base/strings.hpp"

namespace praetor::notices {

namespace {

// Each write of a key changes this many directories, besides the root.
constexpr int directory_depth_max = 3;

topic topic_of(std::uint64_t hash, bool is_key) {
  const auto folded = static_cast<std::uint32_t>(hash ^ (hash >> 32U));
  return topic{is_key ? folded | 1U : std::max(folded & ~1U, 2U)};
}

void each_directory(std::string_view key, const auto& visit) {
  std::size_t end = 0;
  for (int depth = 0; depth <= directory_depth_max; ++depth) {
    visit(topic_of(fnv1a(key.substr(0, end)) * 3, true));
    end = key.find('/', end) + 1;
    if (end == 0)
      return;
  }
}

void write_topics(byte_writer& output, const dated_topics& topics) {
  output.varint(topics.size());
  for (auto [id, index] : topics) {
    output.u32(static_cast<std::uint32_t>(id));
    output.varint(index);
  }
}

bool read_topics(byte_reader& input, dated_topics& topics) {
  const auto count = input.count();
  if (count > topics_max)
    return false;
  topics.resize(count);
  for (auto& [id, index] : topics) {
    id = topic{input.u32()};
    index = input.varint();
  }
  return !input.failed();
}

} // namespace

topic catalog_topic(std::string_view name) {
  return topic_of(fnv1a(name), false);
}

topic key_topic(std::string_view key) {
  return topic_of(fnv1a(key), true);
}

topic prefix_topic(std::string_view prefix) {
  auto deepest = topic::none;
  each_directory(prefix, [&](topic id) { deepest = id; });
  return deepest;
}

topic query_topic(const model::read_query& query) {
  using enum model::query_kind;
  if (!query.peer.empty())
    return topic::none;
  switch (query.kind) {
  case kv_get:
    return key_topic(query.name);
  case kv_list:
  case kv_keys:
    return prefix_topic(query.name);
  case catalog_nodes:
  case catalog_node:
  case catalog_services:
  case catalog_service:
  case health_node:
  case health_checks:
  case health_service:
    return catalog_topic(watched_by(query).topics.front());
  case health_state: // a check that leaves one state enters another
    return catalog_topic(model::topic::all_checks);
  default:
    return topic::none;
  }
}

topic token_topic(std::string_view secret) {
  return topic_of(byte_reader(blake2b_256(secret)).u64(), false);
}

topic rules_topic() {
  return catalog_topic("rules:");
}

std::string token_digest(const std::string& node_id,
                         const std::string& secret) {
  return blake2b_256(node_id + secret).substr(0, token_digest_bytes);
}

void each_topic(const model::change_set& changes,
                const std::function<void(topic)>& visit) {
  // A service's checks belong to the service, so that a copy has one topic.
  const auto health = model::topic::service_health("");
  for (const auto& name : changes.topics)
    visit(name.starts_with(health)
              ? catalog_topic(model::topic::service(name.substr(health.size())))
              : catalog_topic(name));
  for (const auto& key : changes.keys) {
    visit(key_topic(key));
    each_directory(key, visit);
  }
}

std::string encode(const poll& request) {
  std::string bytes;
  byte_writer output(bytes);
  output.u64(request.session);
  output.varint(request.number);
  output.varint(request.acknowledged);
  output.boolean(request.waits);
  write_topics(output, request.added);
  output.varint(request.removed.size());
  for (auto id : request.removed)
    output.u32(static_cast<std::uint32_t>(id));
  return bytes;
}

std::string encode(const report& response) {
  std::string bytes;
  byte_writer output(bytes);
  output.varint(response.position);
  write_topics(output, response.changed);
  return bytes;
}

std::optional<poll> decode_poll(std::string_view bytes) {
  byte_reader input(bytes);
  poll request{input.u64(), input.varint(), input.varint(), input.boolean()};
  if (!read_topics(input, request.added))
    return std::nullopt;
  const auto count = input.count();
  if (count > topics_max)
    return std::nullopt;
  request.removed.resize(count);
  for (auto& id : request.removed)
    id = topic{input.u32()};
  return input.failed() ? std::nullopt : std::optional(std::move(request));
}

std::optional<report> decode_report(std::string_view bytes) {
  byte_reader input(bytes);
  report response{input.varint()};
  if (!read_topics(input, response.changed))
    return std::nullopt;
  return response;
}

} // namespace praetor::notices
