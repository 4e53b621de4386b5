// The steps of a story that harm the cluster, or mend it.

#include "actors/sim/scenario/play.hpp"

namespace praetor::actors::sim {
namespace {

std::uint64_t per_mille(double share) {
  return static_cast<std::uint64_t>(share * 1000 + 0.5);
}

} // namespace

// Each step returns why it failed, or "".
struct player::fault_maker {
  player& plays;
  testbed& bed;
  network& net;

  template <class Act>
  std::string with(const node_name& name, Act act) {
    auto which = plays.find(name);
    if (!which)
      return no_such_node(name);
    if constexpr (std::is_void_v<decltype(act(*which))>)
      return act(*which), "";
    else
      return act(*which);
  }
  template <class Act>
  std::string between(const node_name& from, const node_name& to, Act act) {
    return with(
        from, [&](number a) { return with(to, [&](number b) { act(a, b); }); });
  }

  // -- the network ------------------------------------------------------------

  // Cuts the sides off from one another; side 0 reaches all.
  void part(const std::vector<std::size_t>& side) {
    for (number i = 0; i < side.size(); ++i)
      for (number j = 0; j < side.size(); ++j)
        if (side[i] != side[j] && side[i] != 0 && side[j] != 0)
          net.cut(i, j);
  }

  std::string operator()(const cut_step& x) {
    std::vector<std::size_t> side(net.size());
    for (std::size_t i = 0; i < x.groups.size(); ++i)
      for (auto& name : x.groups[i])
        if (auto which = plays.find(name))
          side[*which] = i + 1;
    part(side);
    return {};
  }
  std::string operator()(const isolate_step& x) {
    return with(x.node, [&](number which) {
      std::vector<std::size_t> side(net.size(), 1);
      side[which] = 2;
      part(side);
    });
  }
  std::string operator()(const bridge_step& x) {
    return with(x.node, [&](number through) {
      std::vector<std::size_t> side(net.size());
      for (number i = 0, count = 0; i < side.size(); ++i)
        side[i] = i == through ? 0 : 1 + count++ % 2;
      part(side);
    });
  }
  std::string operator()(const cut_one_way_step& x) {
    return between(x.from, x.to, [&](number a, number b) { net.cut(a, b); });
  }
  std::string operator()(const slow_step& x) {
    return between(x.from, x.to, [&](number a, number b) {
      net.clog(a, b, x.time, instant::max());
    });
  }
  std::string operator()(const heal_step&) {
    net.sky = {};
    net.rules.clear();
    net.mend_all();
    return {};
  }

  std::string change(const message_choice& of, weather_rule::change how) {
    if (!of.next && !of.kind && !of.from && !of.to) {
      how(net.sky);
      return {};
    }
    weather_rule rule{{.kind = of.kind}, of.next, std::move(how)};
    for (auto [name, to] : {std::pair(&of.from, &rule.chosen.from),
                            std::pair(&of.to, &rule.chosen.to)})
      if (*name && !(*to = plays.find(**name)))
        return no_such_node(**name);
    if (net.rules.size() == weather_rules_max)
      return std::to_string(weather_rules_max) +
             " message filters are already active, which is the limit; "
             "\"heal\" removes them";
    net.rules.push_back(std::move(rule));
    return {};
  }
  std::string change(const chance_step& x, std::uint64_t weather::*which) {
    return change(x.of, [which, chance = per_mille(x.share)](weather& sky) {
      sky.*which = chance;
    });
  }
  std::string operator()(const loss_step& x) {
    return change(x, &weather::drop);
  }
  std::string operator()(const duplicate_step& x) {
    return change(x, &weather::duplicate);
  }
  std::string operator()(const reorder_step& x) {
    return change(x, &weather::reorder);
  }
  std::string operator()(const straggle_step& x) {
    return change(x, &weather::straggle);
  }
  std::string operator()(const delay_step& x) {
    return change(x.of, [least = x.least, most = x.most](weather& sky) {
      sky.delay_min = least;
      sky.delay_max = most;
    });
  }

  // -- nodes, clocks and disks ------------------------------------------------

  std::string operator()(const crash_step& x) {
    return with(x.node, [&](number which) { bed.crash(which); });
  }
  std::string operator()(const restart_step& x) {
    return with(x.node, [&](number which) { return bed.start(which); });
  }
  std::string operator()(const pause_step& x) {
    return with(x.node, [&](number which) {
      bed.set_paused(which, true);
      if (x.time)
        bed.time().after(*x.time,
                         [&bed = bed, which] { bed.set_paused(which, false); });
    });
  }
  std::string operator()(const resume_step& x) {
    return with(x.node, [&](number which) { bed.set_paused(which, false); });
  }

  // Servers read only the monotonic clock, which never goes back.
  std::string operator()(const clock_step& x) {
    return with(x.node, [&](number which) {
      bed.clock_of(which).leap(std::max(x.by, span{}));
    });
  }
  std::string operator()(const drift_step& x) {
    return with(x.node, [&](number which) {
      bed.clock_of(which).set_drift(static_cast<std::int64_t>(x.share * 1e6));
    });
  }

  std::string operator()(const disk_step& x) {
    return with(x.node, [&](number which) -> std::string {
      if (which >= bed.servers() &&
          (x.state == disk_state::slow || x.state == disk_state::rot))
        return "slow and rot apply only to the disks of servers";
      bed.change_disk(which, x);
      return {};
    });
  }

  std::string operator()(const transfer_step& x) {
    return with("leader", [&](number from) {
      auto to = x.to ? plays.find(*x.to) : std::nullopt;
      if (x.to && (!to || *to >= bed.servers()))
        return "\"" + *x.to + "\" is not a server";
      if (to != from)
        bed.transfer(from, to);
      return std::string();
    });
  }
  std::string operator()(const strike_step& x) {
    return plays.storm_ ? plays.storm_->repeat(x.fault, x.draws)
                        : "\"strike\" requires a \"storm\" step at the start "
                          "of the scenario";
  }
  std::string operator()(const remember_step& x) {
    return with(x.node, [&](number which) { plays.names_[x.as] = which; });
  }

  // These have set the cluster up.
  template <class Other>
  std::string operator()(const Other&) {
    return {};
  }
};

std::string player::make_fault(const step_action& what) {
  auto why = std::visit(fault_maker{*this, bed_, bed_.net()}, what);
  // A seed's faults wait for the next event, and its story must be the same
  // run.
  if (!storm_)
    bed_.react();
  return why;
}

} // namespace praetor::actors::sim
