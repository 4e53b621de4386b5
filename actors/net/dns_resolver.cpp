#include "actors/net/dns_resolver.hpp"

#include "actors/net/system_lookup.hpp"
#include "dns/local_names.hpp"
#include "dns/recursion.hpp"
#include "protocol/base/assert.hpp"

#include <algorithm>
#include <cstring>
#include <fstream>
#include <iterator>
#include <optional>
#include <utility>

#include <sys/stat.h>
#include <unistd.h>

namespace praetor::io {
namespace {

/// More addresses of one name than anybody tries.
constexpr std::size_t addresses_max = 16;

/// Lists of hosts that are to be blocked are megabytes long; one that is longer
/// than this is not read.
constexpr off_t file_bytes_max = 64 << 20;

/// How long to wait for IPv6 addresses once there is an IPv4 address: some name
/// servers never answer a query of type AAAA.
constexpr span second_type_max = std::chrono::seconds(1);

// A file whose text is read anew once it has changed.
class watched_file {
public:
  explicit watched_file(std::string path) : path_(std::move(path)) {}

  /// The text, if it is another than last time; that of a file that cannot be
  /// read is empty.
  std::optional<std::string> changed() {
    struct stat now {};
    if (::stat(path_.c_str(), &now) != 0 || now.st_size > file_bytes_max)
      now = {};
    bool is_same = is_read_ && now.st_ino == seen_.st_ino &&
                   now.st_size == seen_.st_size &&
                   now.st_mtim.tv_sec == seen_.st_mtim.tv_sec &&
                   now.st_mtim.tv_nsec == seen_.st_mtim.tv_nsec;
    if (is_same)
      return std::nullopt;
    seen_ = now;
    is_read_ = true;
    if (now.st_ino == 0)
      return std::string();
    std::ifstream in(path_, std::ios::binary);
    return std::string(std::istreambuf_iterator<char>(in), {});
  }

private:
  std::string path_;
  bool is_read_ = false;
  struct stat seen_ {};
};

std::string own_host_name() {
  char name[256] = "";
  ::gethostname(name, sizeof name - 1);
  return name;
}

// What the machine's files say, for one thread.
class local_files {
public:
  explicit local_files(resolver_files files)
      : hosts_file_(std::move(files.hosts)),
        settings_file_(std::move(files.settings)),
        sources_file_(std::move(files.sources)) {}

  dns::host_sources sources() {
    if (auto text = sources_file_.changed())
      sources_ = dns::parse_host_sources(*text);
    return sources_;
  }
  const dns::hosts_table& hosts() {
    if (auto text = hosts_file_.changed())
      hosts_ = dns::hosts_table(*text);
    return hosts_;
  }
  const dns::resolver_settings& settings() {
    auto text = settings_file_.changed();
    if (!text)
      return settings_;
    settings_ = dns::parse_resolver_settings(*text, own_host_name());
    auto made = std::make_shared<socket_addresses>();
    for (auto& server : settings_.servers)
      if (sockaddr_storage one{}; read_server_address(server, one))
        made->push_back(one);
    servers_ = std::move(made);
    return settings_;
  }
  /// Those of the settings that were read last.
  std::shared_ptr<const socket_addresses> servers() const { return servers_; }

private:
  watched_file hosts_file_;
  watched_file settings_file_;
  watched_file sources_file_;
  dns::host_sources sources_;
  dns::hosts_table hosts_;
  dns::resolver_settings settings_;
  std::shared_ptr<const socket_addresses> servers_;
};

std::unique_ptr<local_files>& files_of_thread() {
  static thread_local std::unique_ptr<local_files> files;
  if (!files)
    files = std::make_unique<local_files>(resolver_files{});
  return files;
}

sockaddr_storage without_port(const ip_address& address) {
  PRAETOR_ASSERT(address.size == 4 || address.size == 16);
  sockaddr_storage out{};
  auto bytes = address.bytes.data();
  if (address.is_v4()) {
    auto& v4 = reinterpret_cast<sockaddr_in&>(out);
    v4.sin_family = AF_INET;
    std::memcpy(&v4.sin_addr, bytes, address.size);
  } else {
    auto& v6 = reinterpret_cast<sockaddr_in6&>(out);
    v6.sin6_family = AF_INET6;
    std::memcpy(&v6.sin6_addr, bytes, address.size);
  }
  return out;
}

void assign_port(sockaddr_storage& address, int port) {
  auto& field = address.ss_family == AF_INET
                    ? reinterpret_cast<sockaddr_in&>(address).sin_port
                    : reinterpret_cast<sockaddr_in6&>(address).sin6_port;
  field = htons(static_cast<std::uint16_t>(port));
}

// The names that need no name server.
std::vector<ip_address> find_locally(const std::string& host) {
  if (auto* known = files_of_thread()->hosts().find(host))
    return *known;
  if (dns::is_localhost(host))
    return {*dns::parse_address("127.0.0.1"), *dns::parse_address("::1")};
  return {};
}

} // namespace

// Asks for one type of address of one name at a time, so that each look-up has
// a single socket. Owns itself until libuv has closed its timer.
class name_lookup::run : public std::enable_shared_from_this<run> {
public:
  run(uv_loop_t* loop, std::string host, int port, lookup_callback done)
      : loop_(loop), host_(std::move(host)), port_(port),
        done_(std::move(done)) {}

