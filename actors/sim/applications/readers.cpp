#include "actors/sim/applications/readers.hpp"

#include "http/json/read.hpp"

#include <fmt/core.h>

namespace praetor::actors::sim::apps {
namespace {

// `rpc_hold_timeout`, and the longest pause after an error.
constexpr span error_delay_max = 10s;

std::set<std::string> items_in(endpoint kind, const std::string& body) {
  if (kind == endpoint::key)
    return {body};
  auto json = http::parse_json_document(body);
  PRAETOR_ASSERT(json);
  std::set<std::string> items;
  if (kind == endpoint::service_list) {
    for (const auto& service : json->as_object())
      items.emplace(service.key());
    return items;
  }
  for (const auto& entry : json->as_array()) {
    const auto& address = kind == endpoint::health
                              ? entry.at("Service").at("Address")
                              : entry.at("ServiceAddress");
    items.emplace(address.as_string().c_str());
  }
  return items;
}

std::optional<answer> answer_in(endpoint kind, const http_response& response) {
  if (response.status == 403)
    return answer{{.is_forbidden = true}};
  if (response.status != 200 && response.status != 404)
    return std::nullopt;
  answer received;
  if (response.status == 200)
    received.content.items = items_in(kind, response.body);
  received.index = response.number("x-consul-index");
  received.age = std::max<span>(1s * response.number("age"),
                                1ms * response.number("x-consul-lastcontact"));
  const auto mode = response.headers.find("x-consul-effective-consistency");
  received.is_marked_stale =
      mode != response.headers.end() && mode->second == "stale";
  const auto leader = response.headers.find("x-consul-knownleader");
  received.may_be_from_outage =
      leader == response.headers.end() || leader->second != "true";
  return received;
}

} // namespace

lookup readers::draw_lookup(std::size_t host, endpoint kind) {
  auto& rng = site_.rng;
  lookup query{kind, host};
  if (kind == endpoint::key)
    query.name = pick(rng, config_keys);
  else if (kind != endpoint::service_list)
    query.name = rng.below(3) == 0 ? web : pick(rng, all_services);
  if (query.name == database && rng.below(3) > 0)
    query.tag = "primary";
  if (kind == endpoint::dns)
    query.has_edns = rng.below(2) == 0;
  else
    query.mode = pick(rng, std::array{"", "stale", "stale", "consistent",
                                      kind == endpoint::key ? "" : "cached"});
  return query;
}

void readers::add_host(std::size_t host) {
  auto& rng = site_.rng;
  auto add = [&](style kind, endpoint path, span least, span most) -> reader& {
    auto& added = readers_.emplace_back();
    added.kind = kind;
    added.holder = path == endpoint::dns ? account::resolver
                   : rng.below(2) == 0   ? account::frontend
                                         : account::monitor;
    added.query = draw_lookup(host, path);
    added.period = kind == style::watcher && rng.below(2) == 0
                       ? long_wait
                       : random_between(rng, least, most);
    return added;
  };
  add(style::poller, endpoint::dns, 500ms, 3s);
  add(style::poller, endpoint::dns, 10s, 25s);
  add(style::poller, endpoint::health, 500ms, 5s);
  add(style::poller, endpoint::health, 1s, 5s).query.mode = "cached";
  // No watch shows this token's rights. Frequent reads stay on the host.
  const int speedup = rng.below(4) == 0 ? 8 : 1;
  const auto period = random_between(rng, 8s, 25s) / speedup;
  for (const auto* service : all_services) {
    auto& poller = add(style::poller, endpoint::health, period, period + 1ms);
    poller.holder = account::batch;
    poller.query.mode = "stale";
    poller.query.name = service;
    poller.query.tag.clear();
  }
  // Equal queries share a view, and those of two tokens a subscription.
  auto& first = add(style::watcher, endpoint::health, 5s, 55s);
  auto& second = add(style::watcher, endpoint::health, 5s, 55s);
  if (rng.below(2) == 0)
    second.query = first.query;
  auto& proxy = add(style::watcher, endpoint::health, 5s, 55s).query;
  proxy.mode = "stale";
  proxy.is_for_proxy = true;
  add(style::watcher, endpoint::key, 5s, 55s);
  auto& trigger = add(style::watcher, endpoint::service_list, 5s, 55s);
  trigger.dependent = &add(style::triggered, endpoint::catalog, 1s, 2s);
  trigger.dependent->query.mode.clear();
  trigger.dependent->holder = trigger.holder; // they are one program
}

void readers::start() {
  for (const auto& [host, condition] : site_.model.hosts)
    add_host(host);
  for (auto& caller : readers_)
    ask(caller);
}

void readers::ask(reader& caller) {
  auto& query = caller.query;
  if (!caller.believed || caller.believed->content.is_forbidden)
    query.token = site_.token_of(caller.holder);
  auto check = [this, request = judge_.begin(query)](
                   const std::optional<answer>& received) {
    site_.cluster.kept.line(site_.now(), [&] {
      return "lookup " + request.query.describe() + ": " +
             (received ? received->content.describe() : "error");
    });
    if (received)
      judge_.check(request, *received);
  };
  const auto attempt = ++caller.attempt;
  auto done = [this, &caller, check, attempt](std::optional<answer> received) {
    check(received);
    if (attempt == caller.attempt)
      on_answer(caller, std::move(received));
  };
  if (query.kind == endpoint::dns) {
    send_dns(site_.cluster, query.host, query.target(), query.has_edns,
             [done, has_edns = query.has_edns](const dns_result& addresses,
                                               bool is_stale) {
               if (!addresses)
                 return done(std::nullopt);
               done(answer{.content = {false, *addresses},
                           .may_be_from_outage = is_stale || !has_edns});
             });
    return;
  }
  http_request request{"GET", query.target(), query.token};
  if (caller.kind == style::watcher && caller.believed) {
    request.target += fmt::format("&index={}&wait={}s", caller.believed->index,
                                  caller.period / 1s);
    request.timeout += caller.period + (caller.period / 16);
    // A query that waits is the only sign that the errors have ended.
    if (caller.has_error)
      site_.cluster.time.after(error_delay_max,
                               [&caller, attempt = caller.attempt] {
                                 if (attempt == caller.attempt)
                                   caller.has_error = false;
                               });
  }
  auto on_response = [done, kind = query.kind](const http_response& response) {
    done(answer_in(kind, response));
  };
  if (!query.is_for_proxy)
    return send_http(site_.cluster, query.host, request, on_response);
  auto on_update = [&caller, check, attempt](const http_response& response) {
    auto received = answer_in(caller.query.kind, response);
    check(received);
    if (attempt == caller.attempt)
      caller.believed = std::move(received);
  };
  send_as_proxy(site_.cluster, query.host, request, on_update, on_response);
}

void readers::on_answer(reader& caller, std::optional<answer> received) {
  caller.has_error = !received || received->content.is_forbidden;
  // A saved answer can be older than its trigger, as the manual warns.
  const bool is_final = !caller.has_error && !received->is_marked_stale;
  if (received) {
    const bool is_news =
        !caller.believed || caller.query.is_for_proxy ||
        judge_.is_news(caller.query, *caller.believed, *received);
    if (is_news || caller.kind != style::watcher)
      caller.believed = std::move(received);
    if (is_news && caller.dependent != nullptr)
      ask(*caller.dependent);
  }
  if (caller.kind == style::triggered && is_final)
    return;
  auto pause = caller.kind == style::poller ? caller.period
               : caller.has_error || caller.kind == style::triggered
                   ? random_between(site_.rng, 1s, 3s)
                   : random_between(site_.rng, 1ms, 300ms);
  site_.cluster.time.after(pause, [this, &caller, attempt = caller.attempt] {
    if (attempt == caller.attempt)
      ask(caller);
  });
}

void readers::count(span time) {
  auto& report = site_.report;
  for (const auto& caller : readers_) {
    const auto& query = caller.query;
    report.observed += time;
    if (caller.has_error)
      report.with_error += time;
    if (caller.has_error || !caller.believed || query.kind == endpoint::key ||
        !may_read(site_.past.rights.latest(), query))
      continue;
    const auto& held = caller.believed->content.items;
    const auto healthy = site_.model.serving_addresses(query);
    // The catalog lists failing instances on purpose.
    if (query.kind != endpoint::catalog &&
        !std::ranges::includes(healthy, held))
      report.with_dead_instance += time;
    // A resolver gets a sample or one zone, and needs only one address.
    if (query.kind == endpoint::dns
            ? !healthy.empty() &&
                  std::ranges::find_first_of(held, healthy) == held.end()
            : !std::ranges::includes(held, healthy))
      report.without_healthy_instance += time;
  }
}

std::vector<finding> readers::compare() const {
  std::vector<finding> findings;
  const auto& past = site_.past;
  for (const auto& caller : readers_) {
    // A watcher learns that its token was rotated only with its next response.
    const auto& query = caller.query;
    auto rights = past.rights.size() - 1;
    while (caller.kind != style::poller && rights > 0 &&
           !past.rights[rights].contains(query.token))
      --rights;
    auto right = right_answer(query, past.data.latest(), past.rights[rights]);
    const auto& believed = caller.believed;
    // A server may apply the token's last edit together with its deletion.
    if (believed && rights > 0 && rights + 1 < past.rights.size() &&
        past.rights.end_of(rights) - past.rights.end_of(rights - 1) < 10ms &&
        !agrees(query, believed->content, right))
      right = right_answer(query, past.data.latest(), past.rights[rights - 1]);
    if (!believed || caller.has_error)
      findings.push_back({"a caller gets errors", query.describe()});
    else if (!agrees(query, believed->content, right))
      findings.push_back(
          {"a caller has a wrong picture",
           fmt::format("{} has {} from index {}; true: {}", query.describe(),
                       believed->content.describe(), believed->index,
                       right.describe())});
  }
  return findings;
}

} // namespace praetor::actors::sim::apps
