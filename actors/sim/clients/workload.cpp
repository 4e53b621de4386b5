#include "actors/sim/clients/workload.hpp"

namespace praetor::actors::sim {
namespace {

using namespace std::chrono_literals;
namespace check_status = model::check_status;

// The longest time between two requests of all programs together.
constexpr span pause_max = 100ms;

constexpr span meddler_patience = 2s;

// The services of each node, with a different kind of check each.
constexpr const char* bare = "bare";       // no check
constexpr const char* renewed = "told";    // a TTL check that is updated
constexpr const char* lapsing = "lapsing"; // a TTL check that expires
constexpr const char* probed = "probed";   // an HTTP check
constexpr const char* ids[] = {bare, renewed, lapsing, probed};

std::string check_of(const std::string& service) {
  return service == bare ? "" : service + "-check";
}

http::agent::register_service make_definition(const std::string& id,
                                              const tenancy& wanted) {
  http::agent::register_service asked;
  auto& definition = asked.definition;
  definition.service.id = definition.service.name = id;
  definition.service.port = wanted.port;
  if (id == bare)
    return asked;
  model::check_definition check;
  check.id = check.name = check_of(id);
  check.service_id = id;
  check.notes = wanted.generation;
  if (id == probed) {
    check.http = "http://127.0.0.1/health";
    check.interval = 1s;
  } else {
    check.ttl = id == renewed ? span(1h) : span(2s);
  }
  definition.checks.push_back(check);
  return asked;
}

} // namespace

workload::workload(world& where, std::uint64_t seed)
    : world_(where), chance_(seed), all_(where.stations()) {
  where.member_rules().targets = [this](std::size_t node,
                                        const std::string& check) {
    for (auto& [id, one] : all_[node])
      if (one.check == check)
        return one.status;
    return std::string(check_status::critical);
  };
}

void workload::start() {
  act_later();
}

void workload::act_later() {
  auto most = static_cast<std::uint64_t>(pause_max.count());
  world_.time.after(span{static_cast<std::int64_t>(chance_.below(most))},
                    [this] {
                      if (!is_busy_)
                        return;
                      act();
                      act_later();
                    });
}

// Every probe has an output, so a critical status without one was assumed.
void workload::check_restarts() {
  for (std::size_t server = 0; server < world_.size(); ++server) {
    auto state = world_.at(server).newest();
    if (!state || state->applied <= examined_)
      continue;
    examined_ = state->applied;
    for (std::size_t node = 0; node < all_.size(); ++node) {
      auto check = state->catalog.check(world_.name_of(node), check_of(probed));
      auto wanted = all_[node].find(probed);
      auto passing = std::exchange(passing_[node], {});
      if (!check || wanted == all_[node].end())
        continue;
      if (check->status == check_status::passing)
        passing_[node] = check->notes;
      else if (check->output.empty() && check->notes == passing &&
               wanted->second.generation == passing &&
               wanted->second.first_life != world_.net().at(node).life)
        world_.checks().violate("a restart of " + world_.name_of(node) +
                                " made its passing check critical");
    }
  }
}

void workload::act() {
  check_restarts();
  auto node = chance_.below(world_.stations());
  std::string id = ids[chance_.below(std::size(ids))];
  ++deeds_;
  switch (chance_.below(8)) {
  case 0:
  case 1:
  case 2:
    return enlist(node, id);
  case 3:
    return dismiss(node, id);
  case 4:
  case 5:
    return change_health(node, id);
  default:
    return meddle(node, id);
  }
}

// Sends a request to an agent that is up. It takes effect at once, in memory
// and on disk; the agent updates the catalogue later.
void workload::tell(std::size_t node, std::function<void(member&)> what) {
  world_.net().at_server(node, world_.time.now(), [this, node, what] {
    if (auto* one = world_.member_at(node))
      what(*one);
  });
}

void workload::enlist(std::size_t node, const std::string& id) {
  auto port = static_cast<int>(1 + chance_.below(1000));
  tell(node, [=, this](member& one) {
    auto& known = all_[node][id];
    known.port = port;
    known.check = check_of(id);
    // A check that is registered again keeps its status.
    if (known.status.empty()) {
      known.status = check_status::critical;
      known.generation = std::to_string(deeds_);
      known.first_life = world_.net().at(node).life;
    }
    one.ask(make_definition(id, known));
  });
}

void workload::dismiss(std::size_t node, const std::string& id) {
  tell(node, [=, this](member& one) {
    all_[node].erase(id);
    one.ask(http::agent::deregister_service{id});
  });
}

void workload::change_health(std::size_t node, const std::string& id) {
  constexpr const char* all[] = {check_status::passing, check_status::warning,
                                 check_status::critical};
  std::string status = all[chance_.below(std::size(all))];
  tell(node, [=, this](member& one) {
    auto found = all_[node].find(id);
    if (found == all_[node].end() || id == bare)
      return;
    // The check has expired by the end of the run.
    found->second.status = id == lapsing ? check_status::critical : status;
    if (id != probed)
      one.ask(http::agent::update_check{found->second.check, status, "said"});
  });
}

// Changes a service in the catalogue behind its agent's back.
void workload::meddle(std::size_t node, const std::string& id) {
  asked write;
  write.is = asked::write;
  auto& name = world_.name_of(node);
  model::catalog_register put;
  put.node.name = name;
  put.node.address = host_of(world_.chosen().subnet, node);
  put.skip_node_update = true;
  put.service.emplace();
  put.service->node = name;
  switch (chance_.below(5)) {
  case 0:
    write.command = model::catalog_deregister{name, id, ""};
    break;
  case 1:
    write.command = model::catalog_deregister{name, "", check_of(id)};
    break;
  case 2:
    write.command = model::catalog_deregister{name, "", ""};
    break;
  case 3:
    put.service->id = put.service->name = "stranger";
    write.command = put;
    break;
  default:
    put.service->id = put.service->name = id;
    put.service->port = 7;
    write.command = put;
  }
  world_.users().ask(chance_.below(world_.size()), write, meddler_patience,
                     [](const sim::told&) {});
}

} // namespace praetor::actors::sim
