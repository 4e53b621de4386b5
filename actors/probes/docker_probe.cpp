// Docker checks: three requests to the engine. The first makes an execution,
// the second runs it and brings its output, the third tells its exit code.
// Also the GET requests with which the agent follows containers.

#include "actors/probes/docker_engine.hpp"

#include "actors/base/environment.hpp"
#include "actors/probes/http_driver.hpp"
#include "protocol/base/ascii.hpp"

#include <utility>

namespace praetor::io {
namespace {

using namespace model::check_status;

/// How long to wait before the engine is asked again, in milliseconds: the
/// output may end a moment before the engine notices that the program has.
constexpr std::uint64_t ask_again_ms = 50;

/// The limit of a listing, an inspection or one event: a thousand containers.
constexpr std::size_t docker_get_bytes_max = 8U << 20;

class docker_transfer : public http_transfer {
protected:
  using http_transfer::http_transfer;

  status find_engine() {
    auto engine = find_docker(actors::environment_variable("DOCKER_HOST"),
                              actors::environment_variable("DOCKER_TLS_VERIFY"),
                              actors::environment_variable("DOCKER_CERT_PATH"));
    if (!engine)
      return engine.failure();
    engine_ = *std::move(engine);
    return {};
  }

  bool prepare_for_engine() {
    if (!prepare({}))
      return false;
    if (!engine_.socket_path.empty())
      set(CURLOPT_UNIX_SOCKET_PATH, engine_.socket_path.c_str());
    if (auto& dir = engine_.cert_dir; !dir.empty()) {
      trust_only({.ca_file = dir + "/ca.pem"});
      set(CURLOPT_SSLCERT, (dir + "/cert.pem").c_str());
      set(CURLOPT_SSLKEY, (dir + "/key.pem").c_str());
    }
    set(CURLOPT_HTTP_VERSION, static_cast<long>(CURL_HTTP_VERSION_1_1));
    return true;
  }

  void send_to(const std::string& path) {
    set(CURLOPT_URL, (engine_.url + path).c_str());
    auto to = engine_target();
    begin_transfer(to.host, to.port);
  }

  std::string reason(CURLcode code) const {
    long number = 0;
    curl().easy_getinfo(easy(), CURLINFO_OS_ERRNO, &number);
    auto where = engine_.socket_path.empty()
                     ? "tcp " + engine_.url.substr(engine_.url.find("//") + 2)
                     : "unix " + engine_.socket_path;
    if (code == CURLE_COULDNT_CONNECT && number > 0)
      return "dial " + where + ": connect: " +
             health::system_error_text(static_cast<int>(number));
    return where + ": " +
           (details()[0] ? details() : curl().easy_strerror(code));
  }

private:
  // No host where the engine has a socket of its own on this machine.
  health::host_port engine_target() const {
    if (!engine_.socket_path.empty())
      return {};
    auto address = engine_.url.substr(engine_.url.find("//") + 2);
    address = address.substr(0, address.find('/'));
    if (auto parts = health::split_host_port(address))
      return *std::move(parts);
    return {address, engine_.cert_dir.empty() ? "80" : "443"};
  }

  docker_engine engine_;
};

class docker_get final : public docker_transfer {
public:
  docker_get(std::shared_ptr<http_prober::driver> with,
             docker_get_options options, probe_callback done)
      : docker_transfer(std::move(with), health::network_timeout_default,
                        std::move(done)),
        options_(std::move(options)) {}

private:
  void begin() override {
    if (auto found = find_engine(); !found)
      return fail(found.failure().text);
    if (!prepare_for_engine())
      return fail("failed to prepare the HTTP request");
    set(CURLOPT_TCP_KEEPALIVE, 1L);
    set(CURLOPT_HEADERFUNCTION, &docker_get::on_header);
    set(CURLOPT_HEADERDATA, this);
    set(CURLOPT_WRITEFUNCTION, &docker_get::on_body);
    set(CURLOPT_WRITEDATA, this);
    send_to(options_.path);
  }

