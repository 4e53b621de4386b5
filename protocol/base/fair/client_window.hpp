#pragma once

// Limits the bytes of each client's requests that are in progress at once.
// Further requests wait in their order. For one thread.

#include "protocol/base/fair/fair_quota.hpp"

#include <functional>
#include <list>

namespace praetor {

class client_window {
public:
  explicit client_window(std::size_t bytes_max) : bytes_max_(bytes_max) {}

  struct ticket {
    quota_lease lease; // holds the place in the window, or in its queue
    bool must_wait = false;
  };

  /// If the request must wait, `resume` is called when it may begin, and must
  /// not use the window. A client's only request never waits.
  ticket enter(client_id client, std::size_t bytes,
               std::function<void()> resume) {
    auto& own = (*clients_)[client];
    const bool must_wait = !own.waiting.empty() || !own.fits(bytes, bytes_max_);
    auto& queue = must_wait ? own.waiting : own.running;
    auto place =
        queue.insert(queue.end(), {bytes, std::move(resume), must_wait});
    if (!must_wait)
      own.bytes += bytes;
    auto leave = [clients = clients_, limit = bytes_max_, client,
                  place](const void*) {
      auto& requests = clients->at(client);
      requests.remove(place, limit);
      if (requests.running.empty())
        clients->erase(client);
    };
    return {{&*place, leave}, must_wait};
  }

private:
  struct request {
    std::size_t bytes = 0;
    std::function<void()> resume;
    bool is_waiting = false;
  };
  struct client_requests {
    std::list<request> running;
    std::list<request> waiting;
    std::size_t bytes = 0; // of `running`

    bool fits(std::size_t more, std::size_t limit) const {
      return running.empty() || bytes + more <= limit;
    }
    void remove(std::list<request>::iterator place, std::size_t limit) {
      if (!place->is_waiting)
        bytes -= place->bytes;
      (place->is_waiting ? waiting : running).erase(place);
      while (!waiting.empty() && fits(waiting.front().bytes, limit)) {
        running.splice(running.end(), waiting, waiting.begin());
        bytes += running.back().bytes;
        running.back().is_waiting = false;
        running.back().resume();
      }
    }
  };
  using client_map = std::unordered_map<client_id, client_requests>;

  std::size_t bytes_max_;
  std::shared_ptr<client_map> clients_ = std::make_shared<client_map>();
};

} // namespace praetor
