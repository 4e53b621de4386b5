#include "http/records/mesh/mesh_checks.hpp"

#include "http/records/entries/pattern_checker.hpp"
#include "http/records/entries/proxy_values.hpp"
#include "http/records/entries/rules.hpp"
#include "http/xds/jwt/requirement.hpp"
#include "protocol/model/discovery/rules.hpp"

namespace praetor::http {
namespace {

template <class Body, class... Kinds>
constexpr bool is_kind_among = (std::is_same_v<Body, Kinds> || ...);

status rejected_if(std::string fault) {
  return fault.empty() ? status() : status(bad_input(std::move(fault)));
}

} // namespace

// Kinds without rules are listed, so that a forgotten kind does not compile.
status validate_entry(const model::config_entry& entry) {
  if (auto ok = check_entry(entry); !ok)
    return ok;
  if (entry.name == "*" && floor_percent(&entry) > 0)
    return bad_input("MinHealthyPercent: set it for each service, because the "
                     "name \"*\" is not a wildcard");
  auto validate = [&]<class Body>(const Body& body) {
    if constexpr (is_kind_among<Body, model::terminating_gateway,
                                model::exported_services>)
      return status();
    else if constexpr (is_kind_among<Body, model::service_defaults,
                                     model::service_resolver>)
      return rejected_if(entries::error_in(body, entry.name));
    else
      return rejected_if(entries::error_in(body));
  };
  return std::visit(validate, entry.body);
}

std::string entry_warning(const model::config_entry& entry) {
  auto warning = []<class Body>(const Body& body) {
    if constexpr (is_kind_among<Body, model::exported_services,
                                model::file_system_certificate,
                                model::ingress_gateway,
                                model::inline_certificate, model::mesh_config,
                                model::service_resolver>)
      return std::string();
    else
      return entries::warning_in(body);
  };
  return std::visit(warning, entry.body);
}

std::string proxy_warning(const model::service& instance) {
  return instance.proxy
             ? entries::prefixed("Proxy.", entries::warning_in(*instance.proxy))
             : "";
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
  entries::pattern_checker patterns;
  auto permission_fault = [&](const model::intention_permission& permission) {
    auto ok = xds::jwt::check_requirement(or_empty(permission.jwt));
    return ok ? entries::prefixed("HTTP.",
                                  patterns.check(or_empty(permission.http)))
              : ok.failure().text;
  };
  for (std::size_t i = 0; i < sources.size(); ++i) {
    if (auto ok = xds::jwt::check_requirement(sources[i].token_json.decode());
        !ok)
      return ok;
    if (auto fault = entries::item_fault(sources[i].permissions_json.decode(),
                                         "Permissions", ".", permission_fault);
        !fault.empty())
      return bad_input("Sources[" + std::to_string(i) + "]." + fault);
  }
  return {};
}

status check_written_proxy(const model::service_proxy& proxy) {
  return rejected_if(entries::prefixed("Proxy.", entries::error_in(proxy)));
}

} // namespace praetor::http
