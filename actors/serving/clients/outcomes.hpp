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
  /// Recognizes the lookup of a service or a key.
  void on_routed(const http::request& request, const http::routed& routed,
                 client_id client);
  /// Status 0: the client has given up. If this returns a sample, the caller
  /// passes it to `describe_request`.
  std::optional<health::request_sample> end(const serving_parts& with,
                                            int status, std::string_view body);

private:
  symptoms::outcome classify(int status) const;

  instant slow_at_{};
  symptoms::pending_request pending_;
  std::uint64_t lookup_ = 0; // a hash; 0 for other requests
  symptoms::channel via_ = symptoms::channel::http;
  symptoms::lookup_kind lookup_kind_ = symptoms::lookup_kind::name;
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
