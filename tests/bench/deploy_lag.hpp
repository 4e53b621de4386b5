#pragma once

// Tracks how far the views of simulated agents are behind a deploy.

#include "actors/serving/views/view_content.hpp"
#include "actors/serving/views/view_protocol.hpp"
#include "protocol/base/bytes.hpp"

namespace praetor::bench {

class deploy_lag {
public:
  /// Gives all agents the records of the first, which skips their first load.
  void copy_first_view(std::size_t agents) {
    views_.assign(agents, view(views_.front()));
  }

  actors::remote_request fetch(std::size_t agent) const {
    const auto& held = views_.at(agent);
    return {
        .method = "GET",
        .target = "/v1/health/service/big?passing&stale&index=" +
                  std::to_string(held.index),
        .headers = {{actors::view_protocol::version_header, "0"},
                    {actors::view_protocol::records_header, held.position}}};
  }

  void on_write(modify_index index, instant sent_at) {
    writes_[index] = sent_at;
  }

  /// Returns the age of the oldest write that the agent lacked.
  span on_patch(std::size_t agent, const actors::remote_reply& reply,
                instant now) {
    auto& held = views_.at(agent);
    auto missed = writes_.upper_bound(held.index);
    byte_reader head(reply.body);
    head.varint(); // the query
    held.position = std::to_string(head.varint()) + '/';
    held.position += std::to_string(head.varint());
    held.index = reply.source.index;
    return missed == writes_.end() ? span{} : now - missed->second;
  }

  bool are_all_current() const {
    return std::ranges::all_of(views_, [&](const view& held) {
      return writes_.upper_bound(held.index) == writes_.end();
    });
  }

private:
  struct view {
    modify_index index = 0;
    std::string position = "0/0";
  };

  std::vector<view> views_{1};
  std::map<modify_index, instant> writes_;
};

} // namespace praetor::bench
