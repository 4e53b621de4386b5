#include "actors/probes/http_probe.hpp"

#include "actors/net/http_proxy.hpp"
#include "actors/probes/body_matcher.hpp"
#include "actors/probes/http_driver.hpp"
#include "http/pattern.hpp"

#include <strings.h>
#include <sys/socket.h>

#include <algorithm>
#include <cstdint>
#include <utility>

namespace praetor::io {
namespace {

/// As many redirects as browsers of old followed; more are a loop.
constexpr int redirects_max = 10;

constexpr const char* no_headers_in_time =
    "context deadline exceeded (Client.Timeout exceeded while awaiting "
    "headers)";

/// The longest status line that is repeated, in bytes: "404 Not Found".
constexpr std::size_t status_line_max = 256;

/// Longer than any timeout that makes sense, in milliseconds: the run's own
/// timer is the one that ends it. The largest that libcurl takes.
constexpr long connect_timeout_ms_max = INT32_MAX;

using url_handle = std::unique_ptr<CURLU, curl_deleter>;

url_handle parse_url(const std::string& text) {
  url_handle url(curl().url());
  if (!url)
    return nullptr;
  auto code = curl().url_set(url.get(), CURLUPART_URL, text.c_str(),
                             CURLU_URLENCODE | CURLU_ALLOW_SPACE);
  return code == CURLUE_OK ? std::move(url) : nullptr;
}

// A port alone, as in "http://:8080/", means this machine.
std::string with_default_host(std::string url) {
  for (std::string_view start : {"http://:", "https://:"})
    if (url.starts_with(start))
      url.insert(start.size() - 1, "localhost");
  return url;
}

std::string part(const url_handle& url, CURLUPart which, unsigned flags = 0) {
  char* text = nullptr;
  if (curl().url_get(url.get(), which, &text, flags) != CURLUE_OK)
    return {};
  std::string out = text;
  curl().free(text);
  return out;
}

// "web.example:80" for both "http://WEB.example/" and "http://web.example:80".
std::string endpoint_of(const url_handle& url) {
  auto host = part(url, CURLUPART_HOST);
  std::transform(host.begin(), host.end(), host.begin(), [](char c) {
    return c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c;
  });
  return host + ":" + part(url, CURLUPART_PORT, CURLU_DEFAULT_PORT);
}

std::string scheme(const url_handle& url) {
  return part(url, CURLUPART_SCHEME);
}

bool is_https(const url_handle& url) {
  return scheme(url) == "https";
}

bool is_same_name(std::string_view a, std::string_view b) {
  return a.size() == b.size() && strncasecmp(a.data(), b.data(), a.size()) == 0;
}

// Whether the redirect only asks for the same by TLS, at the usual ports.
bool is_upgrade(const url_handle& from, const url_handle& to) {
  auto port = [](auto& url) {
    return part(url, CURLUPART_PORT, CURLU_DEFAULT_PORT);
  };
  return is_same_name(part(from, CURLUPART_HOST), part(to, CURLUPART_HOST)) &&
         !is_https(from) && is_https(to) && port(from) == "80" &&
         port(to) == "443";
}

// What is a secret between us and the host that was meant (RFC 9110, section
// 15.4).
bool is_secret_header(std::string_view name) {
  for (auto one : {"Authorization", "Cookie", "Cookie2", "Www-Authenticate"})
    if (is_same_name(name, one))
      return true;
  return false;
}

class http_run final : public http_transfer {
public:
  http_run(std::shared_ptr<http_prober::driver> with,
           http_probe_options options, probe_callback done)
      : http_transfer(std::move(with), options.timeout, std::move(done)),
        options_(std::move(options)), body_(options_.output_max_size) {
    if (options_.method.empty())
      options_.method = "GET";
    method_ = options_.method;
  }

protected:
  void on_transfer_end(CURLcode code) override {
    // Once there is an answer, a body that breaks off does not change it.
    if (!has_headers_ || (options_.is_call && code != CURLE_OK))
      return fail(error_text(failure(code)));
    if (matcher_ && code != CURLE_OK)
      body_error_ = failure(code);
    long status = 0;
    curl().easy_getinfo(easy(), CURLINFO_RESPONSE_CODE, &status);
    if (options_.expected.lists(static_cast<int>(status)))
      return answer();
    bool moved = status == 301 || status == 302 || status == 303;
    if (moved || status == 307 || status == 308)
      return on_redirect(status, moved);
    answer();
  }

