#pragma once

// Answers of an agent's API, and plans that are made from them.

#include "http/xds/configure.hpp"

#include <doctest/doctest.h>

namespace praetor::http::xds::planning {

inline constexpr const char* self = "/v1/agent/service/web-proxy?as-registered";
inline constexpr const char* roots = "/v1/agent/connect/ca/roots";
inline constexpr const char* leaf = "/v1/agent/connect/ca/leaf/web";
inline constexpr const char* intentions =
    "/v1/connect/intentions/match?by=destination&name=web";
inline constexpr const char* own_defaults = "/v1/config/service-defaults/web";
inline constexpr const char* db_chain = "/v1/discovery-chain/db";
inline constexpr const char* db_proxies = "/v1/health/connect/db?dc=dc1";

/// The registration of web's sidecar, which calls db.
inline std::string sidecar(const std::string& more_of_proxy = {}) {
  return R"({"Kind":"connect-proxy","ID":"web-proxy","Port":21000,
    "Service":"web-sidecar-proxy","Address":"","Proxy":{)" +
         more_of_proxy + R"("DestinationServiceName":"web",
    "LocalServicePort":8080,
    "Upstreams":[{"DestinationName":"db","LocalBindPort":9191}]}})";
}

/// The content of the innermost field, by the numbers that lead there.
inline std::string_view inside(std::string_view bytes,
                               const std::vector<int>& numbers) {
  for (int number : numbers) {
    protobuf::reader in(bytes);
    auto one = in.next();
    while (one && one->number != number)
      one = in.next();
    if (!one)
      return {};
    bytes = one->payload;
  }
  return bytes;
}

/// An agent with the services web and db. It answers 404 to other questions.
struct api {
  std::map<std::string, std::string> bodies = {
      {self, sidecar()},
      {roots, R"({"TrustDomain":"td.consul",
        "Roots":[{"RootCert":"one\n"},{"RootCert":"two\n"}]})"},
      {leaf, R"({"CertPEM":"cert","PrivateKeyPEM":"key",
        "ServiceURI":"spiffe://td.consul/ns/default/dc/dc1/svc/web"})"},
      {intentions, R"({"web":null})"},
      {db_chain, R"({"Chain":{"StartNode":"resolver:db",
        "Nodes":{"resolver:db":{"Type":"resolver","Resolver":{
          "ConnectTimeout":"5s","Target":"db.dc1"}}},
        "Targets":{"db.dc1":{"ID":"db.dc1","Service":"db","Datacenter":"dc1",
          "SNI":"sni.db","Name":"name.db","Subset":{}}}}})"},
      {db_proxies, R"([{"Node":{"Address":"10.0.0.1"},
        "Service":{"Port":5000,"Weights":{"Passing":3}},
        "Checks":[{"Status":"passing"}]}])"}};
  std::map<std::string, int> statuses; // of questions that fail
  proxy_site agent = {"dc1", "10.0.0.9"};
  inquiry known;
  inquiry::outcome round;

  /// Plans and answers in turns, until a plan has no new question.
  template <class Planner>
  auto settle(Planner planner) {
    for (;;) {
      for (auto& question : known.questions())
        known.learn(question, answer_to(question));
      mesh all(known, agent);
      auto made = planner(all);
      round = known.conclude();
      if (round.begun.empty())
        return made;
    }
  }

private:
  answer_ptr answer_to(const std::string& question) const {
    if (auto failed = statuses.find(question); failed != statuses.end())
      return std::make_shared<const answer>(failed->second, "it failed");
    auto found = bodies.find(question);
    return found == bodies.end()
               ? std::make_shared<const answer>(404, "")
               : std::make_shared<const answer>(200, found->second);
  }
};

} // namespace praetor::http::xds::planning
