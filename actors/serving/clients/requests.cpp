// Executes the requests that list the busiest clients and limit their rates.

#include "actors/runtime/api_client.hpp"
#include "actors/serving/clients/throttle.hpp"
#include "actors/serving/clients/usage.hpp"
#include "actors/serving/cluster_status.hpp"
#include "actors/serving/execution.hpp"
#include "actors/transport/carrier.hpp"
#include "http/records/operator/client_usage.hpp"
#include "protocol/base/ip_address.hpp"
#include "protocol/base/uuid.hpp"
#include "storage/state/clients/largest.hpp"
#include "storage/state/clients/limits.hpp"

namespace praetor::actors {
namespace {

// More than a list shows, because a client's load may be spread over servers.
constexpr std::size_t surveyed_rows_max = 256;

// An authorized request.
struct clients_call {
  open_request call;
  const serving_parts* with;
  http::clients_action query;
  model::rights reader; // null if ACLs are disabled

  void
  respond_off_loop(job_size size,
                   const std::function<http::rendered_ptr()>& render) const {
    with->readers->run_job(
        call.actor(),
        {.run = [render](const cancel_check&) { return render(); },
         .size = [size] { return size; },
         .client = call.client(reader ? query.token : ""),
         .presence = call.presence()},
        if_awaited<http::rendered_ptr>(
            call, [to = call](const http::rendered_ptr& response) {
              to.answer(response);
            }));
  }
};

// As in the change history, accessor IDs are shown without this permission.
bool sees_token_details(const model::rights& reader) {
  return !reader || reader->allows(model::resource::acl, model::access::read);
}

void send_node_usage(const clients_call& context) {
  context.respond_off_loop(job_size::small, [usage = context.with->all_usage,
                                             reader = context.reader,
                                             sort = context.query.sort] {
    auto rows = usage->collect();
    std::erase_if(rows, [&](const usage_row& row) {
      return reader && row.label.kind != usage_kind::token &&
             !reader->allows(model::resource::node, row.label.node,
                             model::access::read);
    });
    if (!sees_token_details(reader))
      for (auto& row : rows)
        row.label.user.clear();
    return http::json_reply(
        http::write_node_usage(std::move(rows), sort, surveyed_rows_max),
        false);
  });
}

void send_stored_usage(const clients_call& context) {
  const auto& with = *context.with;
  const storage::largest_query query{
      context.query.rows_max, context.reader.get(),
      with.access != nullptr && with.access->rules().lists_need_rights};
  context.respond_off_loop(job_size::huge, [query,
                                            keeps_reader = context.reader,
                                            states = with.readers->snapshots(),
                                            pretty = context.query.pretty] {
    auto newest = states->newest();
    return http::render_stored_usage(storage::find_largest(*newest, query),
                                     pretty);
  });
}

// -- the list of all servers --------------------------------------------------

struct clients_survey {
  std::vector<http::server_status> servers;
  std::vector<http::api_response> responses; // in the same order
  std::size_t pending = 0;
};

result<std::vector<usage_row>>
rows_of_server(const http::api_response& response) {
  if (!response.is_ok())
    return response.failure();
  return http::read_node_usage(response.body, surveyed_rows_max);
}

http::rendered_ptr render_clients_survey(const clients_survey& survey,
                                         const storage::state& state,
                                         const http::clients_action& query,
                                         const model::rights& reader) {
  http::cluster_usage usage;
  for (std::size_t i = 0; i < survey.servers.size(); ++i) {
    auto rows = rows_of_server(survey.responses[i]);
    usage.servers.push_back({survey.servers[i].name, survey.servers[i].address,
                             rows ? "" : rows.failure().text});
    if (rows)
      std::ranges::move(*rows, std::back_inserter(usage.rows));
  }
  storage::client_limits_of(state).records.each(
      "", [&](const auto&, const auto& limit) {
        usage.limits.push_back(*limit);
        return true;
      });
  usage.describe = [&](const std::string& accessor) {
    auto token =
        sees_token_details(reader) ? state.acl.token(accessor) : nullptr;
    return token ? token->description.substr(0, model::client_name_bytes_max)
                 : "";
  };
  usage.is_filtered =
      !sees_token_details(reader) ||
      (reader && !reader->allows_reading_all(model::resource::node));
  return http::render_cluster_usage(usage, query);
}

void survey_servers(const clients_call& context, const cluster_view& raft) {
  const auto& with = *context.with;
  auto survey = std::make_shared<clients_survey>();
  survey->servers = describe_servers(raft, *with.readers->newest().shared());
  survey->pending = survey->servers.size();
  survey->responses.resize(survey->pending);
  auto render = [survey, states = with.readers->snapshots(),
                 query = context.query, reader = context.reader] {
    return render_clients_survey(*survey, *states->newest().shared(), query,
                                 reader);
  };
  auto record = [=](std::size_t position, const http::api_response& response) {
    survey->responses[position] = response;
    if (--survey->pending == 0 && context.call.is_awaited())
      context.respond_off_loop(job_size::small, render);
  };
  for (std::size_t i = 0; i < survey->servers.size(); ++i) {
    const auto& address = survey->servers[i].address;
    if (address.empty()) {
      record(i, {.body = "its address is unknown"});
      continue;
    }
    call_api(context.call.actor(),
             {.receiver = caf::actor_cast<rpc_server_actor>(with.carrier->reach(
                  address, rpc_server_name, io::priority::bulk)),
              .unreachable_text = "failed to connect to the server"},
             {.target = http::node_usage_path + ("?sort=" + context.query.sort),
              .token = context.query.token,
              .node = with.node_context->node_name},
             [record, i](const http::api_response& response) {
               record(i, response);
             });
  }
}

void send_cluster_usage(const clients_call& context) {
  auto on_servers = [context](const cluster_view& raft) {
    if (raft.failure.code != errc::ok)
      refuse(context.call, raft.failure);
    else if (raft.servers.empty())
      refuse(context.call, fail(errc::unavailable,
                                "this server has not joined a cluster yet"));
    else
      survey_servers(context, raft);
  };
  constexpr bool allows_stale = true;
  request(context.call.actor(), context.with->cluster, at::members::value,
          allows_stale)
      .then(if_awaited<cluster_view>(context.call, on_servers),
            answer_failure(context.call));
}

// -- writes -------------------------------------------------------------------

// An agent can report only hosts behind its own node, and cannot name users.
http::rendered_ptr accept_usage_report(const clients_call& context) {
  auto rows = http::read_node_usage(context.query.body, reported_rows_max);
  if (!rows)
    return http::error_reply(400, rows.failure().text);
  auto node =
      context.call.requester().node.substr(0, model::client_name_bytes_max);
  auto newest = context.with->readers->newest();
  for (auto& row : *rows) {
    auto& label = row.label;
    if (label.kind != usage_kind::token)
      label.node = node;
    else if (!is_uuid(label.accessor))
      return http::error_reply(400, "AccessorID must be a UUID");
    auto token = newest->acl.token(label.accessor);
    label.user = token ? token->user : "";
    row.client = client_at(
        static_cast<char>(label.kind) + label.accessor + label.address, node);
  }
  context.with->all_usage->add_report(*rows);
  return http::empty_reply(200);
}

// Rejects a limit that would have no effect. The errors do not repeat the ID,
// which may be a secret that was passed by mistake.
http::rendered_ptr check_limited_token(const serving_parts& with,
                                       const std::string& accessor) {
  if (with.access == nullptr)
    return http::error_reply(400, "ACLs are disabled: limit the host instead");
  auto newest = with.readers->newest();
  if (auto token = newest->acl.token(accessor))
    return is_management_token(with, token->secret)
               ? http::error_reply(400,
                                   "a token with acl:write cannot be limited")
               : nullptr;
  if (!with.access->accessor_of(accessor, *newest).empty())
    return http::error_reply(
        400, "this is a secret ID: use the token's accessor ID");
  // A secondary datacenter may have no copy of the token.
  return with.access->rules().asks_others
             ? nullptr
             : http::error_reply(404, "no token has this accessor ID");
}

http::rendered_ptr check_limited_client(const serving_parts& with,
                                        const model::client_limit_set& limit) {
  if (limit.ttl == span{})
    return nullptr;
  auto name = limit.id.substr(limit.id.find('/') + 1);
  if (limit.id.starts_with(model::token_limit_prefix))
    return check_limited_token(with, name);
  // The nodes of other datacenters are not in this catalog.
  if (parse_ip_address(name) ||
      with.readers->newest().shared()->catalog.node(name) ||
      with.readers->source().gossip.datacenters()->size() > 1)
    return nullptr;
  return http::error_reply(
      404, "the host is neither an IP address nor a node in the catalog");
}

void write_client_limit(const clients_call& context) {
  const auto& query = context.query;
  if (auto rejection = check_limited_client(*context.with, query.limit))
    context.call.answer(rejection);
  else
    send_write(context.call, *context.with,
               {query.limit, {.pretty = query.pretty}, query.token});
}

status authorize_clients_call(const clients_call& context) {
  using enum http::clients_action::verb_of;
  using model::access;
  if (!context.reader)
    return {};
  if (context.query.verb == report_node_usage)
    return require_stored(*context.reader, model::resource::node,
                          context.call.requester().node, access::write,
                          "the reporting node");
  return require(*context.reader, model::resource::operators,
                 context.query.verb == set_limit ? access::write
                                                 : access::read);
}

void run_clients_call(const clients_call& context) {
  using enum http::clients_action::verb_of;
  switch (context.query.verb) {
  case list:
    send_cluster_usage(context);
    break;
  case list_storage:
    send_stored_usage(context);
    break;
  case read_node_usage:
    send_node_usage(context);
    break;
  case report_node_usage:
    context.call.answer(accept_usage_report(context));
    break;
  case set_limit:
    when_fresh(context.call, *context.with, {},
               [context] { write_client_limit(context); });
    break;
  }
}

} // namespace

void execute(const open_request& to, const serving_parts& with,
             http::clients_action&& action) {
  if (!with.all_usage) {
    refuse(to, fail(errc::unsupported,
                    "a simulated node does not count its clients"));
    return;
  }
  auto token = action.token;
  const bool allows_stale =
      action.verb != http::clients_action::verb_of::set_limit;
  auto proceed = [to, &with,
                  query = std::move(action)](const model::rights& reader) {
    const clients_call context{to, &with, query, reader};
    if (auto ok = authorize_clients_call(context); !ok)
      refuse(to, ok.failure());
    else
      run_clients_call(context);
  };
  with_rights(to, with, token, std::move(proceed), allows_stale);
}

} // namespace praetor::actors
