// The defaults and spellings of config entries.

#include "http/records/entries/rules.hpp"
#include "protocol/base/strings.hpp"
#include "protocol/model/query.hpp"

namespace praetor::http::entries {
namespace {

constexpr int clock_skew_seconds_default = 30;

void default_kind(std::span<model::resource_reference> references,
                  const char* kind) {
  for (auto& reference : references)
    if (reference.kind.empty())
      reference.kind = kind;
}

struct input_normalizer {
  void operator()(model::upstream_settings& upstream) const {
    upstream.protocol = model::fold(upstream.protocol);
    upstream.connect_timeout_ms = std::max(upstream.connect_timeout_ms, 0);
  }
  void operator()(model::service_defaults& defaults) const {
    if (!defaults.upstreams)
      return;
    std::ranges::for_each(defaults.upstreams->overrides, *this);
    if (auto& upstream = defaults.upstreams->defaults)
      (*this)(*upstream);
  }
  // Nomad sends an empty SDS object with every TLS block, which names no
  // certificate.
  void operator()(model::ingress_gateway& gateway) const {
    auto drop_empty_sds = [](auto& tls) {
      if (tls.sds == model::sds_source())
        tls.sds.reset();
    };
    drop_empty_sds(gateway.tls);
    for (auto& listener : items(gateway.listeners)) {
      if (listener.tls)
        drop_empty_sds(*listener.tls);
      for (auto& service : items(listener.services))
        if (service.tls)
          drop_empty_sds(*service.tls);
    }
  }
  void operator()(model::exported_services& exports) const {
    for (auto& service : exports.services)
      if (service.name_space == model::default_namespace)
        service.name_space.clear();
  }
  void operator()(model::jwt_provider& provider) const {
    if (provider.clock_skew_seconds == 0)
      provider.clock_skew_seconds = clock_skew_seconds_default;
  }
  void operator()(model::api_gateway& gateway) const {
    for (auto& listener : items(gateway.listeners)) {
      listener.protocol = model::fold(listener.protocol);
      default_kind(items(listener.tls.certificates), "inline-certificate");
    }
  }
  void operator()(model::tcp_route& route) const {
    default_kind(items(route.parents), "api-gateway");
  }
  void operator()(model::http_route& route) const {
    default_kind(items(route.parents), "api-gateway");
    for (auto& rule : items(route.rules)) {
      for (auto& match : items(rule.matches)) {
        match.method = upper_case(match.method);
        if (match.path.match.empty())
          match.path = {"prefix", "/"};
      }
      for (auto& service : items(rule.services))
        service.weight = std::max(service.weight, 1);
    }
  }
  template <class Other>
  void operator()(Other&) const {}
};

} // namespace

void normalize_input(model::config_entry& entry) {
  model::normalize(entry);
  std::visit(input_normalizer{}, entry.body);
}

} // namespace praetor::http::entries
