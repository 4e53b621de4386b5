#pragma once

// A queue that serves its clients round-robin, so that a client's first item
// waits for at most one item of each other client.

#include "protocol/base/assert.hpp"
#include "protocol/base/fair/client_id.hpp"

#include <list>
#include <unordered_map>

namespace praetor {

template <class Item>
class fair_queue {
public:
  bool empty() const { return order_.empty(); }
  bool has_items_of(client_id client) const { return items_.contains(client); }

  void push_back(client_id client, Item item) {
    items_of(client).push_back(std::move(item));
  }
  /// Queues the item before the others of the same client.
  void push_front(client_id client, Item item) {
    items_of(client).push_front(std::move(item));
  }

  Item& front() {
    PRAETOR_ASSERT(!empty());
    return items_.at(order_.front()).front();
  }

  Item pop() {
    auto item = std::move(front());
    auto own = items_.find(order_.front());
    own->second.pop_front();
    if (own->second.empty()) {
      items_.erase(own);
      order_.pop_front();
    } else {
      order_.splice(order_.end(), order_, order_.begin());
    }
    PRAETOR_ASSERT(order_.size() == items_.size());
    return item;
  }

  template <class Predicate>
  void remove_if(Predicate selects) {
    order_.remove_if([&](client_id client) {
      auto& own = items_.at(client);
      own.remove_if(selects);
      return own.empty() && items_.erase(client) > 0;
    });
    PRAETOR_ASSERT(order_.size() == items_.size());
  }

private:
  std::list<Item>& items_of(client_id client) {
    if (!has_items_of(client))
      order_.push_back(client);
    return items_[client];
  }

  std::unordered_map<client_id, std::list<Item>> items_; // no list is empty
  std::list<client_id> order_;
};

} // namespace praetor
