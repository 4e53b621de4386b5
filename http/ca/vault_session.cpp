#include "http/ca/vault_session.hpp"

#include "http/json/read.hpp"
#include "http/pki/certificates.hpp"
#include "http/uri.hpp"
#include "protocol/base/ascii.hpp"

namespace praetor::http::ca {
namespace {

// Applies to tokens with a long TTL or none.
constexpr std::int64_t token_refresh_seconds_max = 3600;

} // namespace

// The files are read for each call, so that replacing them needs no restart.
result<client::external_tls> vault_session::load_tls() const {
  client::external_tls tls{.authorities = settings_.ca_pem,
                           .server_name = settings_.tls_server_name,
                           .verify =
                               !settings_.tls_skip_verify.value_or(false)};
  status loading;
  auto append = [&](std::string& pem, const std::string& path) {
    if (path.empty())
      return;
    if (auto text = io_.read_file(path))
      pem += *text + "\n";
    else
      loading = text.failure();
  };
  append(tls.client_pem, settings_.cert_file);
  append(tls.client_pem, settings_.key_file);
  if (settings_.ca_file.empty() && !settings_.ca_path.empty()) {
    auto files = list_files(settings_.ca_path);
    if (!files)
      return files.failure();
    for (auto& path : *files) {
      std::string pem;
      append(pem, path);
      if (!parse_certificates(pem).empty())
        tls.authorities += pem;
    }
    if (tls.authorities.empty())
      return bad_input("CAPath has no certificates: " + settings_.ca_path);
  } else {
    append(tls.authorities, settings_.ca_file);
  }
  if (!loading)
    return loading.failure();
  return tls;
}

result<boost::json::value>
vault_session::send(const char* method, const std::string& name_space,
                    const std::string& path, const boost::json::object& body) {
  if (io_.unix_seconds() == outage_at_)
    return outage_;
  auto tls = load_tls();
  if (!tls)
    return named("failed to load the TLS files for Vault", tls.failure());
  client::external_request message{
      method,
      client::url_with_path(settings_.address, "/v1/" + encode_path(path)),
      {{"X-Vault-Request", "true"}, {"Content-Type", "application/json"}},
      body.empty() ? "" : canonical_json(body),
      *std::move(tls)};
  message.headers.insert(settings_.headers.begin(), settings_.headers.end());
  message.proxy_url = settings_.proxy_url;
  message.timeout = settings_.timeout;
  if (!token_.empty())
    message.headers["X-Vault-Token"] = token_;
  if (!name_space.empty())
    message.headers["X-Vault-Namespace"] = name_space;
  auto reply = io_.send(message);
  // A standby redirects to the active node. The token never goes from HTTPS to
  // plain HTTP.
  if (reply && reply->status == 307 &&
      !settings_.disables_redirects.value_or(false) &&
      (message.url.starts_with("http://") ||
       reply->headers["location"].starts_with("https://"))) {
    message.url = reply->headers["location"];
    reply = io_.send(message);
  }
  if (!reply) {
    outage_at_ = io_.unix_seconds();
    outage_ = reply.failure();
    return outage_;
  }
  auto document = parse_json(reply->body);
  if (reply->status / 100 == 2)
    return document ? *std::move(document) : boost::json::value(reply->body);
  // API clients choose the address and see this error, so it must not reveal
  // what a service other than Vault has answered.
  reply->body =
      document && client::value_at_path(*document, "errors").is_array()
          ? canonical_json(client::value_at_path(*document, "errors"))
          : "the response is not from Vault";
  return client::status_error(message, *reply);
}

void vault_session::schedule_refresh(const boost::json::value& ttl) {
  auto seconds = whole_number(ttl);
  refresh_at_ = io_.unix_seconds() +
                (seconds > 0 ? std::min(seconds / 2, token_refresh_seconds_max)
                             : token_refresh_seconds_max);
}

status vault_session::log_in() {
  token_.clear();
  refresh_at_ = 0;
  auto fields = settings_.login.fields;
  for (auto& [field, path] : settings_.login.files) {
    auto text = io_.read_file(path);
    if (!text)
      return named("failed to log in to Vault", text.failure());
    fields[field] = trimmed(*text);
  }
  auto reply = send("PUT", settings_.name_space, settings_.login.path, fields);
  if (!reply)
    return named("failed to log in to Vault", reply.failure());
  token_ = client::text_at_path(*reply, "auth/client_token");
  if (token_.empty())
    return fail(errc::io,
                "failed to log in to Vault: the response has no token");
  schedule_refresh(client::value_at_path(*reply, "auth/lease_duration"));
  return {};
}

status vault_session::renew_token() {
  auto token = send("GET", settings_.name_space, "auth/token/lookup-self");
  if (!token)
    return named("failed to look up the Vault token", token.failure());
  if (client::value_at_path(*token, "data/renewable") != true) {
    schedule_refresh(client::value_at_path(*token, "data/ttl"));
    return {};
  }
  auto renewed = send("PUT", settings_.name_space, "auth/token/renew-self");
  if (!renewed)
    return named("failed to renew the Vault token", renewed.failure());
  schedule_refresh(client::value_at_path(*renewed, "auth/lease_duration"));
  return {};
}

status vault_session::refresh_token() {
  if (io_.unix_seconds() < refresh_at_)
    return {};
  if (token_.empty())
    return log_in();
  auto renewal = renew_token();
  bool has_expired = !renewal && renewal.failure().code == errc::denied;
  return has_expired && !settings_.login.path.empty() ? log_in() : renewal;
}

result<boost::json::value>
vault_session::call(const char* method, const std::string& name_space,
                    const std::string& path, const boost::json::object& body) {
  // A token whose renewal has failed may still be valid.
  if (auto refreshed = refresh_token(); !refreshed && token_.empty())
    return refreshed.failure();
  auto reply = send(method, name_space, path, body);
  if (reply || reply.failure().code != errc::denied ||
      settings_.login.path.empty())
    return reply;
  // Vault gives the same status for a revoked token as for a missing
  // permission.
  auto denied_token = token_;
  refresh_at_ = 0;
  if (auto refreshed = refresh_token(); !refreshed)
    return refreshed.failure();
  return token_ == denied_token ? reply : send(method, name_space, path, body);
}

} // namespace praetor::http::ca