  void on_transfer_end(CURLcode code) override {
    if (body_.size() > docker_get_bytes_max)
      return fail("the response exceeds " +
                  std::to_string(docker_get_bytes_max) + " bytes");
    if (code != CURLE_OK)
      return fail(reason(code));
    finish({std::to_string(status_), std::move(body_)});
  }

  void on_timeout() override {
    if (!is_streaming_)
      fail("the request to the engine timed out");
  }

  static size_t on_header(char* bytes, size_t, size_t size, void* run) {
    auto* self = static_cast<docker_get*>(run);
    curl().easy_getinfo(self->easy(), CURLINFO_RESPONSE_CODE, &self->status_);
    if (trimmed({bytes, size}).empty() && self->status_ == 200 &&
        self->options_.on_line && !std::exchange(self->is_streaming_, true))
      self->options_.on_line({});
    return self->count_header(size) > docker_answer_bytes_max ? 0 : size;
  }

  static size_t on_body(char* bytes, size_t, size_t size, void* run) {
    auto* self = static_cast<docker_get*>(run);
    for (const char byte : std::string_view(bytes, size))
      if (byte != '\n' || !self->is_streaming_)
        self->body_ += byte;
      else if (auto line = std::exchange(self->body_, {}); !line.empty())
        self->options_.on_line(line);
    return self->body_.size() > docker_get_bytes_max ? 0 : size;
  }

  docker_get_options options_;
  long status_ = 0;
  std::string body_; // of a stream: the incomplete line
  bool is_streaming_ = false;
};

class docker_run final : public docker_transfer {
public:
  docker_run(const std::shared_ptr<http_prober::driver>& with,
             docker_probe_options options, probe_callback done)
      : docker_transfer(with, options.timeout, std::move(done)),
        shared_version_(with, &with->docker_version),
        options_(std::move(options)), output_(options_.output_max_size) {}

protected:
  void begin() override {
    if (auto found = find_engine(); !found)
      return fail(found.failure().text);
    if (!prepare_for_engine())
      return fail(failed("failed to prepare the HTTP request"));
    set_all();
    if (const auto& version = *shared_version_)
      create(*version);
    else
      negotiate();
  }

  void on_transfer_end(CURLcode code) override {
    long status = 0;
    curl().easy_getinfo(easy(), CURLINFO_RESPONSE_CODE, &status);
    if (step_ == step::negotiate)
      return on_version(code == CURLE_OK);
    // The engine hangs up on its own when a program has ended.
    if (code != CURLE_OK && !(step_ == step::start && status == 200))
      return fail(failed(reason(code)));
    switch (step_) {
    case step::negotiate:
    case step::create:
      return on_created(status);
    case step::start:
      return on_ended(status);
    case step::inspect:
      return on_inspected(status);
    }
  }

  void on_timeout() override {
    fail(health::script_timeout_text(timeout(), captured()));
  }

  void release() override {
    if (has_pause_)
      uv_close(reinterpret_cast<uv_handle_t*>(&pause_),
               [](uv_handle_t* handle) {
                 static_cast<docker_run*>(handle->data)->drop();
               });
    http_transfer::release();
  }

private:
  enum class step { negotiate, create, start, inspect };

  void set_all() {
    append(headers_, "Content-Type: application/json");
    set(CURLOPT_HTTPHEADER, headers_.get());
    set(CURLOPT_WRITEFUNCTION, &docker_run::on_body);
    set(CURLOPT_WRITEDATA, this);
  }

  void post(const std::string& path, const std::string& body) {
    set(CURLOPT_COPYPOSTFIELDS, body.c_str());
    ask(path);
  }

  void ask(const std::string& path) {
    answer_.clear();
    send_to(version_ + path);
  }

  void negotiate() {
    step_ = step::negotiate;
    has_negotiated_ = true;
    version_.clear();
    set(CURLOPT_HTTPGET, 1L);
    ask("/version");
  }

  // A proxy may allow only the exec requests, which also work without a
  // version.
  void on_version(bool has_response) {
    const auto negotiated = negotiate_docker_version(answer_);
    const auto version = negotiated ? *negotiated : std::string();
    *shared_version_ = has_response ? std::optional(version) : std::nullopt;
    create(version);
  }

