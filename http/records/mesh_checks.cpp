#include "http/records/mesh_checks.hpp"

#include "http/json/lenient_read.hpp"
#include "http/records/encode_mesh.hpp"
#include "http/records/entries/proxy_values.hpp"
#include "http/records/entries/rules.hpp"
#include "http/records/permissions.hpp"
#include "http/scope.hpp"
#include "http/xds/extensions/extension.hpp"
#include "http/xds/format_string.hpp"
#include "http/xds/gateway/listener_tls.hpp"
#include "http/xds/gateway/route_checks.hpp"
#include "http/xds/jwt/provider.hpp"
#include "http/xds/jwt/requirement.hpp"
#include "http/xds/parts.hpp"
#include "http/xds/rate_limits.hpp"
#include "http/xds/read_json.hpp"
#include "http/xds/safeguards.hpp"
#include "http/xds/transparent/transparent.hpp"

#include <re2/re2.h>

#include <set>

namespace praetor::http {
namespace mesh_checks {
namespace {

using boost::json::value;
using xds::elements_of;
using xds::settings;

status first_failure(std::initializer_list<status> results) {
  for (auto& ok : results)
    if (!ok)
      return ok;
  return {};
}

// Errors begin with a field's name, so this makes a path of it.
template <class Result>
status within(const std::string& field, const Result& checked) {
  return checked ? status()
                 : status(bad_input(field + "." + checked.failure().text));
}

template <class Check>
status each_of(const value& list, const std::string& field, Check check) {
  std::size_t index = 0;
  for (auto& item : elements_of(list)) {
    if (auto ok = check(item); !ok)
      return within(field + "[" + std::to_string(index) + "]", ok);
    ++index;
  }
  return {};
}

value parsed_or_null(const std::string& text) {
  if (text.empty())
    return nullptr;
  auto parsed = parse_json(text);
  return parsed ? *std::move(parsed) : value();
}

status at_most(const settings& from, const char* field, std::uint64_t limit) {
  if (from.number(field).value_or(0) <= limit)
    return {};
  return bad_input(std::string(field) + ": must be at most " +
                   std::to_string(limit));
}

// -- requests -----------------------------------------------------------------

// Compiles with RE2, as Envoy does.
class pattern_checker {
public:
  bool checks_only_cost = false;

  status check(const value& owner, const std::string& field) {
    auto pattern = xds::text_of(owner, field);
    if (pattern.empty() || !seen_.insert(pattern).second)
      return {};
    bytes_ += pattern.size();
    if (bytes_ > entry_pattern_bytes_max)
      return beyond(field, entry_pattern_bytes_max, "bytes");
    re2::RE2::Options options;
    options.set_log_errors(false);
    options.set_max_mem(compile_bytes_max);
    re2::RE2 compiled(pattern, options);
    if (!compiled.ok() && checks_only_cost &&
        compiled.error_code() != re2::RE2::ErrorPatternTooLarge)
      return {};
    if (!compiled.ok())
      return bad_input(field +
                       ": invalid regular expression: " + compiled.error());
    instructions_ += compiled.ProgramSize();
    if (instructions_ > entry_pattern_instructions_max)
      return beyond(field, entry_pattern_instructions_max, "RE2 instructions");
    return {};
  }

private:
  // Enough for a pattern that takes all instructions.
  static constexpr std::int64_t compile_bytes_max = 2 << 20;

  static status beyond(const std::string& field, std::size_t limit,
                       const char* unit) {
    return bad_input(field +
                     ": the regular expressions of one entry may have "
                     "at most " +
                     std::to_string(limit) + " " + unit);
  }

