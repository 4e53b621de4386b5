#include "actors/serving/global_usage.hpp"

#include "actors/runtime/api_client.hpp"
#include "http/json/members.hpp"
#include "http/json/read.hpp"
#include "http/records/operator/encode_operator.hpp"
#include "http/replies.hpp"

namespace praetor::actors {
namespace {

struct usage_survey {
  api_request question;
  std::vector<std::string> pending_datacenters;
  boost::json::object usage;
  http::read_source source;
  bool pretty = false;

  // Returns false if the body lacks the counts of that datacenter.
  bool add(const std::string& datacenter, std::string_view body) {
    auto parsed = http::parse_json(body);
    if (!parsed)
      return false;
    usage[datacenter] =
        http::member_of(http::member_of(*parsed, "Usage"), datacenter);
    return usage[datacenter].is_object();
  }
};

void survey_next_datacenter(const open_request& call, const serving_parts& with,
                            const std::shared_ptr<usage_survey>& survey) {
  if (survey->pending_datacenters.empty()) {
    std::string body;
    http::json_writer json(body, survey->pretty);
    json.begin_object();
    json.key("Usage");
    http::write_value(json, survey->usage);
    http::write_usage_meta(json, survey->source.index);
    json.end_object();
    call.answer(http::json_reply(std::move(body), survey->pretty),
                &survey->source);
    return;
  }
  auto datacenter = std::move(survey->pending_datacenters.back());
  survey->pending_datacenters.pop_back();
  auto on_reply = [=, &with](const http::api_response& reply) {
    if (reply.is_ok() && survey->add(datacenter, reply.body))
      survey_next_datacenter(call, with, survey);
    else
      call.answer(http::error_reply(reply.status == 403 ? 403 : 500,
                                    "failed to read the usage: datacenter " +
                                        datacenter + ": " + reply.body));
  };
  call_api(call.actor(), {.router = with.datacenters, .datacenter = datacenter},
           survey->question, if_awaited<http::api_response>(call, on_reply));
}

} // namespace

void respond_with_global_usage(const open_request& call,
                               const serving_parts& with,
                               const http::read_action& query,
                               const http::rendered& local) {
  auto survey = std::make_shared<usage_survey>();
  survey->question.node = with.node_context->node_name;
  survey->question.target = "/v1/operator/usage";
  if (query.options.level == http::consistency::stale)
    survey->question.target += "?stale";
  survey->question.token = query.options.token;
  survey->source = source_of(with, query.options, local);
  survey->source.tells_consistency = query.tells_consistency;
  survey->pretty = query.pretty;
  survey->add(query.datacenter, *local.body);
  if (with.datacenters)
    survey->pending_datacenters = *with.readers->source().gossip.datacenters();
  std::erase(survey->pending_datacenters, query.datacenter);
  survey_next_datacenter(call, with, survey);
}

} // namespace praetor::actors