  void create(const std::string& version) {
    step_ = step::create;
    version_ = version;
    post(exec_create_path(options_.container), exec_create_body(options_.args));
  }

  void on_created(long status) {
    // The engine may have been upgraded or downgraded.
    if (status == 400 && !has_negotiated_)
      return negotiate();
    if (status != 201)
      return refuse(status);
    auto id = read_exec_id(answer_);
    if (!id)
      return fail("create exec response for container " + options_.container +
                  " cannot be parsed: " + id.failure().text);
    exec_ = *std::move(id);
    step_ = step::start;
    post(exec_start_path(exec_), exec_start_body());
  }

  void on_ended(long status) {
    output_.append(stream_.end());
    if (status != 200)
      return refuse(status);
    step_ = step::inspect;
    inspect();
  }

  void inspect() {
    set(CURLOPT_HTTPGET, 1L);
    ask(exec_inspect_path(exec_));
  }

  void on_inspected(long status) {
    if (status != 200)
      return refuse(status);
    auto code = read_exit_code(answer_);
    if (!code)
      return fail("inspect exec response for container " + options_.container +
                  " cannot be parsed: " + code.failure().text);
    if (!*code)
      return inspect_later();
    auto* found = **code == 0 ? passing : **code == 1 ? warning : critical;
    finish({found, captured()});
  }

  void inspect_later() {
    if (!std::exchange(has_pause_, true)) {
      uv_timer_init(loop(), &pause_);
      pause_.data = this;
      hold();
    }
    auto on_pause = [](uv_timer_t* timer) {
      static_cast<docker_run*>(timer->data)->inspect();
    };
    uv_timer_start(&pause_, on_pause, ask_again_ms, 0);
  }

  std::string verb() const {
    return step_ == step::create  ? "create"
           : step_ == step::start ? "start"
                                  : "inspect";
  }

  std::string failed(const std::string& why) const {
    return verb() + " exec failed for container " + options_.container + ": " +
           why;
  }

  void refuse(long status) {
    bool is_known = step_ != step::create;
    if (status == 404 && !is_known)
      return fail("create exec failed for unknown container " +
                  options_.container);
    if (status == 404)
      return fail(failed("invalid exec id " + exec_));
    if (status == 409 && step_ != step::inspect)
      return fail(verb() + " exec failed since container " +
                  options_.container + " is paused or stopped");
    auto text = step_ == step::start ? std::string(output_.last()) : answer_;
    fail(verb() + " exec failed for container " + options_.container +
         " with status " + std::to_string(status) + ": " + text);
  }

  std::string captured() const {
    return health::truncate_script(output_.last(), output_.total(),
                                   options_.output_max_size);
  }

  static size_t on_body(char* bytes, size_t, size_t size, void* run) {
    auto* self = static_cast<docker_run*>(run);
    if (self->step_ == step::start)
      self->output_.append(self->stream_.append({bytes, size}));
    else if (self->answer_.size() + size <= docker_answer_bytes_max)
      self->answer_.append(bytes, size);
    return size; // what is too long cannot be parsed
  }

  std::shared_ptr<std::optional<std::string>> shared_version_;
  std::string version_;
  bool has_negotiated_ = false;
  docker_probe_options options_;
  step step_ = step::create;
  std::string exec_;
  std::string answer_;
  docker_output stream_;
  output_tail output_;
  uv_timer_t pause_{};
  bool has_pause_ = false;
};

} // namespace

probe http_prober::start_docker(docker_probe_options options,
                                probe_callback done) {
  auto run = std::make_shared<docker_run>(driver_, std::move(options),
                                          std::move(done));
  run->start();
  return probe(std::move(run));
}

probe http_prober::get_from_docker(docker_get_options options,
                                   probe_callback done) {
  auto run = std::make_shared<docker_get>(driver_, std::move(options),
                                          std::move(done));
  run->start();
  return probe(std::move(run));
}

} // namespace praetor::io