  void begin() override {
    auto url = with_default_host(options_.url);
    auto good = health::check_request(method_, url, options_.headers);
    if (!good)
      return fail(good.failure().text);
    if (!options_.expected.body.empty()) {
      auto pattern = health::compile_expect_body(options_.expected.body,
                                                 http::compile_body_pattern);
      if (!pattern)
        return fail(pattern.failure().text);
      matcher_.emplace(*pattern);
    }
    url_ = parse_url(url);
    if (!url_ || !prepare(options_.tls))
      return fail(error_text("failed to prepare the HTTP request"));
    set_callbacks();
    if (!options_.authority.empty())
      trust_only({.pem = options_.authority});
    if (options_.reuses_connections)
      reuse_connections();
    send();
  }

  void on_timeout() override {
    if (matcher_ && matcher_->is_matching())
      return; // the response arrived in time
    body_error_ = "timeout while reading it";
    if (has_headers_ && !options_.is_call)
      return answer();
    fail(error_text(no_headers_in_time));
  }

private:
  void set_callbacks() {
    set(CURLOPT_HTTP_VERSION, static_cast<long>(CURL_HTTP_VERSION_1_1));
    set(CURLOPT_ACCEPT_ENCODING, "gzip");
    set(CURLOPT_CONNECTTIMEOUT_MS, connect_timeout_ms_max);
    set(CURLOPT_HEADERFUNCTION, &http_run::on_header);
    set(CURLOPT_HEADERDATA, this);
    set(CURLOPT_WRITEFUNCTION, &http_run::on_body);
    set(CURLOPT_WRITEDATA, this);
    set(CURLOPT_OPENSOCKETFUNCTION, &http_run::on_open);
    set(CURLOPT_OPENSOCKETDATA, this);
  }

  bool has_header(std::string_view name) const {
    return std::any_of(
        options_.headers.begin(), options_.headers.end(),
        [&](auto& one) { return is_same_name(one.first, name); });
  }

  void build_headers() {
    headers_.reset();
    auto add = [&](const std::string& line) { append(headers_, line); };
    for (auto& [name, values] : options_.headers)
      for (auto& value : values)
        // The semicolon is libcurl's way to send a header without a value.
        add(value.empty() ? name + ";" : name + ": " + value);
    if (!has_header("User-Agent"))
      add("User-Agent: Consul Health Check");
    if (!has_header("Accept"))
      add("Accept: text/plain, text/*, */*");
    if (is_renamed() && !has_header("Host"))
      add("Host: " + host_header());
    if (!has_header("Connection") && !options_.reuses_connections)
      add("Connection: close");
    // What libcurl would add of its own for a body.
    if (!has_header("Content-Type"))
      add("Content-Type:");
    if (!has_header("Expect"))
      add("Expect:");
  }

  void set_method() {
    bool sends = method_ == "POST" || method_ == "PUT" || method_ == "PATCH";
    set(CURLOPT_HTTPGET, 1L);
    if (method_ == "HEAD") {
      set(CURLOPT_NOBODY, 1L);
    } else if (sends || !options_.body.empty()) {
      set(CURLOPT_POSTFIELDS, options_.body.c_str());
      set(CURLOPT_POSTFIELDSIZE_LARGE,
          static_cast<curl_off_t>(options_.body.size()));
    }
    set(CURLOPT_CUSTOMREQUEST, method_.c_str());
  }

  void send() {
    status_line_.clear();
    dialled_.clear();
    body_.clear();
    body_error_.clear();
    if (matcher_)
      matcher_->clear();
    has_headers_ = false;
    build_headers();
    set_target();
    set(CURLOPT_HTTPHEADER, headers_.get());
    set_method();
    if (options_.uses_proxy)
      set_proxy();
    // A proxy looks up the host itself.
    begin_transfer(is_proxied_ ? "" : host_to_call(), port_to_call());
  }

  void set_proxy() {
    auto proxy =
        proxy_from_environment(is_https(url_), host_to_call(), port_to_call());
    is_proxied_ = !proxy.empty();
    set(CURLOPT_PROXY, proxy.c_str());
    set(CURLOPT_NOPROXY, "");
    set(CURLOPT_SUPPRESS_CONNECT_HEADERS, 1L);
  }

  // Empty if the proxy is not at fault. libcurl's details are left out, since
  // they may hold the proxy's password.
  std::string proxy_failure(CURLcode code) const {
    long status = 0;
    curl().easy_getinfo(easy(), CURLINFO_HTTP_CONNECTCODE, &status);
    if (status >= 300)
      return "proxyconnect tcp: status " + std::to_string(status);
    if (code == CURLE_COULDNT_CONNECT || code == CURLE_COULDNT_RESOLVE_PROXY)
      return std::string("proxyconnect tcp: ") + curl().easy_strerror(code);
    return {};
  }

