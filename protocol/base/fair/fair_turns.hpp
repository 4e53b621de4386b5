#pragma once

// A queue of tasks that gives each client an equal share of time, however long
// its tasks take: the next task belongs to the client that has used the least
// since it began to wait (start-time fair queuing).

#include "protocol/base/assert.hpp"
#include "protocol/base/fair/client_id.hpp"
#include "protocol/base/time.hpp"

#include <list>
#include <map>
#include <unordered_map>

namespace praetor {

template <class Task>
class fair_turns {
public:
  bool empty() const { return order_.empty(); }

  void push(client_id client, Task task) {
    auto [own, is_new] = tasks_.try_emplace(client);
    own->second.push_back(std::move(task));
    if (is_new)
      order_.emplace(virtual_time_, client);
  }

  /// `run` takes a task and returns the time that it took. It may call `push`.
  template <class Run>
  void run_next(Run run) {
    PRAETOR_ASSERT(!empty());
    auto turn = order_.extract(order_.begin());
    auto& own = tasks_.at(turn.mapped());
    virtual_time_ = turn.key();
    const span duration = run(std::move(own.front()));
    own.pop_front();
    // Otherwise a stream of new clients would starve those that wait. The
    // extra share is that of a client which has arrived during the task.
    virtual_time_ += duration / static_cast<span::rep>(tasks_.size() + 1);
    turn.key() += duration;
    if (own.empty())
      tasks_.erase(turn.mapped());
    else
      order_.insert(std::move(turn));
  }

private:
  std::unordered_map<client_id, std::list<Task>> tasks_;
  std::multimap<span, client_id> order_; // by the virtual time of its turn
  span virtual_time_{};
};

} // namespace praetor
