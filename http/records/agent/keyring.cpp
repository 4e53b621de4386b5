#include "http/records/agent/keyring.hpp"

#include "http/json/write.hpp"
#include "http/replies.hpp"

namespace praetor::http {
namespace {

// Precedes each item in the multi-error text of Consul.
constexpr std::string_view error_bullet = "\n\t* ";

void write_key_counts(json_writer& json,
                      const std::map<std::string, std::size_t>& counts) {
  // Consul sorts by the base64 form, which orders differently than raw bytes.
  std::map<std::string, std::size_t> by_base64;
  for (auto& [key, count] : counts) {
    std::string quoted;
    json_writer(quoted, false).base64(key);
    by_base64[quoted.substr(1, quoted.size() - 2)] = count;
  }
  json.begin_object();
  for (auto& [key, count] : by_base64) {
    json.key_text(key);
    json.number(static_cast<std::uint64_t>(count));
  }
  json.end_object();
}

void write_pool_keys(json_writer& json, const std::string& datacenter,
                     const keyring_pool_result& pool) {
  json.begin_object();
  json.field("WAN", pool.is_wan);
  json.field("Datacenter", datacenter);
  json.field("Segment", "");
  json.key("Keys");
  write_key_counts(json, pool.keys);
  json.key("PrimaryKeys");
  write_key_counts(json, pool.primary_keys);
  json.key("NumNodes");
  json.number(static_cast<std::uint64_t>(pool.members));
  json.end_object();
}

// Splits another datacenter's multi-error text into its items.
void add_remote_errors(const std::string& text,
                       std::vector<std::string>& errors) {
  auto add = [&](std::string item) {
    while (item.ends_with('\n'))
      item.pop_back();
    errors.push_back(std::move(item));
  };
  auto bullet = text.find(error_bullet);
  if (bullet == text.npos)
    add(text);
  while (bullet != text.npos) {
    auto start = bullet + error_bullet.size();
    bullet = text.find(error_bullet, start);
    add(text.substr(start, bullet - start));
  }
}

std::vector<std::string> keyring_errors(const keyring_results& results) {
  std::vector<std::string> errors;
  for (auto& pool : results.pools) {
    auto name = pool.is_wan ? "WAN" : results.datacenter + " (LAN)";
    if (!pool.pool_error.empty())
      errors.push_back(name + " error: " + pool.pool_error);
    else if (!pool.member_errors.empty())
      errors.push_back(
          name + " error: " + std::to_string(pool.member_errors.size()) + "/" +
          std::to_string(pool.members) + " nodes reported failure");
    for (auto& [member, text] : pool.member_errors)
      errors.emplace_back(member).append(": ").append(text);
  }
  for (auto& remote : results.remote_datacenters)
    if (remote.status != 200)
      add_remote_errors(remote.body, errors);
  return errors;
}

std::string format_multi_error(const std::vector<std::string>& errors) {
  auto text = std::to_string(errors.size()) +
              (errors.size() == 1 ? " error" : " errors") + " occurred:";
  for (auto& item : errors)
    text.append(error_bullet).append(item);
  return text + "\n\n";
}

// The objects of other datacenters' arrays, each preceded by a comma. They are
// copied as text, so that fields of newer releases survive.
std::string remote_pool_objects(const keyring_results& results, bool pretty) {
  std::string objects;
  for (auto& remote : results.remote_datacenters) {
    auto first = remote.body.find('{');
    auto last = remote.body.rfind('}');
    if (last != std::string::npos && first < last)
      objects.append(pretty ? ",\n    " : ",")
          .append(remote.body, first, last + 1 - first);
  }
  return objects;
}

} // namespace

rendered_ptr render_keyring(const keyring_results& results, bool lists_keys,
                            bool pretty) {
  PRAETOR_ASSERT(!results.pools.empty());
  if (auto errors = keyring_errors(results); !errors.empty())
    return error_reply(500, format_multi_error(errors));
  if (!lists_keys)
    return empty_reply(200);
  std::string body;
  json_writer json(body, pretty);
  json.begin_array();
  for (auto& pool : results.pools)
    write_pool_keys(json, results.datacenter, pool);
  json.end_array();
  body.insert(body.rfind('}') + 1, remote_pool_objects(results, pretty));
  return json_reply(std::move(body), pretty);
}

std::string encode_keyring_request(const std::string& key) {
  std::string body;
  json_writer json(body, false);
  json.begin_object();
  json.key("Key");
  json.base64(key);
  json.end_object();
  return body;
}

} // namespace praetor::http