  // The target goes by another name in TLS, which is taken from the URL.
  bool is_renamed() const {
    return is_https(url_) && !server_name(options_.tls).empty();
  }

  std::string host_header() const {
    auto port = part(url_, CURLUPART_PORT);
    auto host = part(url_, CURLUPART_HOST);
    return port.empty() ? host : host + ":" + port;
  }

  void set_target() {
    if (!is_renamed()) {
      set(CURLOPT_CURLU, url_.get());
      return;
    }
    auto name = server_name(options_.tls);
    if (!accept_server_name(name))
      return;
    if (name.find(':') != name.npos)
      name = "[" + name + "]";
    renamed_ = parse_url(part(url_, CURLUPART_URL));
    if (!renamed_ || curl().url_set(renamed_.get(), CURLUPART_HOST,
                                    name.c_str(), 0) != CURLUE_OK)
      return reject("tls: invalid TLSServerName " + health::quote(name));
    set(CURLOPT_CURLU, renamed_.get());
    call(host_to_call(), port_to_call());
  }

  std::string host_to_call() const {
    auto host = part(url_, CURLUPART_HOST);
    return host.starts_with('[') ? host.substr(1, host.size() - 2) : host;
  }
  std::string port_to_call() const {
    return part(url_, CURLUPART_PORT, CURLU_DEFAULT_PORT);
  }

  // Where to, as the server says; nothing when it does not.
  std::string location() const {
    curl_header* found = nullptr;
    curl().easy_header(easy(), "Location", 0, CURLH_HEADER, -1, &found);
    return found ? found->value : "";
  }

  void on_redirect(long status, bool may_change_method) {
    auto next = location();
    if (!options_.follows_redirects || (next.empty() && !may_change_method))
      return answer();
    if (next.empty())
      return fail(error_text(std::to_string(status) +
                             " response missing Location header"));
    auto target = resolve(next);
    if (!target || (!is_near(target) && !rules().redirect_other_hosts))
      return answer();
    if (options_.is_call && is_https(url_) && !is_https(target))
      return fail(error_text("refusing a redirect from https to http"));
    if (++redirects_ > redirects_max)
      return fail(
          health::request_error(method_, next, "stopped after 10 redirects"));
    if (!is_near(target))
      std::erase_if(options_.headers,
                    [](auto& one) { return is_secret_header(one.first); });
    if (may_change_method && method_ != "HEAD" && method_ != "GET") {
      method_ = "GET";
      options_.body.clear();
    }
    url_ = std::move(target);
    send();
  }

  // From here, as links are read.
  url_handle resolve(const std::string& next) const {
    auto target = parse_url(part(url_, CURLUPART_URL));
    if (!target ||
        curl().url_set(target.get(), CURLUPART_URL, next.c_str(),
                       CURLU_URLENCODE | CURLU_ALLOW_SPACE) != CURLUE_OK)
      return nullptr;
    return scheme(target) == "http" || is_https(target) ? std::move(target)
                                                        : nullptr;
  }

  bool is_near(const url_handle& target) const {
    return endpoint_of(target) == endpoint_of(url_) || is_upgrade(url_, target);
  }

  void answer() {
    long code = 0;
    curl().easy_getinfo(easy(), CURLINFO_RESPONSE_CODE, &code);
    if (curl_off_t delay = 0;
        options_.on_retry_after &&
        curl().easy_getinfo(easy(), CURLINFO_RETRY_AFTER, &delay) == CURLE_OK &&
        delay > 0)
      options_.on_retry_after(
          std::chrono::seconds(std::min<curl_off_t>(delay, INT32_MAX)));
    if (options_.is_call && body_.total() > body_.last().size())
      return fail(error_text("the response exceeds the limit of " +
                             std::to_string(options_.output_max_size) +
                             " bytes"));
    if (options_.is_call)
      return finish({std::to_string(code), std::string(body_.last())});
    auto conclude = [this, status = static_cast<int>(code)](
                        const health::body_verdict& body) {
      if (matcher_)
        observer.on_work(matcher_->pool_time());
      finish(health::apply_expectations(
          options_.expected, status, body,
          health::http_result(options_.method, options_.url, status,
                              status_line_, body_.last())));
    };
    if (matcher_ && body_error_.empty())
      return matcher_->match(loop(), observer.client, conclude);
    conclude({.read_error = body_error_});
  }

