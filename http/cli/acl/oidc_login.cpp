#include "http/cli/acl/oidc_login.hpp"

#include "http/auth/oidc_state.hpp"
#include "http/cli/acl/redirect_listener.hpp"
#include "http/cli/child.hpp"
#include "http/json/members.hpp"
#include "http/json/read.hpp"
#include "http/uri.hpp"
#include "protocol/base/public_text.hpp"
#include "protocol/base/uuid.hpp"

#include <openssl/rand.h>

#include <ostream>

namespace praetor::http::cli {
namespace {

result<boost::json::value> post_oidc_step(const client::client& api,
                                          const std::string& step,
                                          const boost::json::object& body) {
  auto post = api.write("POST", "/v1/acl/oidc/" + step);
  post.body = canonical_json(body);
  return fetch(api, post);
}

// The URL is also printed, so a missing browser is not an error. The browser
// outlives this command, and must not hold its output open.
void open_browser(const std::string& url) {
  child_options options;
  options.words = {"/bin/sh", "-c",
                   R"(${BROWSER:-xdg-open} "$0" >/dev/null 2>&1 &)", url};
  options.shell = false;
  if (auto shell = child::start(options))
    shell->wait();
}

// Returns an empty string unless this is a web URL with a state.
std::string state_of_auth_url(const std::string& url) {
  request parsed;
  if (url.starts_with("https://") || url.starts_with("http://"))
    parse_query(std::string_view(url).substr(url.find('?') + 1), parsed.query);
  return std::string(parsed.query_value("state"));
}

result<boost::json::value> redeem_redirect(const client::client& api,
                                           const request& redirect,
                                           boost::json::object parameters) {
  if (redirect.has_query("error"))
    return fail(errc::denied,
                "the provider rejected the login: " +
                    printable(redirect.query_value("error")) + " " +
                    printable(redirect.query_value("error_description")));
  parameters.erase("Meta");
  parameters.erase("RedirectURI");
  parameters["State"] = redirect.query_value("state");
  parameters["Code"] = redirect.query_value("code");
  if (redirect.has_query("iss"))
    parameters["Issuer"] = redirect.query_value("iss");
  return post_oidc_step(api, "callback", parameters);
}

} // namespace

result<boost::json::value> log_in_with_browser(call& c,
                                               const client::client& api,
                                               boost::json::object parameters,
                                               std::string listen_address) {
  constexpr const char* path = "/oidc/callback";
  constexpr int nonce_bytes = 20;
  if (listen_address.empty())
    listen_address = "localhost:8550";
  redirect_listener listener;
  if (auto ok = listener.listen(listen_address); !ok)
    return fail(errc::io, "failed to listen on " + listen_address + ": " +
                              ok.failure().text +
                              "; see -oidc-callback-listen-addr");
  std::string nonce(nonce_bytes, '\0');
  if (RAND_bytes(reinterpret_cast<unsigned char*>(nonce.data()), nonce_bytes) !=
      1)
    return fail(errc::io, "failed to generate a nonce");
  parameters["ClientNonce"] = to_hex(nonce);
  parameters["RedirectURI"] = "http://" + listen_address + path;
  auto started = post_oidc_step(api, "auth-url", parameters);
  if (!started)
    return started;
  auto url = printable(text_of(*started, "AuthURL"));
  auto state = state_of_auth_url(url);
  if (state.empty())
    return bad_input("the agent returned an invalid AuthURL");
  c.to.out
      << "Sign in with your OIDC provider. If no browser opens, visit:\n\n    "
      << url << "\n\n"
      << std::flush;
  open_browser(url);
  auto deadline = std::chrono::steady_clock::now() + oidc_state_lifetime;
  while (auto redirect = listener.next_request(deadline)) {
    // Any web page can send requests here, and must not end the login.
    if (redirect->path != path || redirect->query_value("state") != state) {
      listener.respond("404 Not Found",
                       "This request does not belong to the pending login.");
      continue;
    }
    auto token = redeem_redirect(api, *redirect, parameters);
    if (!token) {
      listener.respond("403 Forbidden",
                       "Failed to sign in: " + token.failure().text);
      return token;
    }
    auto message = "Signed in as " + printable(text_of(*token, "User")) + ".";
    listener.respond("200 OK", message + " You can close this window.");
    c.say(message);
    return token;
  }
  return fail(errc::unavailable, "timed out waiting for the browser");
}

} // namespace praetor::http::cli
