// connect envoy: starts an Envoy that gets its configuration from the agent, or
// prints what it is started with.

#include "http/cli/commands.hpp"
#include "http/cli/connect/envoy_options.hpp"
#include "http/cli/connect/envoy_version.hpp"
#include "http/cli/text.hpp"
#include "http/xds/stats.hpp"
#include "http/xds/versions.hpp"
#include "protocol/health/wording.hpp"

#include <boost/json.hpp>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <fcntl.h>
#include <sstream>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

namespace praetor::http::cli {
namespace json = boost::json;
namespace {

constexpr int usual_port = 8502;

void log_bootstrap_step(call& c, const envoy_options& how,
                        const std::string& message) {
  if (how.logs_steps)
    c.to.err << "[DEBUG] " << printable(message) << std::endl;
}

/// Reads CAs as -ca-file and -ca-path do. Returns "" if neither is specified.
result<std::string> read_ca_flags(const std::string& file,
                                  const std::string& directory) {
  client::overrides flags;
  flags.ca_file = file;
  flags.ca_path = directory;
  auto settings = client::resolve(flags, [](auto&) { return std::nullopt; });
  if (!settings)
    return settings.failure();
  if (!directory.empty() && settings->authorities.empty())
    return bad_input("the directory contains no certificates: " + directory);
  return settings->authorities;
}

// Asks the agent for the port. Proxies are served at the addresses for clients,
// so the one that the command uses will do.
result<std::string> find_agent(const client::client& api,
                               const std::string& proxy, bool knows_authority) {
  std::uint64_t plain = usual_port, secure = 0;
  auto got = api.call(api.write("GET", "/v1/agent/self"));
  if (!got)
    return got.failure();
  if (auto self = parse_json_document(got->body); self && got->status == 200) {
    auto& ports = member_of(member_of(*self, "xDS"), "Ports");
    auto port = [&](auto* name) {
      return member_of(ports, name) == -1 ? 0 : number_of(ports, name);
    };
    plain = port("Plaintext");
    secure = port("TLS");
  } else {
    auto request = api.write("GET", "/v1/agent/service/");
    request.id = proxy;
    got = api.call(request);
    std::istringstream ports(got ? got->headers[xds::xds_ports_header] : "");
    if (int first = 0, second = 0; ports >> first >> second) {
      plain = std::max(first, 0);
      secure = std::max(second, 0);
    }
  }
  if (plain == 0 && secure == 0)
    return fail(errc::unavailable,
                "the agent's gRPC port is disabled: set ports.grpc or "
                "ports.grpc_tls in its configuration");
  auto host = api.how().socket_path.empty() ? api.how().host : "127.0.0.1:0";
  if (host.ends_with(']') || host.find(':') == std::string::npos)
    host += ':'; // the scheme's default port
  host.resize(host.rfind(':') + 1);
  return secure != 0 && (knows_authority || plain == 0)
             ? "https://" + host + std::to_string(secure)
             : host + std::to_string(plain);
}

status add_agent(const client::client& api, const envoy_options& how,
                 envoy_bootstrap& to) {
  auto trusted = read_ca_flags(how.grpc_ca_file, how.grpc_ca_path);
  if (!trusted)
    return named(how.grpc_ca_file.empty() ? "-grpc-ca-path" : "-grpc-ca-file",
                 trusted.failure());
  bool has_grpc_ca = !trusted->empty();
  if (!has_grpc_ca)
    trusted = api.how().authorities;
  auto address = how.grpc_address.empty()
                     ? find_agent(api, how.id, !trusted->empty())
                     : how.grpc_address;
  auto place = address ? parse_place(*address) : address.failure();
  if (!place)
    return how.grpc_address.empty() ? place.failure()
                                    : named("-grpc-addr", place.failure());
  to.agent = *place;
  // HOST:PORT and unix:// do not say whether to use TLS, so the CA flags do.
  bool is_named_secure = has_grpc_ca && !how.grpc_address.empty() &&
                         !address->starts_with("http://");
  if (!address->starts_with("https://") && !is_named_secure)
    return {};
  if (trusted->empty())
    return bad_input(
        "the agent's gRPC port uses TLS: specify its CA with -grpc-ca-file");
  to.authorities = *trusted;
  to.certificate_file = api.how().client_cert;
  to.key_file = api.how().client_key;
  return {};
}

// The proxy's own settings, and then those for all.
json::object config_of(const client::client& api, const json::value& service) {
  auto* own = member_of(member_of(service, "Proxy"), "Config").if_object();
  auto out = own ? *own : json::object();
  auto ask = api.write("GET", "/v1/config/proxy-defaults/global");
  ask.query.emplace_back("stale", "");
  if (auto all = fetch(api, ask))
    if (auto* more = member_of(*all, "Config").if_object())
      for (auto& [key, value] : *more)
        out.emplace(key, value);
  return out;
}

status add_listener_options(call& c, const envoy_options& how,
                            const json::value& service, envoy_bootstrap& to) {
  constexpr const char* ready_key = "envoy_ready_bind_addr";
  auto& config = to.config.get_object();
  if (how.ready_port != 0) {
    config[ready_key] = health::join_host_port(how.ready_address,
                                               std::to_string(how.ready_port));
  } else if (text_of(service, "Kind") == "ingress-gateway") {
    auto address = ingress_ready_address(c, how.gateway, service, to.config);
    if (!address)
      return address.failure();
    config.emplace(ready_key, *address);
  }
  auto ca_pem = read_ca_flags(how.prometheus_ca_file, how.prometheus_ca_path);
  if (!ca_pem)
    return named("failed to read the Prometheus listener's CA",
                 ca_pem.failure());
  to.prometheus = how.prometheus;
  to.prometheus.ca_pem = *ca_pem;
  return {};
}

result<json::value> bootstrap_of(call& c, const client::client& api,
                                 const envoy_options& how) {
  log_bootstrap_step(c, how, "Reading the registration of proxy " + how.id);
  auto ask = api.write("GET", "/v1/agent/service/");
  ask.id = how.id;
  auto service = fetch(api, ask);
  if (!service)
    return fail(errc::io, "failed fetch proxy config from local agent: " +
                              service.failure().text);
  auto& proxy = member_of(*service, "Proxy");
  envoy_bootstrap from;
  from.proxy = how.id;
  from.service = text_of(proxy, "DestinationServiceName");
  if (text_of(*service, "Kind").ends_with("-gateway"))
    from.service = text_of(*service, "Service");
  if (from.service.empty())
    return fail(errc::bad_input,
                "service is not a Connect proxy or gateway: " + how.id);
  if (auto ok = add_agent(api, how, from); !ok)
    return ok.failure();
  auto xds_address =
      from.agent.path.empty()
          ? health::join_host_port(from.agent.address,
                                   std::to_string(from.agent.port))
          : from.agent.path;
  log_bootstrap_step(
      c, how,
      "Using xDS at " + xds_address +
          (from.authorities.empty() ? " without TLS" : " with TLS"));
  auto admin = parse_place(how.admin, 0); // with port 0, Envoy picks a free one
  if (!admin)
    return named("-admin-bind", admin.failure());
  from.admin = *admin;
  if (admin->port == 0 && admin->path.empty())
    c.to.err << "[WARN] With port 0 in -admin-bind, listeners for metrics and "
                "/ready cannot reach Envoy's admin API\n";
  if (!how.admin_log.empty())
    from.admin_log = how.admin_log;
  from.token = api.how().token;
  from.config = how.without_config ? json::object() : config_of(api, *service);
  from.datacenter = text_of(*service, "Datacenter");
  from.omits_deprecated_tags = how.omits_deprecated_tags;
  if (text_of(*service, "Kind") == "connect-proxy")
    from.telemetry_socket = xds::telemetry_socket({&from.config}, how.id);
  if (auto ok = add_listener_options(c, how, *service, from); !ok)
    return ok.failure();
  log_bootstrap_step(c, how,
                     "Generating the bootstrap for service " + from.service);
  return make_bootstrap(from);
}

error failed(const std::string& what) {
  return fail(errc::io, what + ": " + std::strerror(errno));
}

// Refuses an older Envoy, and warns of a newer one, which keeps what it knew.
status check_version(call& c, const envoy_options& how) {
  auto found = how.version.empty() && !how.only_prints
                   ? installed_envoy_version(how.binary)
                   : how.version;
  auto [text, is_too_old] = envoy_support_of(found);
  if (found.empty() || text.empty())
    return {};
  if (is_too_old && !how.ignores_version && !how.only_prints)
    return bad_input(text +
                     "; use -ignore-envoy-compatibility to start it anyway");
  c.to.err << "==> " << text << std::endl;
  return {};
}

// Waits for Envoy to open the pipe. Returns in a process of its own, whose
// parent is nobody that would have to wait for it.
void write_once(const std::string& path, const std::string& text) {
  constexpr unsigned patience = 30; // seconds
  auto child = ::fork();
  if (child > 0)
    ::waitpid(child, nullptr, 0);
  if (child != 0)
    return;
  if (::fork() != 0)
    _exit(0);
  for (int inherited : {0, 1, 2})
    ::close(inherited);
  // Whatever happens, the pipe is removed.
  struct sigaction interrupt = {};
  interrupt.sa_handler = [](int) {};
  ::sigaction(SIGALRM, &interrupt, nullptr);
  ::signal(SIGPIPE, SIG_IGN);
  ::alarm(patience);
  int pipe = ::open(path.c_str(), O_WRONLY | O_CLOEXEC);
  for (std::size_t done = 0; pipe >= 0 && done < text.size();) {
    auto written = ::write(pipe, text.data() + done, text.size() - done);
    if (written <= 0)
      break;
    done += static_cast<std::size_t>(written);
  }
  ::unlink(path.c_str());
  ::rmdir(path.substr(0, path.rfind('/')).c_str());
  _exit(0);
}

// Envoy takes the place of this process. It reads what it is started with from
// a pipe, because a token may be in it, which no file keeps.
error become_envoy(const envoy_options& how, const std::string& bootstrap,
                   const std::vector<std::string>& arguments) {
  auto* chosen = std::getenv("TMPDIR");
  auto folder = std::string(chosen && *chosen ? chosen : "/tmp") +
                "/praetor-envoy-XXXXXX";
  if (::mkdtemp(folder.data()) == nullptr)
    return failed("Failed to create a temporary directory: " + folder);
  auto path = folder + "/bootstrap.json";
  if (::mkfifo(path.c_str(), 0600) != 0)
    return failed("Failed to create the bootstrap pipe: " + path);
  write_once(path, bootstrap);
  std::vector<std::string> words = {how.binary, "--config-path", path};
  auto about_restart = [](const std::string& one) {
    return one.starts_with("--restart-epoch") ||
           one.starts_with("--hot-restart-version") ||
           one.starts_with("--base-id");
  };
  // Otherwise a machine could run no second one.
  if (std::none_of(arguments.begin(), arguments.end(), about_restart))
    words.emplace_back("--disable-hot-restart");
  // With gradual draining, pooled HTTP connections would bypass a new
  // authorizer, or lack a new JWT provider, for up to ten minutes.
  if (std::ranges::none_of(arguments, [](auto& word) {
        return word.starts_with("--drain-strategy");
      }))
    words.insert(words.end(), {"--drain-strategy", "immediate"});
  words.insert(words.end(), arguments.begin(), arguments.end());
  std::vector<char*> raw;
  for (auto& one : words)
    raw.push_back(one.data());
  raw.push_back(nullptr);
  // Envoy has its token in the bootstrap, and its configuration can read the
  // environment.
  for (auto* name : {"CONSUL_HTTP_TOKEN", "PRAETOR_HTTP_TOKEN",
                     "CONSUL_HTTP_AUTH", "PRAETOR_HTTP_AUTH"})
    ::unsetenv(name);
  ::execvp(raw[0], raw.data());
  auto why = failed("Couldn't start envoy binary " + how.binary);
  ::unlink(path.c_str());
  ::rmdir(folder.c_str());
  return why;
}

} // namespace

int connect_envoy(call& c) {
  envoy_options how;
  how.declare(c.flags);
  auto api = c.begin(no_problem, "==> Error connecting to Consul agent");
  if (!api)
    return api.exit_code();
  if (const char* problem = how.problem())
    return refuse_marked(c, problem);
  if (auto ok = check_version(c, how); !ok)
    return refuse_marked(c, ok.failure().text);
  // A mistake must not leave a registered gateway behind.
  if (auto admin = parse_place(how.admin, 0); !admin)
    return refuse_marked(c, named("-admin-bind", admin.failure()).text);
  if (how.is_mesh_gateway)
    how.gateway.kind = "mesh";
  if (how.id.empty() || !how.gateway.kind.empty()) {
    auto id = how.gateway.kind.empty()
                  ? sidecar_of(*api, how.sidecar)
                  : settle_gateway(c, *api, how.gateway, how.id);
    if (!id)
      return refuse_marked(c, id.failure().text);
    how.id = *id;
  }
  auto made = bootstrap_of(c, *api, how);
  if (!made)
    return refuse_marked(c, made.failure().text);
  if (how.only_prints)
    return c.say(indented(*made, "  "));
  return refuse_marked(c,
                       become_envoy(how, compact(*made), c.arguments()).text);
}

} // namespace praetor::http::cli
