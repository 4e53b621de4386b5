#include "actors/probes/http_driver.hpp"

#include "protocol/base/ascii.hpp"

#include <openssl/ssl.h>
#include <sys/socket.h>

#include <utility>

namespace praetor::io {

// Making a handle costs as much as a request does; probes that begin together
// need one each.
constexpr std::size_t spare_handles_max = 64;

// Enough for a burst of logins. Checks leave no connection open.
constexpr long idle_connections_max = 64;

// What libcurl reads at once: a check keeps little of an answer.
constexpr long transfer_buffer_bytes = 4096;

http_transfer::http_transfer(std::shared_ptr<http_prober::driver> with,
                             span timeout, probe_callback done)
    : probe_run(with->loop(), timeout, std::move(done)),
      driver_(std::move(with)) {
  driver_->enlist(this);
}

http_transfer::~http_transfer() {
  // After some failures libcurl keeps the receive buffer, even across a reset,
  // and such a handle rejects CURLOPT_BUFFERSIZE.
  if (easy_ && is_reusable_)
    driver_->give_back(std::move(easy_));
}

const probe_rules& http_transfer::rules() const {
  return driver_->rules();
}

std::string http_transfer::server_name(const tls_options& wanted) const {
  return wanted.server_name.empty() ? rules().server_name : wanted.server_name;
}

void http_transfer::call(const std::string& host, const std::string& port) {
  auto target = "::" + health::join_host_port(host, port);
  targets_.reset();
  append(targets_, target);
  set(CURLOPT_CONNECT_TO, targets_.get());
}

void http_transfer::append(header_list& list, const std::string& line) {
  auto* head = curl().slist_append(list.get(), line.c_str());
  if (!head)
    reject("failed to configure the request: out of memory");
  else if (!list)
    list.reset(head);
}

void http_transfer::reject(std::string reason) {
  if (rejection_.empty())
    rejection_ = std::move(reason);
}

// libcurl changes the context's ordinary store, so the shared one is set as the
// store for verification, which libcurl leaves alone.
CURLcode http_transfer::on_tls_context(CURL*, void* context, void* transfer) {
  auto* self = static_cast<http_transfer*>(transfer);
  auto store = load_trust(self->trust_);
  if (!store) {
    self->reject("tls: " + store.failure().text);
    return CURLE_SSL_CACERT_BADFILE;
  }
  auto is_set = SSL_CTX_set1_verify_cert_store(static_cast<SSL_CTX*>(context),
                                               store->get());
  return is_set == 1 ? CURLE_OK : CURLE_OUT_OF_MEMORY;
}

bool http_transfer::prepare(const tls_options& wanted) {
  easy_ = driver_->take();
  if (!easy_)
    return false;
  set(CURLOPT_NOSIGNAL, 1L);
  // A name that libcurl looks up itself takes a thread: do not wait for it when
  // the time is up, this is the loop's thread.
  set(CURLOPT_QUICK_EXIT, 1L);
  set(CURLOPT_ERRORBUFFER, details_);
  set(CURLOPT_BUFFERSIZE, transfer_buffer_bytes);
  set(CURLOPT_PROTOCOLS_STR, "http,https");
  set(CURLOPT_PROXY, "");
  set(CURLOPT_FRESH_CONNECT, 1L);
  set(CURLOPT_FORBID_REUSE, 1L);
  // A resumed session skips verification, and libcurl cannot know that the
  // previous user of this handle trusted other CAs.
  set(CURLOPT_SSL_SESSIONID_CACHE, 0L);
  if (wanted.skip_verify) {
    set(CURLOPT_SSL_VERIFYPEER, 0L);
    set(CURLOPT_SSL_VERIFYHOST, 0L);
  } else {
    trust_ = {"", rules().ca_file, rules().ca_path};
    set(CURLOPT_SSL_CTX_FUNCTION, &http_transfer::on_tls_context);
    set(CURLOPT_SSL_CTX_DATA, this);
  }
  // Otherwise libcurl parses the system's bundle for each connection.
  http::client::set_default_cas(easy_.get(),
                                http::client::server_trust::callers_cas);
  // libcurl copies texts, and looks at files when it needs them.
  auto set_file = [&](CURLoption option, const std::string& path) {
    if (!path.empty())
      set(option, path.c_str());
  };
  set_file(CURLOPT_SSLCERT, rules().cert_file);
  set_file(CURLOPT_SSLKEY, rules().key_file);
  return true;
}

void http_transfer::reuse_connections() {
  set(CURLOPT_FRESH_CONNECT, 0L);
  set(CURLOPT_FORBID_REUSE, 0L);
  set(CURLOPT_TCP_KEEPALIVE, 1L);
  // libcurl compares this option, so a connection that was verified with one CA
  // never serves a request that trusts another.
  curl_blob authority{trust_.pem.data(), trust_.pem.size(), CURL_BLOB_COPY};
  if (!trust_.pem.empty())
    set(CURLOPT_CAINFO_BLOB, &authority);
}

void http_transfer::begin_transfer(const std::string& host,
                                   const std::string& port) {
  PRAETOR_ASSERT(!is_added_);
  details_[0] = '\0';
  sockaddr_storage ignored{};
  // libcurl spells international names anew before it looks them up.
  bool is_plain = consists_of(host, ".-_");
  if (host.empty() || !is_plain || read_ip_address(host, 0, ignored))
    return add_to_driver();
  lookup_ = look_up(loop(), host, 0, [=, this](const lookup_result& found) {
    on_addresses(host, port, found);
  });
}

void http_transfer::on_addresses(const std::string& host,
                                 const std::string& port,
                                 const lookup_result& found) {
  if (!found.failure.empty()) {
    lookup_failure_ = found.failure;
    return end_early(CURLE_COULDNT_RESOLVE_HOST,
                     "lookup " + host + ": " + found.failure);
  }
  // The plus sign lets libcurl forget the entry after a while.
  auto entry = "+" + host + ":" + port;
  char separator = ':';
  for (auto& one : found.addresses) {
    char text[INET6_ADDRSTRLEN] = "";
    uv_ip_name(reinterpret_cast<const sockaddr*>(&one), text, sizeof text);
    entry += separator;
    entry += one.ss_family == AF_INET6 ? "[" + std::string(text) + "]" : text;
    separator = ',';
  }
  addresses_.reset();
  append(addresses_, entry);
  set(CURLOPT_RESOLVE, addresses_.get());
  add_to_driver();
}

void http_transfer::add_to_driver() {
  if (!rejection_.empty())
    return end_early(CURLE_FAILED_INIT, rejection_);
  is_reusable_ = false;
  if (auto code = driver_->add(easy_.get(), this))
    return end_early(CURLE_FAILED_INIT,
                     "failed to start the request: libcurl error " +
                         std::to_string(code));
  is_added_ = true;
}

void http_transfer::end_early(CURLcode code, const std::string& reason) {
  details_[reason.copy(details_, sizeof details_ - 1)] = '\0';
  on_transfer_end(code);
}

void http_transfer::release() {
  lookup_.cancel();
  if (std::exchange(is_added_, false))
    driver_->remove(easy_.get());
  driver_->delist(this);
}

curl_socket_t http_transfer::open_socket(const curl_sockaddr& address,
                                         std::string& text) {
  char name[64] = "";
  uv_ip_name(&address.addr, name, sizeof name);
  text = name;
  // A file's place in this machine is the operator's choice.
  if (const auto* why =
          address.family == AF_UNIX ? nullptr : rules().refusal(address.addr)) {
    refusal_ = why;
    return CURL_SOCKET_BAD;
  }
  note_dial(address.addr);
  return ::socket(address.family, address.socktype | SOCK_CLOEXEC,
                  address.protocol);
}

bool http_transfer::accept_server_name(const std::string& name) {
  sockaddr_storage ignored{};
  if (consists_of(name, ".-_") || read_ip_address(name, 0, ignored))
    return true;
  reject("tls: invalid TLSServerName " + health::quote(name) +
         ": expected an ASCII host name or an IP address");
  return false;
}

std::string http_transfer::dial_failure(const std::string& address) const {
  if (refusal_)
    return "dial tcp " + address + ": " + refusal_;
  long number = 0;
  curl().easy_getinfo(easy(), CURLINFO_OS_ERRNO, &number);
  return number > 0 ? health::dial_error(address, static_cast<int>(number))
                    : health::dial_timeout(address);
}

std::string http_transfer::tls_failure(const std::string& host) const {
  long verified = 0;
  curl().easy_getinfo(easy(), CURLINFO_SSL_VERIFYRESULT, &verified);
  return health::tls_failure(verified, details(), host);
}

// One socket of libcurl's. Deletes itself when libuv has closed its poll.
struct http_prober::driver::watch {
  uv_poll_t poll{};
  curl_socket_t socket{};
  std::shared_ptr<driver> owner;
  std::weak_ptr<probe_run> run;
};

http_prober::driver::driver(uv_loop_t* loop, probe_rules_ptr rules)
    : loop_(loop), rules_(std::move(rules)) {
  PRAETOR_ASSERT(loop_ != nullptr);
  PRAETOR_ASSERT(rules_ != nullptr);
}

// Most checks do without.
bool http_prober::driver::make_multi() {
  PRAETOR_ASSERT(multi_ == nullptr && !is_shut_);
  multi_ = curl().multi_init();
  if (!multi_)
    return false;
  curl().multi_setopt(multi_, CURLMOPT_SOCKETFUNCTION, &driver::on_socket);
  curl().multi_setopt(multi_, CURLMOPT_SOCKETDATA, this);
  curl().multi_setopt(multi_, CURLMOPT_TIMERFUNCTION, &driver::on_timer_wanted);
  curl().multi_setopt(multi_, CURLMOPT_TIMERDATA, this);
  curl().multi_setopt(multi_, CURLMOPT_PIPELINING, CURLPIPE_NOTHING);
  curl().multi_setopt(multi_, CURLMOPT_MAXCONNECTS, idle_connections_max);
  return true;
}

http_prober::driver::~driver() {
  PRAETOR_ASSERT(multi_ == nullptr);
}

void http_prober::driver::start() {
  self_ = shared_from_this();
  uv_timer_init(loop_, &timer_);
  timer_.data = this;
}

void http_prober::driver::shut() {
  PRAETOR_ASSERT(!is_shut_);
  is_shut_ = true;
  // A run takes itself off the list when it ends.
  while (!runs_.empty()) {
    auto* run = runs_.back();
    run->cancel();
    PRAETOR_ASSERT(runs_.empty() || runs_.back() != run);
  }
  if (auto* multi = std::exchange(multi_, nullptr))
    curl().multi_cleanup(multi);
  uv_close(reinterpret_cast<uv_handle_t*>(&timer_), [](uv_handle_t* timer) {
    static_cast<driver*>(timer->data)->self_.reset();
  });
}

easy_handle http_prober::driver::take() {
  if (spare_.empty())
    return easy_handle(curl().easy_init());
  auto made = std::move(spare_.back());
  spare_.pop_back();
  return made;
}

void http_prober::driver::give_back(easy_handle used) {
  PRAETOR_ASSERT(used != nullptr);
  if (spare_.size() >= spare_handles_max)
    return;
  curl().easy_reset(used.get());
  spare_.push_back(std::move(used));
}

CURLMcode http_prober::driver::add(CURL* easy, http_transfer* transfer) {
  if (!multi_ && !make_multi())
    return CURLM_OUT_OF_MEMORY;
  curl().easy_setopt(easy, CURLOPT_PRIVATE, static_cast<void*>(transfer));
  return curl().multi_add_handle(multi_, easy);
}

// libcurl detaches the handle even if it reports that a callback has failed.
void http_prober::driver::remove(CURL* easy) {
  PRAETOR_ASSERT(multi_ != nullptr);
  curl().multi_remove_handle(multi_, easy);
}

int http_prober::driver::on_socket(CURL* easy, curl_socket_t socket, int what,
                                   void* self, void* known) {
  auto* me = static_cast<driver*>(self);
  auto* one = static_cast<watch*>(known);
  if (what == CURL_POLL_REMOVE) {
    if (!one)
      return 0;
    curl().multi_assign(me->multi_, socket, nullptr);
    // libcurl closes the socket next; libuv forgets it here and now.
    uv_poll_stop(&one->poll);
    uv_close(reinterpret_cast<uv_handle_t*>(&one->poll),
             [](uv_handle_t* poll) { delete static_cast<watch*>(poll->data); });
    return 0;
  }
  if (!one) {
    auto fresh = std::make_unique<watch>();
    // A failure here fails the transfer.
    if (uv_poll_init_socket(me->loop_, &fresh->poll, socket) < 0)
      return -1;
    fresh->poll.data = fresh.get();
    fresh->socket = socket;
    fresh->owner = me->shared_from_this();
    void* transfer = nullptr;
    curl().easy_getinfo(easy, CURLINFO_PRIVATE, &transfer);
    if (transfer)
      fresh->run = static_cast<http_transfer*>(transfer)->weak_from_this();
    one = fresh.release();
    curl().multi_assign(me->multi_, socket, one);
  }
  int events = (what & CURL_POLL_IN ? UV_READABLE : 0) |
               (what & CURL_POLL_OUT ? UV_WRITABLE : 0);
  return uv_poll_start(&one->poll, events, &driver::on_ready) < 0 ? -1 : 0;
}

int http_prober::driver::on_timer_wanted(CURLM*, long timeout_ms, void* self) {
  auto* me = static_cast<driver*>(self);
  if (timeout_ms < 0)
    return uv_timer_stop(&me->timer_);
  uv_update_time(me->loop_);
  return uv_timer_start(&me->timer_, &driver::on_timer,
                        static_cast<std::uint64_t>(timeout_ms), 0);
}

void http_prober::driver::on_ready(uv_poll_t* poll, int error, int events) {
  auto* one = static_cast<watch*>(poll->data);
  int flags = (error < 0 ? CURL_CSELECT_ERR : 0) |
              (events & UV_READABLE ? CURL_CSELECT_IN : 0) |
              (events & UV_WRITABLE ? CURL_CSELECT_OUT : 0);
  const auto run = one->run.lock();
  const probe_run::timed_step step(run.get());
  one->owner->act(one->socket, flags);
}

void http_prober::driver::on_timer(uv_timer_t* timer) {
  static_cast<driver*>(timer->data)->act(CURL_SOCKET_TIMEOUT, 0);
}

void http_prober::driver::act(curl_socket_t socket, int flags) {
  if (!multi_)
    return;
  int running = 0;
  curl().multi_socket_action(multi_, socket, flags, &running);
  report_ends();
}

void http_prober::driver::report_ends() {
  // A callback may destroy the prober, or start and cancel probes.
  auto alive = shared_from_this();
  int left = 0;
  while (multi_) {
    auto* message = curl().multi_info_read(multi_, &left);
    if (!message)
      return;
    if (message->msg != CURLMSG_DONE)
      continue;
    auto* easy = message->easy_handle;
    auto code = message->data.result; // the message dies with the removal
    void* transfer = nullptr;
    curl().easy_getinfo(easy, CURLINFO_PRIVATE, &transfer);
    remove(easy);
    static_cast<http_transfer*>(transfer)->end_transfer(code);
  }
}

} // namespace praetor::io