  std::set<std::string> seen_;
  std::size_t bytes_ = 0;
  int instructions_ = 0;
};

status check_match(const value& http, pattern_checker& patterns) {
  auto check_field = [&](const value& field) -> status {
    if (!patterns.checks_only_cost &&
        xds::has_header_delimiter(xds::text_of(field, "Name")))
      return bad_input("Name: must not contain NUL, CR or LF");
    return patterns.check(field, "Regex");
  };
  return first_failure(
      {patterns.check(http, "PathRegex"),
       each_of(member_of(http, "Header"), "Header", check_field),
       each_of(member_of(http, "QueryParam"), "QueryParam", check_field)});
}

// -- TLS ----------------------------------------------------------------------

status check_tls(const settings& tls) {
  auto rules = xds::read_tls_rules(tls);
  if (!rules)
    return rules.failure();
  if (rules->min == xds::tls_version::v1_3 && !rules->ciphers.empty())
    return bad_input(
        "CipherSuites: cannot be set when TLSMinVersion requires TLS 1.3");
  return {};
}

status check_mesh(const settings& entry) {
  auto tls = entry.part("TLS");
  return first_failure(
      {within("TLS.Incoming", check_tls(tls.part("Incoming"))),
       within("TLS.Outgoing", check_tls(tls.part("Outgoing"))),
       within("HTTP", xds::read_request_rules(entry.part("HTTP")))});
}

// -- proxies ------------------------------------------------------------------

status check_passive(const settings& owner) {
  using xds::percent_max;
  auto check = owner.part("PassiveHealthCheck");
  return within(
      "PassiveHealthCheck",
      first_failure(
          {at_most(check, "MaxEjectionPercent", percent_max),
           at_most(check, "EnforcingConsecutive5xx", percent_max),
           at_most(check, "EnforcingConsecutiveGatewayFailure", percent_max)}));
}

status check_access_logs(const settings& logs) {
  auto type = logs.text("Type", "stdout");
  if (type != "stdout" && type != "stderr" && type != "file")
    return bad_input("Type: must be stdout, stderr or file");
  if ((type == "file") == logs.text("Path").empty())
    return bad_input(
        "Path: is required when Type is \"file\", and not allowed otherwise");
  auto format = logs.text("JSONFormat");
  if (!format.empty() && !logs.text("TextFormat").empty())
    return bad_input("JSONFormat: cannot be combined with TextFormat");
  if (!format.empty() && !parsed_or_null(format).is_object())
    return bad_input("JSONFormat: must be a JSON object");
  return {};
}

// What a registration, `service-defaults` and `proxy-defaults` have in common.
status check_proxy_settings(const settings& proxy) {
  for (auto* list : proxy.values("EnvoyExtensions"))
    if (auto ok = xds::extensions::check_written(*list); !ok)
      return ok;
  if (auto limits = xds::read_instance_limits(proxy, {}); !limits)
    return limits.failure();
  return first_failure(
      {xds::check_extensions(proxy), xds::check_public_listener(proxy)});
}

status check_proxy_tuning(const settings& proxy) {
  auto upstreams = proxy.part("UpstreamConfig");
  return first_failure(
      {xds::check_transparent_settings(proxy),
       within("AccessLogs", check_access_logs(proxy.part("AccessLogs"))),
       at_most(proxy, "MaxRequestHeadersKB", xds::request_headers_kb_max),
       within("UpstreamConfig.Defaults",
              check_passive(upstreams.part("Defaults"))),
       each_of(upstreams.value("Overrides"), "UpstreamConfig.Overrides",
               [](auto& upstream) { return check_passive({&upstream}); })});
}

// -- gateways -----------------------------------------------------------------

status check_ingress_listener(const value& gateway, const value& listener) {
  auto resolved = xds::read_ingress_listener(gateway, listener);
  if (!resolved)
    return resolved.failure();
  auto tls = settings{&listener}.part("TLS");
  if (auto ok = check_tls(tls); !ok)
    return within("TLS", ok);
  bool has_tls = resolved->is_enabled;
  for (auto& service : elements_of(member_of(listener, "Services")))
    has_tls =
        has_tls || !xds::read_service_sds(service, *resolved)->name.empty();
  if (!has_tls && *xds::read_tls_rules(tls) != xds::tls_rules{})
    return bad_input("TLS.Enabled: must be true for TLSMinVersion, "
                     "TLSMaxVersion and CipherSuites to take effect");
  return {};
}

status check_ingress(const value& gateway) {
  settings entry{&gateway};
  return first_failure({within("TLS", check_tls(entry.part("TLS"))),
                        each_of(member_of(gateway, "Listeners"), "Listeners",
                                [&](auto& listener) {
                                  return check_ingress_listener(gateway,
                                                                listener);
                                })});
}

status check_api_gateway(const value& gateway) {
  auto check_listener = [&](const value& listener) -> status {
    auto tls = xds::read_api_listener(gateway, listener);
    return tls ? status() : status(tls.failure());
  };
  return first_failure(
      {within("TLS", check_tls(settings{&gateway}.part("TLS"))),
       each_of(member_of(gateway, "Listeners"), "Listeners", check_listener)});
}

status check_gateway_route(const value& route, pattern_checker& patterns) {
  auto check_pattern = [&](const value& condition) {
    return xds::text_of(condition, "Match") == "regex"
               ? patterns.check(condition, "Value")
               : status();
  };
  auto check_patterns = [&](const value& match) {
    return first_failure(
        {within("Path", check_pattern(member_of(match, "Path"))),
         each_of(member_of(match, "Headers"), "Headers", check_pattern),
         each_of(member_of(match, "Query"), "Query", check_pattern)});
  };
  // The limits on patterns come first, because the second check has none.
  auto ok = each_of(member_of(route, "Rules"), "Rules", [&](auto& rule) {
    return each_of(member_of(rule, "Matches"), "Matches", check_patterns);
  });
  return ok ? xds::check_http_route(route) : ok;
}

status check_router(const value& router, pattern_checker& patterns) {
  return each_of(member_of(router, "Routes"), "Routes", [&](auto& route) {
    auto& http = member_of(member_of(route, "Match"), "HTTP");
    return within("Match.HTTP", check_match(http, patterns));
  });
}

// `entry` is as the API shows it, and so as proxies read it.
status check_fields(model::entry_kind kind, const value& entry) {
  pattern_checker patterns;
  switch (kind) {
  case model::entry_kind::service_defaults:
  case model::entry_kind::proxy_defaults:
    return check_proxy_settings({&entry, &member_of(entry, "Config")});
  case model::entry_kind::jwt_provider: {
    auto provider = xds::jwt::read_provider({}, entry);
    return provider ? status() : status(provider.failure());
  }
  case model::entry_kind::mesh:
    return check_mesh({&entry});
  case model::entry_kind::api_gateway:
    return check_api_gateway(entry);
  case model::entry_kind::http_route:
    return check_gateway_route(entry, patterns);
  case model::entry_kind::ingress_gateway:
    return check_ingress(entry);
  case model::entry_kind::service_router:
    patterns.checks_only_cost = true;
    return check_router(entry, patterns);
  default:
    return {};
  }
}

// The mistakes that cause only a warning.
status check_tolerated_fields(model::entry_kind kind, const value& entry) {
  auto& listeners = member_of(entry, "Listeners");
  auto check_services = [](const value& listener) {
    return each_of(member_of(listener, "Services"), "Services",
                   [](auto& service) { return check_passive({&service}); });
  };
  pattern_checker patterns;
  switch (kind) {
  case model::entry_kind::service_defaults:
  case model::entry_kind::proxy_defaults:
    return check_proxy_tuning({&entry, &member_of(entry, "Config")});
  case model::entry_kind::api_gateway:
    return each_of(listeners, "Listeners", [](auto& listener) {
      return at_most({&listener}, "MaxRequestHeadersKB",
                     xds::request_headers_kb_max);
    });
  case model::entry_kind::ingress_gateway:
    return first_failure(
        {within("Defaults", check_passive(settings{&entry}.part("Defaults"))),
         each_of(listeners, "Listeners", check_services)});
  case model::entry_kind::terminating_gateway:
    return each_of(member_of(entry, "Services"), "Services", [](auto& link) {
      auto ok = xds::check_linked_service({&link});
      return ok ? ok
                : bad_input(ok.failure().text +
                            "; the gateway denies all clients of this service");
    });
  case model::entry_kind::service_router:
    return check_router(entry, patterns);
  default:
    return {};
  }
}

status check_as_json(const model::config_entry& entry,
                     status (*check)(model::entry_kind, const value&)) {
  std::string text;
  json_writer json(text);
  write(json, entry);
  auto fields = parse_json(text);
  return fields ? check(kind_of(entry), *fields) : fields.failure();
}

status check_upstream(const value& upstream) {
  if (!is_default_scope(xds::text_of(upstream, "DestinationNamespace")))
    return bad_input("DestinationNamespace: " + std::string(no_namespaces));
  auto mode = xds::read_socket_mode({&upstream});
  return mode ? status() : status(mode.failure());
}

} // namespace
} // namespace mesh_checks

status validate_entry(const model::config_entry& entry) {
  if (auto ok = check_entry(entry); !ok)
    return ok;
  auto fault = entries::first_fault({entries::security_fault(entry),
                                     entries::gateway_fault(entry),
                                     entries::jwt_provider_fault(entry)});
  if (!fault.empty())
    return bad_input(std::move(fault));
  return mesh_checks::check_as_json(entry, mesh_checks::check_fields);
}

std::string entry_warning(const model::config_entry& entry) {
  auto ok =
      mesh_checks::check_as_json(entry, mesh_checks::check_tolerated_fields);
  return entries::first_fault(
      {entries::defaults_fault(entry), entries::routing_fault(entry),
       entries::gateway_warning(entry), entries::proxy_values_fault(entry),
       ok ? "" : ok.failure().text});
}

std::string proxy_warning(const model::service& instance) {
  using namespace mesh_checks;
  if (!instance.proxy)
    return {};
  auto fields = parsed_or_null(instance.proxy->later_json.text);
  auto config = parsed_or_null(instance.proxy->config_json);
  auto ok = within("Proxy", check_proxy_tuning({&fields, &config}));
  return ok ? entries::proxy_values_fault(*instance.proxy) : ok.failure().text;
}

std::string warning_line(std::string_view subject, std::string_view warning) {
  constexpr std::size_t subject_bytes_max = 256;
  constexpr std::size_t warning_bytes_max = 768;
  if (warning.empty())
    return {};
  if (std::string_view list = "1 error occurred:\n\t* ";
      warning.starts_with(list))
    warning.remove_prefix(list.size());
  std::string line(subject.substr(0, subject_bytes_max));
  line.append(": ").append(warning.substr(0, warning_bytes_max));
  std::ranges::replace_if(
      line, [](char c) { return c < ' ' || c > '~'; }, ' ');
  return line.erase(line.find_last_not_of(' ') + 1);
}

status check_written_intentions(std::span<const model::intention> sources) {
  using mesh_checks::within;
  mesh_checks::pattern_checker patterns;
  auto check_permission = [&](const boost::json::value& permission) -> status {
    if (auto ok = xds::jwt::check_requirement(member_of(permission, "JWT"));
        !ok)
      return ok;
    return within("HTTP", mesh_checks::check_match(
                              member_of(permission, "HTTP"), patterns));
  };
  for (std::size_t i = 0; i < sources.size(); ++i) {
    if (auto ok = xds::jwt::check_requirement(
            mesh_checks::parsed_or_null(sources[i].token_json.text));
        !ok)
      return ok;
    auto permissions =
        mesh_checks::parsed_or_null(sources[i].permissions_json.text);
    if (auto ok =
            mesh_checks::each_of(permissions, "Permissions", check_permission);
        !ok)
      return within("Sources[" + std::to_string(i) + "]", ok);
  }
  return {};
}

status check_written_proxy(const model::service_proxy& proxy) {
  using namespace mesh_checks;
  auto fields = parsed_or_null(proxy.later_json.text);
  auto config = parsed_or_null(proxy.config_json);
  if (!fields.is_null() || !config.is_null())
    if (auto ok = check_proxy_settings({&fields, &config}); !ok)
      return within("Proxy", ok);
  return each_of(parsed_or_null(proxy.upstreams_json.text), "Proxy.Upstreams",
                 check_upstream);
}

} // namespace praetor::http
