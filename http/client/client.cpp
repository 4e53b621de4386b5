#include "http/client/client.hpp"

#include "http/client/causes.hpp"
#include "http/client/curl.hpp"
#include "http/options.hpp"
#include "http/record_path.hpp"
#include "http/uri.hpp"
#include "protocol/base/ascii.hpp"
#include "protocol/base/errors.hpp"
#include "protocol/base/public_text.hpp"
#include "protocol/base/strings.hpp"
#include "protocol/health/wording.hpp"

#include <algorithm>
#include <cctype>
#include <cerrno>
#include <cstring>
#include <memory>

namespace praetor::http::client {
namespace {

// A dead address must not hold up a shell script for minutes.
constexpr long connect_timeout_ms = 30'000;

struct transfer {
  const request* what = nullptr;
  response got;
  CURL* handle = nullptr;
};

std::size_t on_body(char* data, std::size_t size, std::size_t count,
                    void* context) {
  auto& t = *static_cast<transfer*>(context);
  std::string_view bytes(data, size * count);
  long status = 0;
  curl().easy_getinfo(t.handle, CURLINFO_RESPONSE_CODE, &status);
  if (t.what->sink && status == 200)
    return t.what->sink(bytes) ? bytes.size() : 0;
  t.got.body.append(bytes);
  return t.got.body.size() > t.what->response_bytes_max ? 0 : bytes.size();
}

std::size_t on_upload(char* buffer, std::size_t size, std::size_t count,
                      void* context) {
  auto& t = *static_cast<transfer*>(context);
  return t.what->source({buffer, size * count}).value_or(CURL_READFUNC_ABORT);
}

std::size_t on_header(char* data, std::size_t size, std::size_t count,
                      void* context) {
  auto& t = *static_cast<transfer*>(context);
  std::string line(data, size * count);
  auto colon = line.find(':');
  if (colon == std::string::npos)
    return line.size();
  auto name = lower_case(line.substr(0, colon));
  auto first = line.find_first_not_of(" \t", colon + 1);
  auto last = line.find_last_not_of(" \t\r\n");
  if (first != std::string::npos && last != std::string::npos && first <= last)
    t.got.headers[name] = line.substr(first, last - first + 1);
  return line.size();
}

int on_progress(void* context, curl_off_t, curl_off_t, curl_off_t, curl_off_t) {
  auto& t = *static_cast<transfer*>(context);
  return t.what->stop != nullptr && t.what->stop->load() ? 1 : 0;
}

std::string host_without_port(const std::string& host) {
  if (!host.empty() && host[0] == '[')
    return host.substr(0, host.find(']') + 1);
  return host.substr(0, host.find(':'));
}

std::string host_and_port(const settings& how) {
  auto bare = host_without_port(how.host);
  if (bare.size() < how.host.size())
    return how.host;
  return how.host + (how.scheme == "https" ? ":443" : ":80");
}

/// The method as Go's client names it in its errors: "Get", "Put".
std::string method_word(std::string method) {
  for (std::size_t i = 1; i < method.size(); ++i)
    method[i] =
        static_cast<char>(std::tolower(static_cast<unsigned char>(method[i])));
  return method;
}

std::string os_reason(CURL* handle) {
  long number = 0;
  curl().easy_getinfo(handle, CURLINFO_OS_ERRNO, &number);
  return health::system_error_text(number != 0 ? static_cast<int>(number)
                                               : ECONNREFUSED);
}

std::string refused_certificate(CURL* handle, const settings& how,
                                const char* detail) {
  long verified = 0;
  curl().easy_getinfo(handle, CURLINFO_SSL_VERIFYRESULT, &verified);
  auto name = how.tls_server_name.empty() ? host_without_port(how.host)
                                          : how.tls_server_name;
  return health::tls_failure(verified, detail, name);
}

std::string reason(CURL* handle, CURLcode code, const settings& how,
                   const char* detail) {
  switch (code) {
  case CURLE_COULDNT_CONNECT:
    if (!how.socket_path.empty())
      return "dial unix " + how.socket_path + ": connect: " + os_reason(handle);
    return "dial tcp " + host_and_port(how) + ": connect: " + os_reason(handle);
  case CURLE_COULDNT_RESOLVE_HOST:
    return "dial tcp: lookup " + host_without_port(how.host) + ": no such host";
  case CURLE_GOT_NOTHING:
  case CURLE_RECV_ERROR:
    if (auto alert = received_alert(detail); !alert.empty())
      return "EOF: remote error: tls: " + alert;
    return "EOF";
  case CURLE_PEER_FAILED_VERIFICATION:
    return refused_certificate(handle, how, detail);
  case CURLE_OPERATION_TIMEDOUT:
    return "dial tcp " + host_and_port(how) + ": i/o timeout";
  case CURLE_SSL_CONNECT_ERROR:
    if (std::strstr(detail, "wrong version number") != nullptr)
      return "http: server gave HTTP response to HTTPS client";
    return detail;
  default:
    return *detail != '\0' ? detail : curl().easy_strerror(code);
  }
}

void set_security(CURL* handle, const settings& how) {
  auto text = [&](CURLoption option, const std::string& value) {
    if (!value.empty())
      curl().easy_setopt(handle, option, value.c_str());
  };
  const bool has_own_cas = !how.authorities.empty() || !how.ca_path.empty();
  set_default_cas(handle, has_own_cas ? server_trust::callers_cas
                                      : server_trust::system_cas);
  curl_blob trusted{const_cast<char*>(how.authorities.data()),
                    how.authorities.size(), CURL_BLOB_COPY};
  if (!how.authorities.empty())
    curl().easy_setopt(handle, CURLOPT_CAINFO_BLOB, &trusted);
  else
    text(CURLOPT_CAPATH, how.ca_path);
  text(CURLOPT_SSLCERT, how.client_cert);
  text(CURLOPT_SSLKEY, how.client_key);
  curl_blob identity{const_cast<char*>(how.client_pem.data()),
                     how.client_pem.size(), CURL_BLOB_COPY};
  if (!how.client_pem.empty())
    for (auto option : {CURLOPT_SSLCERT_BLOB, CURLOPT_SSLKEY_BLOB})
      curl().easy_setopt(handle, option, &identity);
  if (!how.verify) {
    curl().easy_setopt(handle, CURLOPT_SSL_VERIFYPEER, 0L);
    curl().easy_setopt(handle, CURLOPT_SSL_VERIFYHOST, 0L);
  }
  if (!how.user_and_password.empty()) {
    curl().easy_setopt(handle, CURLOPT_HTTPAUTH, CURLAUTH_BASIC);
    curl().easy_setopt(handle, CURLOPT_USERPWD, how.user_and_password.c_str());
  }
}

void set_request(CURL* handle, transfer& t, char* detail) {
  const auto& what = *t.what;
  curl().easy_setopt(handle, CURLOPT_ERRORBUFFER, detail);
  curl().easy_setopt(handle, CURLOPT_PATH_AS_IS, 1L);
  curl().easy_setopt(handle, CURLOPT_NOSIGNAL, 1L);
  curl().easy_setopt(handle, CURLOPT_CONNECTTIMEOUT_MS, connect_timeout_ms);
  curl().easy_setopt(handle, CURLOPT_TIMEOUT_MS,
                     static_cast<long>(what.timeout.count()));
  curl().easy_setopt(handle, CURLOPT_WRITEFUNCTION, on_body);
  curl().easy_setopt(handle, CURLOPT_WRITEDATA, &t);
  curl().easy_setopt(handle, CURLOPT_HEADERFUNCTION, on_header);
  curl().easy_setopt(handle, CURLOPT_HEADERDATA, &t);
  curl().easy_setopt(handle, CURLOPT_NOPROGRESS, 0L);
  curl().easy_setopt(handle, CURLOPT_XFERINFOFUNCTION, on_progress);
  curl().easy_setopt(handle, CURLOPT_XFERINFODATA, &t);
  if (what.source) {
    curl().easy_setopt(handle, CURLOPT_UPLOAD, 1L);
    curl().easy_setopt(handle, CURLOPT_READFUNCTION, on_upload);
    curl().easy_setopt(handle, CURLOPT_READDATA, &t);
    if (what.source_bytes)
      curl().easy_setopt(handle, CURLOPT_INFILESIZE_LARGE,
                         static_cast<curl_off_t>(*what.source_bytes));
  } else if (what.method == "PUT" || what.method == "POST" ||
             !what.body.empty()) {
    curl().easy_setopt(handle, CURLOPT_POSTFIELDSIZE_LARGE,
                       static_cast<curl_off_t>(what.body.size()));
    curl().easy_setopt(handle, CURLOPT_POSTFIELDS, what.body.data());
  }
  curl().easy_setopt(handle, CURLOPT_CUSTOMREQUEST, what.method.c_str());
}

struct list_deleter {
  void operator()(curl_slist* list) const { curl().slist_free_all(list); }
};
using header_list = std::unique_ptr<curl_slist, list_deleter>;

void add(header_list& list, const std::string& line) {
  list.reset(curl().slist_append(list.release(), line.c_str()));
}

header_list headers_of(const settings& how) {
  header_list list;
  // An empty value keeps curl from sending what it would add by itself.
  for (auto line : {"Expect:", "Content-Type:", "Accept:"})
    add(list, line);
  add(list, "User-Agent: praetor");
  if (!how.token.empty())
    add(list, "X-Consul-Token: " + how.token);
  else if (!how.admin_token.empty() && !how.socket_path.empty())
    add(list, "X-Consul-Token: " + how.admin_token);
  if (!how.tls_server_name.empty())
    add(list, "Host: " + how.host);
  return list;
}

/// Where curl connects: the name that is verified may differ from the host.
std::string target(const client& self, const request& what,
                   header_list& connect_to, CURL* handle) {
  const auto& how = self.how();
  auto url = self.url(what);
  auto start = how.scheme.size() + 3;
  auto slash = url.find('/', start);
  if (!how.socket_path.empty()) {
    curl().easy_setopt(handle, CURLOPT_UNIX_SOCKET_PATH,
                       how.socket_path.c_str());
    curl().easy_setopt(handle, CURLOPT_PROXY, "");
    return how.scheme + "://localhost" + url.substr(slash);
  }
  auto bare = host_without_port(how.host);
  if (!how.proxy_url.empty()) {
    curl().easy_setopt(handle, CURLOPT_PROXY, how.proxy_url.c_str());
    curl().easy_setopt(handle, CURLOPT_NOPROXY, "");
  } else if (!how.uses_proxy || bare == "localhost" || bare == "[::1]" ||
             bare.rfind("127.", 0) == 0)
    curl().easy_setopt(handle, CURLOPT_PROXY, "");
  if (how.scheme == "https" && !how.tls_server_name.empty()) {
    auto there = host_and_port(how);
    add(connect_to, "::" + there);
    curl().easy_setopt(handle, CURLOPT_CONNECT_TO, connect_to.get());
    auto port = there.substr(host_without_port(there).size());
    return "https://" + how.tls_server_name + port + url.substr(slash);
  }
  return url;
}

std::string encode_segment(std::string_view text) {
  std::string encoded;
  for (const char c : encode_name(text))
    encoded += c == '/' ? "%2F" : std::string(1, c);
  return encoded;
}

} // namespace

error unexpected(const response& got) {
  return fail(errc::conflict,
              "Unexpected response code: " + std::to_string(got.status) + " (" +
                  (got.cause.empty() ? got.body : got.cause) + ")");
}

std::string_view denial_in(std::string_view message) {
  constexpr std::string_view opening = "403 (";
  auto start = message.find(opening);
  if (start == std::string_view::npos || !message.ends_with(')'))
    return {};
  message.remove_suffix(1);
  return message.substr(start + opening.size());
}

std::string explanation_of(const response& got) {
  if (!got.cause.empty())
    return got.cause;
  return printable(without_remote_prefix(trimmed(got.body)));
}

error explained(const response& got) {
  auto text = explanation_of(got);
  if (text.empty() || got.status == 403)
    return unexpected(got);
  return fail(errc::conflict,
              text + " (status " + std::to_string(got.status) + ")");
}

api_response to_api_response(result<response> received) {
  if (!received)
    return {.body = received.failure().text};
  api_response converted{static_cast<int>(received->status),
                         std::move(received->body)};
  for (const auto& [name, value] : received->headers)
    converted.headers.push_back({name, value});
  if (auto index = parse_uint(received->headers["x-consul-index"]))
    converted.index = *index;
  return converted;
}

std::string client::url(const request& what) const {
  auto host = how_.socket_path.empty()
                  ? how_.host + how_.path_prefix
                  : percent_encode(how_.socket_path, is_unreserved);
  if (!what.target.empty())
    return how_.scheme + "://" + host + what.target;
  auto out = how_.scheme + "://" + host + encode_record_path(what.path) +
             encode_segment(what.id);
  auto query = what.query;
  std::stable_sort(
      query.begin(), query.end(),
      [](const auto& a, const auto& b) { return a.first < b.first; });
  char mark = '?';
  for (const auto& [name, value] : query) {
    out += mark + encode_query(name) + '=' + encode_query(value);
    mark = '&';
  }
  return out;
}

request client::read(std::string path) const {
  auto out = write("GET", std::move(path));
  if (how_.stale)
    out.query.emplace_back("stale", "");
  return out;
}

request client::write(std::string method, std::string path) const {
  request out;
  out.method = std::move(method);
  out.path = std::move(path);
  if (!how_.datacenter.empty())
    out.query.emplace_back("dc", how_.datacenter);
  if (!how_.name_space.empty())
    out.query.emplace_back("ns", how_.name_space);
  if (!how_.partition.empty())
    out.query.emplace_back("partition", how_.partition);
  return out;
}

result<response> client::call(const request& what) const {
  connection_cache handle;
  return call(what, handle);
}

result<response> client::call(const request& what,
                              connection_cache& handle) const {
  if (!handle)
    handle.reset(curl().easy_init(), curl().easy_cleanup);
  if (!handle)
    return fail(errc::io,
                "failed to initialize the HTTP client: out of memory");
  char detail[CURL_ERROR_SIZE] = {};
  transfer t;
  // The options point into this stack frame.
  const std::unique_ptr<CURL, void (*)(CURL*)> options(handle.get(),
                                                       curl().easy_reset);
  t.what = &what;
  t.handle = handle.get();
  set_request(handle.get(), t, detail);
  set_security(handle.get(), how_);
  auto headers = headers_of(how_);
  for (auto& line : what.headers)
    add(headers, line);
  curl().easy_setopt(handle.get(), CURLOPT_HTTPHEADER, headers.get());
  header_list connect_to;
  auto to = target(*this, what, connect_to, handle.get());
  curl().easy_setopt(handle.get(), CURLOPT_URL, to.c_str());
  auto code = curl().easy_perform(handle.get());
  curl().easy_getinfo(handle.get(), CURLINFO_RESPONSE_CODE, &t.got.status);
  if (t.got.body.size() > what.response_bytes_max)
    return fail(errc::too_large,
                "the response of " + how_.host + " exceeds the limit of " +
                    std::to_string(what.response_bytes_max) + " bytes");
  if (code == CURLE_ABORTED_BY_CALLBACK || code == CURLE_WRITE_ERROR)
    return fail(errc::unavailable, "the request was canceled");
  std::string failure;
  if (code != CURLE_OK)
    failure = method_word(what.method) + " \"" + without_secrets(url(what)) +
              "\": " + reason(handle.get(), code, how_, detail);
  if (how_.observer)
    how_.observer(
        {what, t.got, failure, classify_transfer(handle.get(), code, detail)});
  if (code != CURLE_OK)
    return fail(errc::io, failure);
  t.got.cause = cause_of_status(how_, what, t.got);
  return std::move(t.got);
}

result<response> client::call_ok(const request& what) const {
  auto got = call(what);
  if (got && got->status != 200)
    return unexpected(*got);
  return got;
}

} // namespace praetor::http::client
