// troubleshoot proxy and troubleshoot upstreams, which read Envoy's admin API.

#include "http/cli/commands.hpp"
#include "http/cli/text.hpp"
#include "http/cli/troubleshoot/envoy_diagnosis.hpp"
#include "protocol/base/ip_address.hpp"

#include <boost/json.hpp>

#include <chrono>
#include <ostream>

namespace praetor::http::cli {
namespace json = boost::json;
namespace {

class envoy_admin_client {
public:
  explicit envoy_admin_client(flag_set& flags) {
    flags.text("envoy-admin-endpoint", endpoint_,
               "Address of Envoy's admin API, as HOST:PORT or unix://PATH. "
               "Defaults to 127.0.0.1:19000.");
  }

  status read(const std::string& path, json::value& response) const {
    if (endpoint_.empty())
      return bad_input("-envoy-admin-endpoint must not be empty");
    // The environment is ignored, so that no ACL token is sent to Envoy.
    client::overrides flags;
    flags.address = endpoint_;
    auto settings = client::resolve(flags, [](auto&) { return std::nullopt; });
    if (!settings)
      return named("-envoy-admin-endpoint", settings.failure());
    client::request request{.path = path};
    request.query.emplace_back("format", "json");
    request.add_if(path == "/stats", "usedonly");
    auto body = fetch(client::client(*settings), request);
    if (!body)
      return named("Failed to read Envoy's admin API: " + path, body.failure());
    response = *std::move(body);
    return {};
  }

private:
  std::string endpoint_ = "127.0.0.1:19000";
};

} // namespace

int troubleshoot_upstreams(call& c) {
  envoy_admin_client admin(c.flags);
  if (auto code = c.parse())
    return *code;
  if (!c.arguments().empty())
    return c.misuse(c.excess(0));
  json::value config_dump;
  if (auto ok = admin.read("/config_dump", config_dump); !ok)
    return c.refuse(ok.failure().text);
  std::vector<std::string> ids;
  std::vector<std::string> ips;
  for (const auto& [id, listener] : upstream_listeners(config_dump))
    (parse_ip_address(id) ? ips : ids).push_back(id);
  c.report(
      {{"EnvoyIDs", json::value_from(ids)}, {"IPs", json::value_from(ips)}});
  auto list = [&](const std::string& title, const auto& items) {
    c.say("==> " + title + " (" + std::to_string(items.size()) + ")");
    for (const auto& item : items)
      c.say(printable(item));
  };
  list("Upstreams (explicit upstreams only)", ids);
  if (!ips.empty())
    list("Upstream IPs (transparent proxy only)", ips);
  return 0;
}

int troubleshoot_proxy(call& c) {
  envoy_admin_client admin(c.flags);
  std::string upstream_id;
  c.flags.text("upstream-envoy-id", upstream_id,
               "ID of the upstream, as listed by troubleshoot upstreams.");
  c.flags.text(
      "upstream-ip", upstream_id,
      "IP address of a transparent proxy's upstream, instead of an ID.");
  if (auto code = c.parse())
    return *code;
  if (upstream_id.empty())
    return c.misuse("-upstream-ip or -upstream-envoy-id is required");
  if (!c.arguments().empty())
    return c.misuse(c.excess(0));
  envoy_admin_state envoy;
  for (auto [path, response] :
       {std::pair("/config_dump", &envoy.config_dump),
        std::pair("/clusters", &envoy.clusters),
        std::pair("/certs", &envoy.certs), std::pair("/stats", &envoy.stats)})
    if (auto ok = admin.read(path, *response); !ok)
      return c.refuse(ok.failure().text);
  std::chrono::nanoseconds now =
      std::chrono::system_clock::now().time_since_epoch();
  auto findings = diagnose_upstream(envoy, upstream_id, now.count());
  json::array records;
  for (const auto& [message, remedy] : findings)
    records.push_back(
        {{"Passed", remedy.empty()}, {"Message", message}, {"Remedy", remedy}});
  c.report(records);
  c.say("==> Validation");
  bool all_passed = true;
  for (const auto& [message, remedy] : findings) {
    c.say((remedy.empty() ? " \u2713 " : " ! ") + printable(message));
    if (!remedy.empty()) {
      c.say("   -> " + remedy);
      all_passed = false;
    }
  }
  if (all_passed)
    c.say("\nIf requests still fail, check the intentions with '" +
          c.self.command + " connect explain SOURCE DESTINATION'.");
  return 0;
}

} // namespace praetor::http::cli
