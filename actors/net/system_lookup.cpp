#include "actors/net/system_lookup.hpp"

#include "protocol/health/wording.hpp"

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <deque>
#include <map>
#include <mutex>
#include <set>

#include <netdb.h>
#include <pthread.h>

namespace praetor::io {
namespace {

lookup_result resolve_blocking(const std::string& host) {
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* entries = nullptr;
  const int code = ::getaddrinfo(host.c_str(), nullptr, &hints, &entries);
  if (code == EAI_NONAME || code == EAI_NODATA)
    return {{}, no_such_host};
  if (code == EAI_SYSTEM)
    return {{}, health::system_error_text(errno)};
  if (code != 0)
    return {{}, ::gai_strerror(code)};
  lookup_result resolved;
  for (auto* entry = entries; entry; entry = entry->ai_next) {
    auto is_same = [&](const sockaddr_storage& known) {
      return std::memcmp(&known, entry->ai_addr, entry->ai_addrlen) == 0;
    };
    if (std::ranges::none_of(resolved.addresses, is_same))
      std::memcpy(&resolved.addresses.emplace_back(), entry->ai_addr,
                  entry->ai_addrlen);
  }
  ::freeaddrinfo(entries);
  return resolved;
}

// Without exceptions, std::thread would abort at the limit on threads.
bool start_resolver_thread(void* (*run)(void*)) {
  // Stacks count against RLIMIT_DATA, and the default ones would take 2 GiB.
  constexpr std::size_t stack_bytes = 512U << 10;
  pthread_attr_t attributes;
  ::pthread_attr_init(&attributes);
  ::pthread_attr_setstacksize(&attributes, stack_bytes);
  pthread_t thread{};
  const int failure = ::pthread_create(&thread, &attributes, run, nullptr);
  ::pthread_attr_destroy(&attributes);
  if (failure != 0)
    return false;
  // With the inherited name, the metrics would count it as a loop.
  ::pthread_setname_np(thread, "resolver");
  ::pthread_detach(thread);
  return true;
}

} // namespace

struct system_lookup::pool {
  std::mutex mutex; // guards all below
  /// By host name, while the name is queued or being resolved.
  std::map<std::string, std::set<system_lookup*>> waiters;
  std::deque<std::string> queue;
  std::size_t threads = 0;
};

system_lookup::pool& system_lookup::shared_pool() {
  // Never destroyed, because the process exits without waiting for the threads.
  static auto* const shared = new pool;
  return *shared;
}

system_lookup::system_lookup(uv_loop_t* loop, std::string host,
                             lookup_callback done)
    : host_(std::move(host)), done_(std::move(done)), wakeup_(new uv_async_t) {
  uv_async_init(loop, wakeup_, on_resolved);
  wakeup_->data = this;
  auto& shared = shared_pool();
  const std::lock_guard lock(shared.mutex);
  if (!shared.waiters.contains(host_)) {
    if (shared.threads < system_lookup_threads_max &&
        start_resolver_thread(serve_queue))
      ++shared.threads;
    if (shared.threads == 0) {
      deliver({{}, "cannot start a thread for the system's resolver"});
      return;
    }
    shared.queue.push_back(host_);
  }
  shared.waiters[host_].insert(this);
}

system_lookup::~system_lookup() {
  auto& shared = shared_pool();
  const std::lock_guard lock(shared.mutex);
  if (auto entry = shared.waiters.find(host_); entry != shared.waiters.end()) {
    entry->second.erase(this);
    if (entry->second.empty() && std::erase(shared.queue, host_) > 0)
      shared.waiters.erase(entry);
  }
  uv_close(reinterpret_cast<uv_handle_t*>(wakeup_), [](uv_handle_t* handle) {
    delete reinterpret_cast<uv_async_t*>(handle);
  });
}

void* system_lookup::serve_queue(void*) {
  auto& shared = shared_pool();
  std::unique_lock lock(shared.mutex);
  while (!shared.queue.empty()) {
    auto entry = shared.waiters.find(shared.queue.front());
    shared.queue.pop_front();
    const auto& [host, lookups] = *entry;
    lock.unlock();
    auto resolved = resolve_blocking(host);
    lock.lock();
    for (auto* lookup : lookups)
      lookup->deliver(resolved);
    shared.waiters.erase(entry);
  }
  --shared.threads;
  return nullptr;
}

void system_lookup::deliver(const lookup_result& resolved) {
  result_ = resolved;
  uv_async_send(wakeup_);
}

void system_lookup::on_resolved(uv_async_t* wakeup) {
  auto& lookup = *static_cast<system_lookup*>(wakeup->data);
  std::unique_lock lock(shared_pool().mutex);
  auto resolved = std::move(lookup.result_);
  lock.unlock();
  auto done = std::move(lookup.done_);
  done(std::move(resolved));
}

} // namespace praetor::io
