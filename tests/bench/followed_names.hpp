#pragma once

// The stores of simulated agents. Each follows one service that changes and any
// number that do not, and reads the first again after every notice.

#include "actors/serving/rpc/change_notifier.hpp"
#include "actors/serving/views/view_protocol.hpp"
#include "protocol/base/bytes.hpp"

namespace praetor::bench {

class followed_names {
public:
  static constexpr std::size_t changing_services = 100;

  bool is_active() const { return !agents_.empty(); }

  actors::remote_request follow(std::size_t agent, std::size_t names) {
    constexpr std::size_t quiet_services = 20'000;
    agents_.resize(std::max(agents_.size(), agent + 1));
    auto poll = next_poll(agent);
    for (std::size_t i = 0; i < names; ++i)
      poll.added.emplace_back(
          notices::catalog_topic(model::topic::service(
              i == 0 ? service_of(agent)
                     : std::to_string(((7 * agent) + i) % quiet_services))),
          UINT32_MAX);
    return actors::make_poll_request(poll, {});
  }

  /// The agent's next requests.
  std::vector<actors::remote_request>
  on_reply(std::size_t agent, const actors::remote_reply& reply) {
    if (reply.content_type == actors::view_protocol::patch_type) {
      byte_reader head(reply.body);
      head.varint(); // the query
      auto& position = agents_.at(agent).position;
      position = std::to_string(head.varint()) + '/';
      position += std::to_string(head.varint());
    }
    const auto report = actors::report_in(reply);
    if (!report || report->position == 0)
      return {};
    std::vector requests{actors::make_poll_request(next_poll(agent), {})};
    if (!report->changed.empty())
      requests.push_back(fetch(agent));
    return requests;
  }

  actors::remote_request fetch(std::size_t agent) const {
    return {.method = "GET",
            .target = "/v1/health/service/" + service_of(agent) + "?stale",
            .headers = {{actors::view_protocol::version_header, "0"},
                        {actors::view_protocol::records_header,
                         agents_.at(agent).position}}};
  }

private:
  struct store {
    std::uint64_t polls = 0;
    std::string position = "0/0";
  };

  static std::string service_of(std::size_t agent) {
    return "service-" + std::to_string(agent % changing_services);
  }
  notices::poll next_poll(std::size_t agent) {
    const auto previous = agents_.at(agent).polls++;
    return {agent, previous + 1, previous, true};
  }

  std::vector<store> agents_;
};

} // namespace praetor::bench
