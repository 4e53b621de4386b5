#include "actors/serving/peering/requests.hpp"

#include "actors/serving/execution.hpp"
#include "actors/serving/peering/render.hpp"
#include "http/json/write.hpp"

namespace praetor::actors {
namespace {

using peering_verb = http::peering_action::verb_of;

// Existing peerings can still be read and deleted while peering is disabled.
status check_peering_change(const serving_parts& with,
                            const model::rights& rights, peering_verb verb) {
  if (rights && !rights->allows(model::resource::peering, model::access::write))
    return lacks_permission(*rights, model::resource::peering,
                            model::access::write);
  if (!with.peering ||
      (!with.node_context->peering && verb != peering_verb::remove))
    return bad_input("peering must be enabled to use this endpoint");
  if (verb == peering_verb::remove)
    return {};
  if (!with.node_context->connect)
    return bad_input("connect.enabled must be set to true on the servers, "
                     "because peering uses certificates of the Connect CA");
  return {};
}

http::rendered_ptr render_peering_failure(const error& failure) {
  return http::error_reply(
      failure.code == errc::bad_input ? 400 : http::status_of(failure.code),
      failure.text);
}

http::rendered_ptr render_peering_reply(const http::peering_action& change,
                                        const peering_reply& reply) {
  if (reply.failure.code != errc::ok)
    return render_peering_failure(reply.failure);
  if (change.verb == peering_verb::remove)
    return http::empty_reply(200);
  std::string body;
  http::json_writer json(body, change.pretty);
  json.begin_object();
  if (change.verb == peering_verb::generate_token)
    json.field("PeeringToken", reply.token);
  json.end_object();
  return http::json_reply(std::move(body), change.pretty);
}

void send_peering_change(const open_request& to, const serving_parts& with,
                         const http::peering_action& change) {
  auto respond = [to, change](const peering_reply& reply) {
    to.answer(render_peering_reply(change, reply));
  };
  request(to.actor(), with.peering, at::call::value,
          peering_request{change.verb, change.name, change.meta,
                          change.external_addresses, change.peering_token})
      .then(if_awaited<peering_reply>(to, respond), answer_failure(to));
}

status authorize_peering_read(const serving_parts& with,
                              const http::read_action& read) {
  auto rights = rights_of(with, read.options.token);
  if (!rights)
    return rights.failure();
  auto resource = read.form == http::read_form::imported_services
                      ? model::resource::mesh
                      : model::resource::peering;
  return *rights ? require(**rights, resource, model::access::read) : status();
}

} // namespace

void execute(const open_request& to, const serving_parts& with,
             http::peering_action&& change) {
  auto token = change.token;
  auto proceed = [to, &with,
                  change = std::move(change)](const model::rights& rights) {
    if (auto ok = check_peering_change(with, rights, change.verb); !ok)
      return to.answer(render_peering_failure(ok.failure()));
    when_fresh(to, with, {},
               [to, &with, change] { send_peering_change(to, with, change); });
  };
  with_rights(to, with, token, std::move(proceed));
}

void read_peerings(const open_request& to, const serving_parts& with,
                   http::read_action read) {
  if (auto ok = authorize_peering_read(with, read); !ok)
    return refuse(to, ok.failure());
  auto state = with.readers->newest().shared();
  if (read.options.index > 0 &&
      storage::index_of(*state, read.query) <= read.options.index)
    return to.wait(std::make_shared<const http::read_action>(std::move(read)));
  auto respond = [to, &with, state,
                  read = std::move(read)](const peering_streams& streams) {
    auto response = render_peerings(read, *state, streams);
    auto source = source_of(with, read, *response);
    to.answer(response, &source);
  };
  if (!with.peering || !state->peerings)
    return respond({});
  request(to.actor(), with.peering, at::report::value)
      .then(if_awaited<peering_streams>(to, std::move(respond)),
            answer_failure(to));
}

bool resume_peering_read(const open_request& to, const serving_parts& with,
                         const http::read_action& read,
                         const http::rendered& result) {
  if (read.query.kind != model::query_kind::peerings || result.status != 200)
    return false;
  auto immediate = read;
  immediate.options.index = 0;
  read_peerings(to, with, std::move(immediate));
  to.go_on();
  return true;
}

} // namespace praetor::actors
