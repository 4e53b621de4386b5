// Docker checks: three requests to the engine. The first makes an execution,
// the second runs it and brings its output, the third tells its exit code.

#include "actors/probes/docker_engine.hpp"

#include "actors/base/environment.hpp"
#include "actors/probes/http_driver.hpp"

#include <utility>

namespace praetor::io {
namespace {

using namespace model::check_status;

/// How long to wait before the engine is asked again, in milliseconds: the
/// output may end a moment before the engine notices that the program has.
constexpr std::uint64_t ask_again_ms = 50;

class docker_run final : public http_transfer {
public:
  docker_run(std::shared_ptr<http_prober::driver> with,
             docker_probe_options options, probe_callback done)
      : http_transfer(std::move(with), options.timeout, std::move(done)),
        options_(std::move(options)), output_(options_.output_max_size) {}

protected:
  void begin() override {
    auto engine = find_docker(actors::environment_variable("DOCKER_HOST"),
                              actors::environment_variable("DOCKER_TLS_VERIFY"),
                              actors::environment_variable("DOCKER_CERT_PATH"));
    if (!engine)
      return fail(engine.failure().text);
    engine_ = *std::move(engine);
    if (!prepare({}))
      return fail(failed("failed to prepare the HTTP request"));
    set_all();
    post(exec_create_path(options_.container), exec_create_body(options_.args));
  }

  void on_transfer_end(CURLcode code) override {
    long status = 0;
    curl().easy_getinfo(easy(), CURLINFO_RESPONSE_CODE, &status);
    // The engine hangs up on its own when a program has ended.
    if (code != CURLE_OK && !(step_ == step::start && status == 200))
      return fail(failed(reason(code)));
    switch (step_) {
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
  enum class step { create, start, inspect };

  void set_all() {
    if (!engine_.socket_path.empty())
      set(CURLOPT_UNIX_SOCKET_PATH, engine_.socket_path.c_str());
    if (auto& dir = engine_.cert_dir; !dir.empty()) {
      trust_only({.ca_file = dir + "/ca.pem"});
      set(CURLOPT_SSLCERT, (dir + "/cert.pem").c_str());
      set(CURLOPT_SSLKEY, (dir + "/key.pem").c_str());
    }
    set(CURLOPT_HTTP_VERSION, static_cast<long>(CURL_HTTP_VERSION_1_1));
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
    set(CURLOPT_URL, (engine_.url + path).c_str());
    auto to = engine_target();
    begin_transfer(to.host, to.port);
  }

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

  void on_created(long status) {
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

  docker_probe_options options_;
  docker_engine engine_;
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

} // namespace praetor::io
