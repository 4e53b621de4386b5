#include "actors/sim/traffic.hpp"

#include <array>

namespace praetor::actors::sim {
namespace {

constexpr std::array traffic_names = {"votes",     "heartbeats", "appends",
                                      "snapshots", "forwards",   "gossip"};

} // namespace

std::string_view plural_of(traffic kind) {
  return traffic_names.at(static_cast<std::size_t>(kind));
}

std::optional<traffic> traffic_named(std::string_view plural) {
  for (std::size_t i = 0; i < traffic_names.size(); ++i)
    if (plural == traffic_names[i])
      return static_cast<traffic>(i);
  return {};
}

std::string all_traffic() {
  std::string out;
  for (auto* one : traffic_names)
    out += (out.empty() ? "" : ", ") + std::string(one);
  return out;
}

} // namespace praetor::actors::sim
