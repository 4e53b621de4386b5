#include "http/auth/key_cache.hpp"

#include "http/json/read.hpp"

#include <algorithm>

namespace praetor::http {
namespace {

// A maintenance page with status 200 must not replace the keys.
bool is_key_document(const api_answer& response) {
  if (response.status != 200)
    return false;
  auto value = parse_json(response.body);
  auto* object = value ? value->if_object() : nullptr;
  return object && (object->contains("keys") || object->contains("jwks_uri"));
}

api_answer cached_response(const std::string& body) {
  return {.status = 200, .body = body, .is_cached = true};
}

} // namespace

key_cache::document* key_cache::usable_document(const api_call& call,
                                                instant now) {
  if (call.cache != cache_mode::prefer && call.cache != cache_mode::refetch)
    return nullptr;
  auto found = documents_.find({call.url, call.authority});
  bool is_usable = found != documents_.end() &&
                   now - found->second.fetched < key_stale_time_max;
  return is_usable ? &found->second : nullptr;
}

std::optional<api_answer> key_cache::find(const api_call& call, instant now) {
  auto* cached = usable_document(call, now);
  if (!cached)
    return std::nullopt;
  bool is_fresh = call.cache == cache_mode::prefer &&
                  now - cached->fetched < key_fresh_time;
  bool is_throttled =
      cached->refetched && now - *cached->refetched < key_refetch_interval;
  if (is_fresh || is_throttled)
    return cached_response(cached->body);
  cached->refetched = now;
  return std::nullopt;
}

api_answer key_cache::on_response(const api_call& call, api_answer response,
                                  instant now) {
  if (call.cache == cache_mode::bypass)
    return response;
  if (!is_key_document(response)) {
    auto* cached = usable_document(call, now);
    if (!cached)
      return response;
    cached->refetched = now; // the attempt may have lasted until its timeout
    auto stale = cached_response(cached->body);
    stale.refresh_failure = !response.failure.empty()
                                ? response.failure
                                : "invalid response with status " +
                                      std::to_string(response.status) +
                                      " from " + call.url;
    return stale;
  }
  auto& stored = documents_[{call.url, call.authority}];
  stored.body = response.body;
  stored.fetched = now;
  if (documents_.size() > key_documents_max)
    documents_.erase(std::min_element(
        documents_.begin(), documents_.end(),
        [](auto& a, auto& b) { return a.second.fetched < b.second.fetched; }));
  return response;
}

} // namespace praetor::http
