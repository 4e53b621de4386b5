// gRPC checks are one HTTP/2 request with a known body, so libcurl makes them
// as well.

#include "actors/probes/http_driver.hpp"
#include "protocol/health/grpc.hpp"

#include <cstdlib>

namespace praetor::io {
namespace {

// "grpc-message" is percent-encoded where it has to be; shown as it came.
constexpr std::string_view status_header = "grpc-status:";
constexpr std::string_view message_header = "grpc-message:";

class grpc_run final : public http_transfer {
public:
  grpc_run(std::shared_ptr<http_prober::driver> with,
           grpc_probe_options options, probe_callback done)
      : http_transfer(std::move(with), options.timeout, std::move(done)),
        options_(std::move(options)) {}

protected:
  void on_transfer_end(CURLcode code) override {
    if (code != CURLE_OK)
      return fail(health::grpc_error(health::grpc_unavailable, failure(code)));
    if (status_ != 0)
      return fail(health::grpc_error(status_, message_));
    auto serves = health::grpc_serves(body_);
    if (!serves)
      return fail(
          health::grpc_error(health::grpc_unavailable, "connection closed"));
    if (!*serves)
      return fail("gRPC application didn't report service healthy");
    finish({model::check_status::passing,
            "gRPC check " + options_.target + ": success"});
  }

  void begin() override {
    auto slash = options_.target.find('/');
    address_ = options_.target.substr(0, slash);
    auto service = slash == std::string::npos
                       ? std::string()
                       : options_.target.substr(slash + 1);
    auto parts = health::split_host_port(address_);
    if (!parts)
      return fail(dialling(parts.failure().text));
    target_ = *std::move(parts);
    if (target_.host.empty()) { // a port alone means this machine
      target_.host = "localhost";
      address_ = health::join_host_port(target_.host, target_.port);
    }
    request_ = health::grpc_request(service);
    if (!prepare(options_.tls))
      return fail(dialling("failed to prepare the request"));
    set_all();
    begin_transfer(target_.host, target_.port);
  }

  void on_timeout() override {
    fail(health::grpc_error(health::grpc_deadline_exceeded,
                            "context deadline exceeded"));
  }

private:
  void set_all() {
    for (auto line : {"Content-Type: application/grpc", "TE: trailers",
                      "User-Agent: Consul Health Check"})
      append(headers_, line);
    auto name = options_.use_tls ? server_name(options_.tls) : "";
    auto authority =
        name.empty() ? address_ : health::join_host_port(name, target_.port);
    if (!name.empty() && accept_server_name(name))
      call(target_.host, target_.port);
    auto url = (options_.use_tls ? "https://" : "http://") + authority +
               health::grpc_path;
    set(CURLOPT_URL, url.c_str());
    set(CURLOPT_HTTP_VERSION,
        static_cast<long>(options_.use_tls
                              ? CURL_HTTP_VERSION_2TLS
                              : CURL_HTTP_VERSION_2_PRIOR_KNOWLEDGE));
    set(CURLOPT_HTTPHEADER, headers_.get());
    set(CURLOPT_POSTFIELDS, request_.data());
    set(CURLOPT_POSTFIELDSIZE_LARGE, static_cast<curl_off_t>(request_.size()));
    set(CURLOPT_HEADERFUNCTION, &grpc_run::on_header);
    set(CURLOPT_HEADERDATA, this);
    set(CURLOPT_WRITEFUNCTION, &grpc_run::on_body);
    set(CURLOPT_WRITEDATA, this);
    set(CURLOPT_OPENSOCKETFUNCTION, &grpc_run::on_open);
    set(CURLOPT_OPENSOCKETDATA, this);
  }

  static std::string transport_failure(const std::string& what) {
    return "connection error: desc = \"transport: " + what + "\"";
  }
  static std::string dialling(const std::string& why) {
    return health::grpc_error(health::grpc_unavailable,
                              transport_failure("Error while dialing " + why));
  }

  std::string failure(CURLcode code) const {
    auto name = server_name(options_.tls);
    switch (code) {
    case CURLE_COULDNT_RESOLVE_HOST:
      return transport_failure(
          "Error while dialing " +
          health::lookup_error(target_.host, lookup_failure()));
    case CURLE_COULDNT_CONNECT:
      return transport_failure("Error while dialing " + dial_failure(dialled_));
    case CURLE_SSL_CONNECT_ERROR:
    case CURLE_PEER_FAILED_VERIFICATION:
      return transport_failure("authentication handshake failed: " +
                               tls_failure(name.empty() ? target_.host : name));
    case CURLE_FAILED_INIT:
    case CURLE_SSL_CACERT_BADFILE:
      return transport_failure(details());
    case CURLE_URL_MALFORMAT:
      return transport_failure("Error while dialing invalid address " +
                               address_);
    default:
      return "connection closed";
    }
  }

  // Trailers come here as well.
  static size_t on_header(char* bytes, size_t, size_t size, void* run) {
    auto* self = static_cast<grpc_run*>(run);
    if (!self->report_buffered(self->count_header(size)))
      return 0;
    std::string_view line(bytes, size);
    while (line.ends_with('\n') || line.ends_with('\r'))
      line.remove_suffix(1);
    auto value_of = [&](std::string_view name) {
      std::string value(line.substr(name.size()));
      return value.substr(std::min(value.find_first_not_of(' '), value.size()));
    };
    if (line.starts_with(status_header))
      self->status_ = std::atoi(value_of(status_header).c_str());
    else if (line.starts_with(message_header))
      self->message_ = value_of(message_header);
    return size;
  }

  static size_t on_body(char* bytes, size_t, size_t size, void* run) {
    auto* self = static_cast<grpc_run*>(run);
    if (self->body_.size() <= health::grpc_frame_bytes_max)
      self->body_.append(bytes, std::min(size, health::grpc_frame_bytes_max));
    return size;
  }

  static curl_socket_t on_open(void* run, curlsocktype,
                               curl_sockaddr* address) {
    auto* self = static_cast<grpc_run*>(run);
    std::string where;
    auto opened = self->open_socket(*address, where);
    if (self->dialled_.empty())
      self->dialled_ = health::join_host_port(where, self->target_.port);
    return opened;
  }

  grpc_probe_options options_;
  std::string address_;
  health::host_port target_;
  std::string request_;
  std::string dialled_;
  std::string body_;
  std::string message_;
  int status_ = 0;
};

} // namespace

probe http_prober::start_grpc(grpc_probe_options options, probe_callback done) {
  auto run =
      std::make_shared<grpc_run>(driver_, std::move(options), std::move(done));
  run->start();
  return probe(std::move(run));
}

} // namespace praetor::io
