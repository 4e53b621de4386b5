#include "http/cli/cluster/api.hpp"

#include "http/cli/text.hpp"
#include "protocol/base/ascii.hpp"

#include <boost/json/serialize.hpp>

namespace praetor::http::cli {

result<boost::json::value> call_cluster(const client::client& api,
                                        const char* method,
                                        const std::string& path,
                                        const boost::json::object& body) {
  auto request = api.write(method, "/v1/operator/cluster" + path);
  request.timeout = std::chrono::minutes(1);
  if (!body.empty())
    request.body = boost::json::serialize(body);
  return cluster_response(api, api.call(request));
}

result<boost::json::value>
cluster_response(const client::client& api,
                 const result<client::response>& response) {
  if (!response)
    return response.failure();
  auto text = trimmed(response->body);
  if (response->status == 200)
    return parse_json_document(text.empty() ? "null" : text);
  if (text.empty() && response->status == 404)
    return fail(errc::unsupported,
                "the agent is Consul, which lacks this command");
  if (text.empty())
    return client::unexpected(*response);
  auto reason = client::explanation_of(*response);
  if (response->status == 403 && api.how().token.empty() &&
      api.how().admin_token.empty())
    reason += "\nRun the command on a server, as root or as the owner of its "
              "data directory (-data-dir), or pass an ACL token.";
  return fail(errc::conflict, reason);
}

std::optional<int> parse_with_argument(call& c, std::string& argument) {
  if (auto code = c.parse())
    return code;
  if (auto excess = c.excess(1); !excess.empty())
    return c.misuse(excess);
  argument = c.arguments().empty() ? "" : c.arguments().front();
  return std::nullopt;
}

} // namespace praetor::http::cli