  void start() {
    self_ = shared_from_this();
    uv_timer_init(loop_, &timer_);
    timer_.data = this;
    uv_timer_start(
        &timer_,
        [](uv_timer_t* timer) { static_cast<run*>(timer->data)->begin(); }, 0,
        0);
  }

  void cancel() {
    done_ = nullptr;
    if (std::exchange(is_over_, true))
      return;
    if (auto asking = std::exchange(asking_, nullptr))
      asking->cancel();
    system_lookup_.reset();
    uv_close(reinterpret_cast<uv_handle_t*>(&timer_), [](uv_handle_t* timer) {
      auto last = std::move(static_cast<run*>(timer->data)->self_);
    });
  }

private:
  void begin() {
    if (sockaddr_storage one{}; read_ip_address(host_, port_, one))
      return finish({{one}, {}});
    auto& files = *files_of_thread();
    auto sources = files.sources();
    bool is_local = dns::is_localhost(host_) || !dns::may_exist(host_);
    has_other_sources_ = sources.has_others && !is_local;
    if (sources.starts_with_files || is_local)
      found_ = find_locally(host_);
    if (!found_.empty() || !sources.continues_with_dns)
      return finish_found();
    auto& settings = files.settings();
    names_ = dns::completed_names(settings, host_);
    options_.servers = files.servers();
    options_.timeout = settings.timeout;
    options_.rounds = static_cast<std::size_t>(settings.rounds);
    options_.via =
        settings.uses_tcp ? dns::transport::tcp : dns::transport::udp;
    ask_next();
  }

  void ask_next() {
    if (!found_.empty() || next_ == names_.size())
      return finish_found();
    ask(dns::type::a);
  }

  void ask(std::uint16_t wanted) {
    auto options = options_;
    if (!found_.empty()) {
      options.timeout = std::min(options.timeout, second_type_max);
      options.rounds = 1;
    }
    asking_ = std::make_shared<dns_exchange>(
        loop_, std::move(options),
        dns::make_address_query(names_[next_], wanted),
        [this, wanted](const std::string& reply, std::string failure) {
          asking_ = nullptr;
          on_reply(wanted, reply, std::move(failure));
        });
    asking_->start();
  }

  void on_reply(std::uint16_t wanted, const std::string& reply,
                std::string failure) {
    auto more = dns::addresses_in(reply);
    found_.insert(found_.end(), more.begin(), more.end());
    if (failure_.empty())
      failure_ = std::move(failure);
    // Servers that did not answer once do not answer the second type either.
    if (wanted == dns::type::a && !reply.empty())
      return ask(dns::type::aaaa);
    ++next_;
    ask_next();
  }

  void ask_system() {
    system_lookup_.emplace(loop_, host_, [this](lookup_result resolved) {
      // glibc reports only the last source's failure, which hides a DNS outage.
      if (resolved.addresses.empty() && !failure_.empty())
        resolved.failure = failure_;
      finish(std::move(resolved));
    });
  }

  void finish_found() {
    if (found_.empty() && has_other_sources_)
      return ask_system();
    lookup_result out;
    for (auto& one : found_)
      out.addresses.push_back(without_port(one));
    if (found_.empty())
      out.failure = failure_.empty() ? no_such_host : std::move(failure_);
    finish(std::move(out));
  }

  void finish(lookup_result out) {
    std::stable_partition(out.addresses.begin(), out.addresses.end(),
                          [](auto& one) { return one.ss_family == AF_INET; });
    out.addresses.resize(std::min(out.addresses.size(), addresses_max));
    for (auto& address : out.addresses)
      assign_port(address, port_);
    auto done = std::exchange(done_, nullptr);
    cancel();
    if (done)
      done(std::move(out));
  }

  uv_loop_t* loop_;
  std::string host_;
  int port_;
  lookup_callback done_;
  uv_timer_t timer_{};
  std::shared_ptr<run> self_;
  dns_exchange_options options_;
  std::vector<std::string> names_;
  std::size_t next_ = 0;
  std::shared_ptr<dns_exchange> asking_;
  std::optional<system_lookup> system_lookup_;
  std::vector<ip_address> found_;
  std::string failure_; // the first
  bool has_other_sources_ = false;
  bool is_over_ = false;
};

name_lookup& name_lookup::operator=(name_lookup&& other) {
  if (this != &other) {
    cancel();
    run_ = std::move(other.run_);
  }
  return *this;
}

void name_lookup::cancel() {
  if (auto running = run_.lock())
    running->cancel();
  run_.reset();
}

name_lookup look_up(uv_loop_t* loop, std::string host, int port,
                    lookup_callback done) {
  PRAETOR_ASSERT(loop != nullptr && done != nullptr);
  PRAETOR_ASSERT(port >= 0 && port <= 65535);
  auto made = std::make_shared<name_lookup::run>(loop, std::move(host), port,
                                                 std::move(done));
  made->start();
  return name_lookup(made);
}

void use_resolver_files(resolver_files files) {
  files_of_thread() = std::make_unique<local_files>(std::move(files));
}

} // namespace praetor::io