  std::string error_text(std::string_view reason) const {
    auto url = redirects_ > 0 ? part(url_, CURLUPART_URL) : options_.url;
    return health::request_error(method_, url, reason);
  }

  std::string failure(CURLcode code) const {
    if (auto reason = is_proxied_ ? proxy_failure(code) : ""; !reason.empty())
      return reason;
    long number = 0;
    curl().easy_getinfo(easy(), CURLINFO_OS_ERRNO, &number);
    auto system = static_cast<int>(number);
    switch (code) {
    case CURLE_COULDNT_RESOLVE_HOST:
      return health::lookup_error(part(url_, CURLUPART_HOST), lookup_failure());
    case CURLE_COULDNT_CONNECT:
      return dial_failure(dialled_);
    case CURLE_SEND_ERROR:
    case CURLE_RECV_ERROR:
      if (system > 0)
        return "read tcp " + dialled_ +
               ": read: " + health::system_error_text(system);
      return "EOF";
    case CURLE_OK: // ended before the headers did
    case CURLE_GOT_NOTHING:
    case CURLE_PARTIAL_FILE:
      return "EOF";
    case CURLE_UNSUPPORTED_PROTOCOL:
    case CURLE_WEIRD_SERVER_REPLY:
      return "net/http: HTTP/1.x transport connection broken: malformed HTTP "
             "response";
    case CURLE_SSL_CONNECT_ERROR:
    case CURLE_PEER_FAILED_VERIFICATION:
      return tls_failure(is_renamed() ? server_name(options_.tls)
                                      : part(url_, CURLUPART_HOST));
    default:
      return details()[0] ? details() : curl().easy_strerror(code);
    }
  }

  // libcurl cuts the head into lines; an empty one ends it. Answers with 1xx
  // come before the one that counts.
  static size_t on_header(char* bytes, size_t, size_t size, void* run) {
    auto* self = static_cast<http_run*>(run);
    if (!self->report_buffered(self->count_header(size)))
      return 0;
    std::string_view line(bytes, size);
    while (line.ends_with('\n') || line.ends_with('\r'))
      line.remove_suffix(1);
    if (line.starts_with("HTTP/")) {
      auto space = line.find(' ');
      line = space == line.npos ? "" : line.substr(space + 1);
      self->status_line_ = line.substr(0, status_line_max);
    } else if (line.empty() && !self->status_line_.starts_with('1')) {
      self->has_headers_ = true;
    }
    return size;
  }

  static size_t on_body(char* bytes, size_t, size_t size, void* run) {
    auto* self = static_cast<http_run*>(run);
    self->body_.append({bytes, size});
    if (!self->matcher_ ||
        self->report_buffered(self->header_bytes_ +
                              self->matcher_->append({bytes, size})))
      return size;
    // The cancellation comes in a later turn of the loop. Until then, every
    // probe with a readable socket could collect a whole body.
    self->matcher_.reset();
    return 0;
  }

  // Notes where to: errors name the address.
  static curl_socket_t on_open(void* run, curlsocktype,
                               curl_sockaddr* address) {
    auto* self = static_cast<http_run*>(run);
    std::string where;
    auto opened = self->open_socket(*address, where);
    if (self->dialled_.empty())
      self->dialled_ = health::join_host_port(
          where, part(self->url_, CURLUPART_PORT, CURLU_DEFAULT_PORT));
    return opened;
  }

  http_probe_options options_;
  std::string method_; // a redirect may change it
  url_handle url_;
  url_handle renamed_; // as libcurl is told it
  std::string status_line_;
  std::string dialled_;
  output_tail body_;
  std::optional<body_matcher> matcher_; // for ExpectBody
  std::string body_error_;              // why the body is incomplete
  int redirects_ = 0;
  bool has_headers_ = false;
  bool is_proxied_ = false;
};

} // namespace

http_prober::http_prober(uv_loop_t* loop, probe_rules_ptr rules)
    : driver_(std::make_shared<driver>(loop, std::move(rules))) {
  driver_->start();
}

http_prober::~http_prober() {
  driver_->shut();
}

void http_prober::set_rules(probe_rules_ptr rules) {
  driver_->set_rules(std::move(rules));
}

probe http_prober::start(http_probe_options options, probe_callback done) {
  auto run =
      std::make_shared<http_run>(driver_, std::move(options), std::move(done));
  run->start();
  return probe(std::move(run));
}

} // namespace praetor::io
