#include "actors/sim/applications/administrator.hpp"

#include "http/json/read.hpp"

#include <fmt/core.h>

namespace praetor::actors::sim::apps {
namespace {

constexpr const char* service_policies[] = {"first", "second"};
constexpr account reading_accounts[] = {account::frontend, account::monitor,
                                        account::batch, account::resolver};
constexpr const char* common_rules =
    R"(node_prefix \"\" { policy = \"read\" } )"
    R"(key_prefix \"\" { policy = \"write\" } )"
    R"(session_prefix \"\" { policy = \"write\" })";
constexpr const char* registration_links =
    R"("Policies": [{"Name": "register"}])";
constexpr std::size_t leaked_value_bytes = 65536;

std::string draw_rules(prng& rng) {
  std::string rules = R"(event \"none\" { policy = \"read\" })";
  for (const auto* service : all_services)
    if (rng.below(4) > 0)
      rules +=
          fmt::format(R"( service \"{}\" {{ policy = \"read\" }})", service);
  return rules;
}

std::string rules_field(const std::string& rules) {
  return R"("Rules": ")" + rules + '"';
}

// The source of a token's or a role's access to services.
std::string draw_links(prng& rng, bool is_token) {
  const std::string common = R"("Policies": [{"Name": "common"})";
  if (is_token && rng.below(2) == 0)
    return common + R"(], "Roles": [{"Name": "readers"}])";
  if (rng.below(3) == 0)
    return common + R"(], "TemplatedPolicies": [{"TemplateName": "app", )"
                    R"("TemplateVariables": {"Name": "own"}}])";
  return common + R"(, {"Name": ")" + pick(rng, service_policies) + R"("}])";
}

std::string accessor_of(std::string secret) {
  secret.back() = 'a';
  return secret;
}

std::string token_body(const std::string& secret, const std::string& links) {
  return fmt::format(R"({{"AccessorID": "{}", "SecretID": "{}", {}}})",
                     accessor_of(secret), secret, links);
}

// The setting that a request orders, if any.
std::optional<order_book::order> order_in(const std::string& path,
                                          const std::string& body) {
  auto after = [&](std::string_view field, char end) {
    const auto begin = body.find(field) + field.size();
    return body.substr(begin, body.find(end, begin) - begin);
  };
  const auto last_segment = path.substr(path.rfind('/') + 1);
  if (path.starts_with("kv/config/"))
    return {{"config/" + last_segment, body}};
  if (path.starts_with("acl/templated-policy/") ||
      path.starts_with("acl/token/"))
    return {{last_segment, names_in(body)}};
  if (path.starts_with("acl/")) // the first field identifies the record
    return {{after(R"(": ")", '"'), names_in(body.substr(body.find(',')))}};
  if (!path.starts_with("config"))
    return std::nullopt;
  if (body.find("service-defaults") == std::string::npos)
    return {{"zones", body.empty() ? "" : "on"}};
  const auto percent = after(R"(Percent": )", '}');
  return {{"floor", percent == "0" ? "" : percent}};
}

} // namespace

void administrator::send(const char* method, const std::string& path,
                         const std::string& body,
                         const response_handler& done) {
  ++pending_;
  auto server = site_.rng.below(site_.cluster.size());
  if (!site_.cluster.at(server).is_up())
    server = site_.cluster.leader().value_or(server);
  std::optional<std::size_t> number;
  if (auto wanted = order_in(path, body))
    number = site_.orders.open(*std::move(wanted), site_.now());
  send_http(site_.cluster, server,
            {method, "/v1/" + path, secret_of(account::root), body},
            [this, done, number](const http_response& response) {
              --pending_;
              if (number)
                if (auto wrong = site_.orders.close(*number, response.status,
                                                    site_.past))
                  site_.note("no invention", *wrong);
              if (done)
                done(response);
            });
}

http_response administrator::await(const char* method, const std::string& path,
                                   const std::string& body) {
  auto result = std::make_shared<std::optional<http_response>>();
  send(method, path, body,
       [result](const http_response& response) { *result = response; });
  site_.cluster.run_until([&] { return result->has_value(); }, 2s);
  return result->value_or(http_response());
}

void administrator::put_record(const std::string& kind, const std::string& name,
                               const std::string& fields) {
  auto body = fmt::format(R"({{"Name": "{}", {}}})", name, fields);
  if (auto id = ids_.find(name); id != ids_.end())
    send("PUT", "acl/" + kind + "/" + id->second, body);
  else if (auto json = http::parse_json(await("PUT", "acl/" + kind, body).body))
    ids_[name] = json->at("ID").as_string().c_str();
}

