#pragma once

// Tracks how far the views of simulated agents are behind a deploy.

#include "actors/lookups/views/view_content.hpp"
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

  /// Text for a record, by which `on_patch` knows when it was written.
  static std::string stamp(instant now) {
    return std::string(marker) +
           std::to_string(now.time_since_epoch().count()) + ';';
  }

  /// Returns the age of the oldest write that the agent lacked.
  span on_patch(std::size_t agent, const actors::remote_reply& reply,
                instant now) {
    auto& held = views_.at(agent);
    byte_reader head(reply.body);
    head.varint(); // the query
    held.position = std::to_string(head.varint()) + '/';
    held.position += std::to_string(head.varint());
    held.index = reply.source.index;
    auto oldest = now;
    for (auto at = reply.body.find(marker); at != std::string::npos;
         at = reply.body.find(marker, at + 1), ++records)
      oldest =
          std::min(oldest, instant(span(std::strtoll(
                               &reply.body[at + marker.size()], nullptr, 10))));
    return now - oldest;
  }

  std::size_t records = 0; // in all patches

private:
  static constexpr std::string_view marker = "@written=";

  struct view {
    modify_index index = 0;
    std::string position = "0/0";
  };

  std::vector<view> views_{1};
};

} // namespace praetor::bench
