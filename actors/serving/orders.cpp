// Decides where an operator's order for a node goes. An agent is the authority
// for its node and would undo a change of the catalogue, so it is told; only
// what has no agent is changed there.

#include "actors/serving/execution.hpp"
#include "protocol/model/local_state.hpp"
#include "storage/state/catalog/member_catalog.hpp"

namespace praetor::actors {
namespace {

using node_order = http::agent::order;

status may_order(const model::authorizer& who, const node_order& what,
                 const model::service* instance) {
  using model::resource;
  if (instance)
    return require_stored(who, resource::service, instance->name,
                          model::access::write, "the service with this ID");
  return require(who, resource::node, what.node, model::access::write);
}

http::write_action catalog_change(const node_order& what,
                                  const model::node& node,
                                  const model::service* instance) {
  http::write_action out;
  out.response.reply = http::write_reply::nothing;
  auto mark = model::maintenance_check(what.service_id, what.reason);
  if (what.verb == node_order::verb_of::deregister) {
    out.command = model::catalog_deregister{node.name, what.service_id, {}};
  } else if (what.verb == node_order::verb_of::weights) {
    PRAETOR_ASSERT(instance);
    model::service_operation change{model::record_verb::cas, *instance};
    change.service.weights = what.weights;
    out.command = model::transaction{{model::operation(std::move(change))}};
    out.response.reply = http::write_reply::transaction;
  } else if (!what.enable) {
    out.command = model::catalog_deregister{node.name, {}, mark.id};
  } else {
    model::check record;
    record.node = node.name;
    record.id = mark.id;
    record.name = mark.name;
    record.notes = mark.notes;
    record.status = mark.status;
    record.service_id = mark.service_id;
    record.type = "maintenance";
    out.command = model::catalog_register{node, true, {}, {std::move(record)}};
  }
  return out;
}

void pass_order_on(const open_request& to, const serving_parts& with,
                   http::agent_action asked, const model::rights& who) {
  auto& what = std::get<node_order>(asked.request);
  auto newest = with.readers->newest();
  auto node = newest->catalog.node(what.node);
  if (node)
    what.node = node->name; // rules know it in this letter case
  auto instance = newest->catalog.service(what.node, what.service_id);
  if (auto ok = who ? may_order(*who, what, instance.get()) : status(); !ok)
    return refuse(to, ok.failure());
  if (!node || (!instance && !what.service_id.empty()))
    return to.answer(http::error_reply(
        404, node ? "Unknown service ID \"" + what.service_id + "\""
                  : "Unknown node \"" + what.node + "\""));
  auto alive = storage::member_check(newest->catalog, what.node);
  bool runs = alive && alive->status == model::check_status::passing;
  bool removes = what.verb == node_order::verb_of::deregister;
  if (!alive || (!runs && removes && instance)) {
    auto change = catalog_change(what, *node, instance.get());
    change.token = asked.token;
    return send_write(to, with, std::move(change), who);
  }
  if (!runs && !removes)
    return to.answer(http::error_reply(
        409, "The agent on node \"" + what.node +
                 "\" is down, and would undo this change when it restarts"));
  if (!runs) {
    asked.request = http::agent::force_leave{node->name, true};
    asked.who = who;
  } else if (removes && !instance && who) { // it is to leave
    if (auto ok = require(*who, model::resource::agent, what.node,
                          model::access::write);
        !ok)
      return refuse(to, ok.failure());
  }
  ask_agent(to, with, std::move(asked));
}

} // namespace

void execute_order(const open_request& to, const serving_parts& with,
                   http::agent_action&& asked) {
  auto kept = std::make_shared<const http::agent_action>(std::move(asked));
  with_rights(to, with, kept->token, [=, &with](const model::rights& who) {
    when_fresh(to, with, {},
               [=, &with] { pass_order_on(to, with, *kept, who); });
  });
}

} // namespace praetor::actors
