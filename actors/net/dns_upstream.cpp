#include "actors/net/dns_upstream.hpp"

#include "actors/base/log_line.hpp"
#include "actors/base/random.hpp"
#include "actors/messages/job_board.hpp"
#include "dns/recursion.hpp"
#include "protocol/health/wording.hpp"

#include <algorithm>
#include <charconv>

namespace praetor::actors::io {
namespace {

constexpr job_kind recursor_job{
    .name = "dns-recursors",
    .problem = "Failed to forward DNS queries",
    .advice = "Check that the recursors are reachable, or correct the setting "
              "and reload the agent (systemctl reload praetor, or SIGHUP).",
    .grace = std::chrono::seconds(5),
    .expiry = std::chrono::minutes(1),
    .must_recur = true};

// A query starts a new lookup of a recursor's name after this time.
constexpr span recursor_name_ttl = std::chrono::seconds(30);
constexpr span recursor_name_retry = std::chrono::seconds(1);
// Of one name. Each one that is down costs a query a whole timeout.
constexpr std::size_t recursor_addresses_max = 3;

// False unless the text is "name" or "name:port".
bool read_recursor_name(const std::string& text, std::string& host, int& port) {
  auto parts = health::split_host_port(
      text.find(':') == text.npos ? text + ":53" : text);
  if (!parts || parts->host.empty())
    return false;
  host = parts->host;
  auto* end = parts->port.data() + parts->port.size();
  auto [stop, error] = std::from_chars(parts->port.data(), end, port);
  return error == std::errc{} && stop == end && port > 0 && port <= UINT16_MAX;
}

} // namespace

void dns_upstream::set(const std::vector<std::string>& recursors,
                       span timeout) {
  PRAETOR_ASSERT(loop_.on_thread());
  process_jobs().forget(recursor_job);
  auto previous = std::exchange(configured_, {});
  for (auto& text : recursors) {
    recursor entry;
    entry.text = text;
    if (sockaddr_storage address{};
        praetor::io::read_server_address(text, address)) {
      entry.addresses = {address};
    } else if (!read_recursor_name(text, entry.host, entry.port)) {
      log::error("agent.dns: ignoring an invalid recursor, expected host or "
                 "host:port: address={}",
                 text);
      continue;
    }
    // A reload must not interrupt forwarding.
    for (auto& known : previous)
      if (known.text == text)
        entry.addresses = known.addresses;
    configured_.push_back(std::move(entry));
  }
  timeout_ = timeout > span{} ? timeout : dns_recursor_timeout;
  publish_addresses();
  look_up_names();
}

void dns_upstream::look_up_names() {
  for (auto& entry : configured_) {
    if (entry.host.empty() || loop_.now() < entry.next_lookup)
      continue;
    entry.next_lookup = instant::max();
    // Destroying the entry cancels its lookup.
    entry.lookup = praetor::io::look_up(
        loop_.raw(), entry.host, entry.port,
        [this, &entry](auto found) { on_lookup(entry, std::move(found)); });
  }
}

// After a failure the last known addresses stay in use.
void dns_upstream::on_lookup(recursor& entry,
                             praetor::io::lookup_result found) {
  bool has_failed = !found.failure.empty();
  if (has_failed && !entry.is_failing)
    log::error("agent.dns: failed to look up a recursor: address={} "
               "error=\"{}\"",
               entry.text, found.failure);
  entry.is_failing = has_failed;
  if (has_failed)
    process_jobs().fail(recursor_job, entry.text + ": " + found.failure,
                        entry.text);
  else
    process_jobs().succeed(recursor_job, entry.text);
  entry.next_lookup =
      loop_.now() + (has_failed ? recursor_name_retry : recursor_name_ttl);
  if (has_failed)
    return;
  entry.addresses = std::move(found.addresses);
  entry.addresses.resize(
      std::min(entry.addresses.size(), recursor_addresses_max));
  publish_addresses();
}

void dns_upstream::publish_addresses() {
  auto all = std::make_shared<praetor::io::socket_addresses>();
  for (auto& entry : configured_)
    all->insert(all->end(), entry.addresses.begin(), entry.addresses.end());
  recursors_ = std::move(all);
}

void dns_upstream::ask(std::string packet, dns::transport via,
                       std::function<void(std::string)> done) {
  PRAETOR_ASSERT(loop_.on_thread() && packet.size() >= dns::header_size);
  look_up_names();
  if (!recursors_ || recursors_->empty())
    return loop_.post([done = std::move(done)] { done({}); });
  praetor::io::dns_exchange_options options;
  options.servers = recursors_;
  if (has_random_order_) {
    auto order = std::make_shared<praetor::io::socket_addresses>(*recursors_);
    auto first = static_cast<std::ptrdiff_t>(random_seed() % order->size());
    std::ranges::rotate(*order, order->begin() + first);
    options.servers = std::move(order);
  }
  options.timeout = timeout_;
  options.via = via;
  if (via == dns::transport::udp)
    options.reply_bytes_max = dns::udp_reply_size_max(packet);
  auto finish = [&on = loop_, done = std::move(done)](
                    std::string reply, const std::string& cause) {
    if (reply.empty())
      process_jobs().fail(recursor_job, "no recursor responded: " + cause);
    else
      process_jobs().succeed(recursor_job);
    done(std::move(reply));
    on.drain();
  };
  std::make_shared<praetor::io::dns_exchange>(
      loop_.raw(), std::move(options), std::move(packet), std::move(finish))
      ->start();
}

} // namespace praetor::actors::io