bool administrator::create_acls() {
  auto& rng = site_.rng;
  edit_template(rng);
  put_record("policy", "common", rules_field(common_rules));
  put_record("policy", "register",
             rules_field(R"(service_prefix \"\" { policy = \"write\" })"));
  for (const auto* name : service_policies)
    put_record("policy", name, rules_field(draw_rules(rng)));
  put_record("role", "readers", draw_links(rng, false));
  std::vector<std::string> tokens;
  for (auto holder : {account::deployer, account::files})
    tokens.push_back(token_body(secret_of(holder), registration_links));
  for (auto holder : reading_accounts)
    tokens.push_back(token_body(secret_of(holder), draw_links(rng, true)));
  for (const auto& [host, condition] : site_.model.hosts)
    tokens.push_back(token_body(
        secret_of(account::agent, host),
        fmt::format(
            R"("NodeIdentities": [{{"NodeName": "{}", "Datacenter": "dc1"}}])",
            site_.cluster.name_of(host))));
  return std::ranges::all_of(tokens, [this](const std::string& body) {
    return await("PUT", "acl/token", body).status == 200;
  });
}

void administrator::edit_template(prng& rng) {
  send("PUT", "acl/templated-policy/name/app",
       R"({"Template": "query \"{{.Name}}\" { policy = \"read\" } )" +
           draw_rules(rng) + R"("})");
}

void administrator::edit_token(prng& rng) {
  auto secret = site_.token_of(pick(rng, reading_accounts));
  send("PUT", "acl/token/" + accessor_of(secret),
       token_body(secret, draw_links(rng, true)));
}

// Instances stay registered with the deployer's old token.
void administrator::rotate_token(prng& rng) {
  auto holder = pick(rng, std::array{account::frontend, account::monitor,
                                     account::batch, account::deployer});
  auto links =
      holder == account::deployer ? registration_links : draw_links(rng, true);
  if (is_restoring_) // it could lose the new token, but not the deletion
    return;
  send("PUT", "acl/token", token_body(secret_of(holder, ++serial_), links),
       [this, old = site_.token_of(holder)](const http_response& response) {
         if (response.status == 200)
           send("DELETE", "acl/token/" + accessor_of(old));
       });
}

void administrator::edit_key(prng& rng) {
  auto path = std::string("kv/") + pick(rng, config_keys);
  if (rng.below(3) == 0)
    send("DELETE", path);
  else
    send("PUT", path, std::to_string(++serial_));
}

void administrator::edit_zones(prng& rng) {
  if (rng.below(3) == 0)
    send("DELETE", "config/service-resolver/web");
  else
    send("PUT", "config",
         R"({"Kind": "service-resolver", "Name": "web", )"
         R"("PrioritizeByLocality": {"Mode": "failover"}})");
}

void administrator::leak(std::size_t bytes) {
  site_.model.has_leak = true;
  send("PUT", "kv/leak/" + std::to_string(++serial_), std::string(bytes, 'x'),
       [this, bytes](const http_response& response) {
         if (response.status == 200)
           leak(bytes);
         else if (response.status == 503 && bytes > 1)
           leak(bytes / 4);
       });
}

void administrator::repair() {
  if (site_.model.has_leak)
    send("DELETE", "kv/leak/?recurse", {},
         [this](const http_response& response) {
           site_.model.has_leak = response.status != 200;
         });
}

bool administrator::save_backup() {
  auto response = is_restoring_ ? http_response() : await("GET", "snapshot");
  if (response.status == 200)
    backup_ = std::move(response.body);
  return response.status == 200;
}

void administrator::restore() {
  is_restoring_ = true;
  send("PUT", "snapshot", backup_, [this](const http_response& response) {
    is_restoring_ = response.status != 200;
    if (!is_restoring_)
      return;
    ++pending_;
    site_.cluster.time.after(1s, [this] {
      --pending_;
      restore();
    });
  });
}

// All servers are lost shortly after a backup, with the writes since.
void administrator::rebuild(prng& rng) {
  save_backup();
  site_.cluster.run_for(random_between(rng, 0s, 10s));
  edit_key(rng);
  site_.cluster.run_for(1s);
  if (!is_idle())
    return;
  site_.cluster.replace_servers();
  restore();
}

std::vector<storm_event> administrator::events() {
  return {
      {"edit_policy",
       [this](prng& rng) {
         for (const auto* name : service_policies)
           if (rng.below(4) > 0)
             put_record("policy", name, rules_field(draw_rules(rng)));
       }},
      {"edit_role",
       [this](prng& rng) {
         put_record("role", "readers", draw_links(rng, false));
       }},
      {"edit_template", [this](prng& rng) { edit_template(rng); }},
      {"edit_token", [this](prng& rng) { edit_token(rng); }},
      {"rotate_token", [this](prng& rng) { rotate_token(rng); }},
      {"edit_key", [this](prng& rng) { edit_key(rng); }},
      {"floor",
       [this](prng& rng) {
         send("PUT", "config",
              fmt::format(R"({{"Kind": "service-defaults", "Name": "web", )"
                          R"("MinHealthyPercent": {}}})",
                          25 * rng.below(5)));
       }},
      {"zones", [this](prng& rng) { edit_zones(rng); }},
      {"leak", [this](prng&) { leak(leaked_value_bytes); }, true},
      {"backup", [this](prng&) { save_backup(); }, true},
      {"restore",
       [this](prng&) {
         if (is_idle())
           restore();
       },
       true},
      {"rebuild", [this](prng& rng) { rebuild(rng); }, true},
  };
}

} // namespace praetor::actors::sim::apps
