#pragma once

#include "http/ca/vault_settings.hpp"
#include "http/client/external.hpp"

namespace praetor::http::ca {

/// A blocking client of Vault's API that keeps its token valid.
class vault_session {
public:
  vault_session(vault_settings settings, client::external_io io)
      : settings_(std::move(settings)), io_(std::move(io)),
        token_(settings_.token) {}

  const vault_settings& settings() const { return settings_; }

  /// Renews the token once half of its TTL has passed. With an auth method,
  /// logs in if there is no token or if it has expired.
  status refresh_token();

  /// Calls `/v1/PATH`. A response that is not JSON is returned as a string.
  /// Status 404 is `errc::not_found`.
  result<boost::json::value> call(const char* method,
                                  const std::string& name_space,
                                  const std::string& path,
                                  const boost::json::object& body = {});

private:
  result<boost::json::value> send(const char* method,
                                  const std::string& name_space,
                                  const std::string& path,
                                  const boost::json::object& body = {});
  result<client::external_tls> load_tls() const;
  status log_in();
  status renew_token();
  void schedule_refresh(const boost::json::value& ttl);

  vault_settings settings_;
  client::external_io io_;
  std::string token_;
  std::int64_t refresh_at_ = 0; // Unix time in seconds
  /// The last connection failure, which also answers the calls right after it.
  /// Otherwise each queued call would wait for its own timeout.
  error outage_;
  std::int64_t outage_at_ = -1;
};

} // namespace praetor::http::ca
