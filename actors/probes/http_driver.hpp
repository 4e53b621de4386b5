#pragma once

// libcurl's multi interface on a libuv loop: sockets become polls, its wish
// to be woken becomes a timer. Only the probes that speak HTTP include this.

#include "actors/net/dns_resolver.hpp"
#include "actors/net/tls_trust.hpp"
#include "actors/probes/http_probe.hpp"
#include "http/client/curl.hpp"

#include <set>
#include <vector>

namespace praetor::io {

using http::client::curl;

struct curl_deleter {
  void operator()(CURL* x) const { curl().easy_cleanup(x); }
  void operator()(CURLU* x) const { curl().url_cleanup(x); }
  void operator()(curl_slist* x) const { curl().slist_free_all(x); }
};
using header_list = std::unique_ptr<curl_slist, curl_deleter>;
using easy_handle = std::unique_ptr<CURL, curl_deleter>;

/// A request by libcurl, alone on its connection, as all checks make it.
class http_transfer : public probe_run {
public:
  /// The driver has let go of the handle.
  void end_transfer(CURLcode code) {
    PRAETOR_ASSERT(is_added_);
    is_added_ = false;
    is_reusable_ = code == CURLE_OK;
    on_transfer_end(code);
  }

protected:
  /// libcurl stores each line of the response's head. Returns their memory.
  std::size_t count_header(std::size_t size) {
    constexpr std::size_t line_bytes = 96;
    return header_bytes_ += line_bytes + size;
  }
  std::size_t header_bytes_ = 0;

  http_transfer(std::shared_ptr<http_prober::driver> with, span timeout,
                probe_callback done);
  ~http_transfer() override;

  virtual void on_transfer_end(CURLcode code) = 0;
  void release() override;

  /// Makes the handle and sets what is the same for all; false when libcurl
  /// has none.
  bool prepare(const tls_options& wanted);
  /// Calls this target, whatever the URL names: by that the target is known
  /// in TLS.
  void call(const std::string& host, const std::string& port);
  /// The name of the target in TLS, if it is not its host's.
  std::string server_name(const tls_options& wanted) const;
  /// Rejects the transfer if the name cannot be the host of a URL.
  bool accept_server_name(const std::string& name);
  /// Replaces the CAs of the rules.
  void trust_only(trust_source source) { trust_ = std::move(source); }
  /// Call this after `trust_only`.
  void reuse_connections();
  /// A failure ends the transfer when it begins.
  template <class Value>
  void set(CURLoption option, Value value) {
    if (auto code = curl().easy_setopt(easy_.get(), option, value))
      reject(std::string("failed to configure the request: ") +
             curl().easy_strerror(code));
  }
  /// Appends to a list of libcurl, with failures treated as by `set`.
  void append(header_list& list, const std::string& line);
  /// Makes `begin_transfer` end with CURLE_FAILED_INIT and this as `details`.
  void reject(std::string reason);
  /// Looks up the host that is called, then hands the handle to the driver
  /// until it ends.
  void begin_transfer(const std::string& host, const std::string& port);
  CURL* easy() const { return easy_.get(); }
  /// Why the host has no address.
  const std::string& lookup_failure() const { return lookup_failure_; }
  /// libcurl's words for a failure.
  const char* details() const {
    return rejection_.empty() ? details_ : rejection_.c_str();
  }

  const probe_rules& rules() const;
  /// Opens as libcurl would, if we may; `text` is where to, without the port.
  curl_socket_t open_socket(const curl_sockaddr& address, std::string& text);
  /// Why nobody was called, though an address was known.
  std::string dial_failure(const std::string& address) const;
  /// "x509: ...", when TLS was the trouble.
  std::string tls_failure(const std::string& host) const;

  /// Outlive the handle that reads them.
  header_list headers_;
  header_list targets_;

private:
  void on_addresses(const std::string& host, const std::string& port,
                    const lookup_result& found);
  void add_to_driver();
  void end_early(CURLcode code, const std::string& reason);
  static CURLcode on_tls_context(CURL*, void* context, void* transfer);

  std::shared_ptr<http_prober::driver> driver_;
  easy_handle easy_;
  char details_[CURL_ERROR_SIZE] = "";
  name_lookup lookup_;
  std::string lookup_failure_ = no_such_host;
  header_list addresses_; // of the host; outlives the transfer
  trust_source trust_;
  std::string rejection_;
  bool is_added_ = false;
  bool is_reusable_ = false;
  const char* refusal_ = nullptr;
};

class http_prober::driver
    : public std::enable_shared_from_this<http_prober::driver> {
public:
  driver(uv_loop_t* loop, probe_rules_ptr rules);
  ~driver();
  void start();

  uv_loop_t* loop() const { return loop_; }
  const probe_rules& rules() const { return *rules_; }
  const probe_rules_ptr& shared_rules() const { return rules_; }
  void set_rules(probe_rules_ptr rules) { rules_ = std::move(rules); }

  /// A handle as new, out of those that were given back; empty when libcurl
  /// has none.
  easy_handle take();
  void give_back(easy_handle used);

  /// Hands the handle to libcurl until it ends or is removed.
  CURLMcode add(CURL* easy, http_transfer* transfer);
  void remove(CURL* easy);

  /// All runs that may still use this driver, in the order of their start.
  void enlist(probe_run* run) { runs_.push_back(run); }
  void delist(probe_run* run) { std::erase(runs_, run); }

  /// The API version that Docker checks have negotiated, as a path prefix.
  std::optional<std::string> docker_version;

  /// Cancels all runs. Nothing may be added afterwards.
  void shut();

private:
  struct watch;

  static int on_socket(CURL*, curl_socket_t socket, int what, void* self,
                       void* known);
  static int on_timer_wanted(CURLM*, long timeout_ms, void* self);
  static void on_ready(uv_poll_t* poll, int error, int events);
  static void on_timer(uv_timer_t* timer);
  bool make_multi();
  void act(curl_socket_t socket, int flags);
  void report_ends();

  uv_loop_t* loop_;
  probe_rules_ptr rules_;
  uv_timer_t timer_{};
  CURLM* multi_ = nullptr; // made when it is first needed
  bool is_shut_ = false;
  std::vector<easy_handle> spare_;
  std::vector<probe_run*> runs_;
  /// Set until libuv has closed the timer.
  std::shared_ptr<driver> self_;
};

} // namespace praetor::io
