#include "actors/config/otel_variables.hpp"

#include "actors/config/config.hpp"
#include "http/uri.hpp"
#include "protocol/base/ascii.hpp"
#include "protocol/base/strings.hpp"
#include "protocol/health/wording.hpp"

#include <algorithm>

namespace praetor::actors {
namespace {

// "api-key=secret,other=a%20b"
boost::json::object headers_of(std::string_view text) {
  boost::json::object out;
  while (!text.empty()) {
    auto one = text.substr(0, text.find(','));
    text.remove_prefix(std::min(one.size() + 1, text.size()));
    auto equals = std::min(one.find('='), one.size());
    auto name = trimmed(one.substr(0, equals), " \t");
    auto value = trimmed(one.substr(std::min(equals + 1, one.size())), " \t");
    if (!name.empty())
      out[std::string(name)] =
          http::percent_decode(value).value_or(std::string(value));
  }
  return out;
}

struct otel_variable {
  std::string name;
  std::string value;
  bool is_for_traces = false;
};

// The variable for traces wins over the one for all signals.
otel_variable otlp_variable(const variable_source& value,
                            const std::string& suffix) {
  auto name = "OTEL_EXPORTER_OTLP_TRACES_" + suffix;
  if (auto text = value(name); !text.empty())
    return {name, text, true};
  name = "OTEL_EXPORTER_OTLP_" + suffix;
  return {name, value(name)};
}

// Empty if the exporter that the variables describe can be used. Values may be
// secrets, so none is repeated.
std::string otlp_obstacle(const variable_source& value,
                          const otel_variable& endpoint,
                          const otel_variable& headers) {
  // A list of exporters has the syntax of headers without values.
  auto exporters = headers_of(lower_case(value("OTEL_TRACES_EXPORTER")));
  if (!exporters.empty() && !exporters.contains("otlp"))
    return "OTEL_TRACES_EXPORTER does not list otlp";
  auto protocol = otlp_variable(value, "PROTOCOL");
  if (equals_ignoring_case(protocol.value, "grpc"))
    return protocol.name +
           " is grpc, but traces can only be exported over HTTP";
  if (!endpoint.value.empty() &&
      !is_otlp_endpoint(endpoint.value, endpoint.is_for_traces))
    return endpoint.name + " is not a URL like \"http://127.0.0.1:4318\"";
  for (auto& header : headers_of(headers.value))
    if (!is_otlp_header(std::string(header.key()), header.value().as_string()))
      return headers.name + " has an invalid header";
  return {};
}

std::string traces_disabled_by(const variable_source& value) {
  if (equals_ignoring_case(value("OTEL_SDK_DISABLED"), "true"))
    return "OTEL_SDK_DISABLED";
  if (equals_ignoring_case(value("OTEL_TRACES_EXPORTER"), "none"))
    return "OTEL_TRACES_EXPORTER";
  return {};
}

} // namespace

bool is_otlp_endpoint(const std::string& url, bool is_exact) {
  return health::check_request("POST", url, {}).has_value() &&
         (is_exact || url.find_first_of("?#") == url.npos);
}

bool is_otlp_header(const std::string& name, std::string_view value) {
  auto is_control = [](unsigned char c) { return c < ' ' || c == 0x7F; };
  return health::check_request("POST", "http://a", {{name, {}}}).has_value() &&
         std::none_of(value.begin(), value.end(), is_control);
}

void add_otel_settings(agent_flags& flags, const variable_source& value) {
  flags.traces_disabled_by = traces_disabled_by(value);
  if (!flags.traces_disabled_by.empty())
    return;
  boost::json::object settings;
  auto set = [&](const std::string& key, const otel_variable& variable,
                 boost::json::value setting) {
    if (variable.value.empty())
      return;
    settings[key] = std::move(setting);
    flags.variables["telemetry." + key] = variable.name;
  };
  auto endpoint = otlp_variable(value, "ENDPOINT");
  auto headers = otlp_variable(value, "HEADERS");
  if (auto why = otlp_obstacle(value, endpoint, headers); why.empty()) {
    set("otlp_endpoint", endpoint, boost::json::value_from(endpoint.value));
    set("otlp_headers", headers, headers_of(headers.value));
    if (endpoint.is_for_traces)
      flags.exact_otlp_endpoint = endpoint.value;
  } else if (!endpoint.value.empty() || !headers.value.empty()) {
    flags.warnings.push_back("The OTEL_EXPORTER_OTLP variables are ignored: " +
                             why);
  }
  otel_variable service{"OTEL_SERVICE_NAME", value("OTEL_SERVICE_NAME")};
  set("otlp_service_name", service, boost::json::value_from(service.value));
  if (!settings.empty())
    flags.lists["telemetry"] = std::move(settings);
}

void finish_otel_settings(const agent_flags& flags, agent_config& config) {
  config.warnings.insert(config.warnings.end(), flags.warnings.begin(),
                         flags.warnings.end());
  auto& endpoint = config.telemetry.otlp_endpoint;
  if (endpoint.empty())
    return;
  config.telemetry.otlp_endpoint_is_exact =
      endpoint == flags.exact_otlp_endpoint;
  if (flags.traces_disabled_by.empty())
    return;
  endpoint.clear();
  config.warnings.push_back("telemetry.otlp_endpoint is ignored: " +
                            flags.traces_disabled_by + " disables tracing");
}

} // namespace praetor::actors
