#pragma once

// Counts the outcome of an API request for `doctor`.

#include "actors/base/symptoms.hpp"
#include "actors/serving/serving.hpp"

namespace praetor::http {
struct routed;
}

namespace praetor::actors {

class outcome_watch {
public:
  /// Does nothing if the request is watched already, or is one of doctor's.
  void begin(const serving_parts& with, const http::request& request,
             symptoms::channel via);
  /// Recognizes the lookup of a service, a key or a prepared query. If this
  /// returns true, the caller calls `await_name`.
  bool on_routed(const serving_parts& with, const http::request& request,
                 const http::routed& routed, client_id client);
  /// Reports a blocking query for a vanished service until the query ends.
  void await_name(const serving_parts& with, const model::author& sender,
                  client_id client, const http::request& request);
  /// Status 0: the client has given up. If this returns a sample, the caller
  /// passes it to `describe_request`.
  std::optional<health::request_sample> end(const serving_parts& with,
                                            int status, std::string_view body);

private:
  enum class target : std::uint8_t { none, service, key, prepared_query };

  static target target_of(const http::routed& routed);
  symptoms::outcome classify(int status) const;
  bool has_result(std::string_view body) const;

  instant slow_at_{};
  symptoms::pending_request pending_;
  symptoms::waiting_lookup waiting_;
  std::uint64_t lookup_ = 0; // a hash, if there is a target
  symptoms::channel via_ = symptoms::channel::http;
  target target_ = target::none;
  bool is_active_ = false;
  bool is_put_ = false;
  bool reports_health_ = false;
  bool expects_denials_ = false;
};

/// Adds the client to the sample, and records it. `request` may be null.
void describe_request(const serving_parts& with, health::request_sample sample,
                      const model::author& sender, client_id client,
                      const http::request* request);

} // namespace praetor::actors
