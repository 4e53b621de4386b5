#include "actors/config/addresses.hpp"

#include "actors/config/own_interface.hpp"

#include <doctest/doctest.h>

#include <net/if.h>

namespace addresses_test {

using namespace praetor;
using namespace praetor::actors;

const std::vector<interface_address> one_card = {{"eth0", "10.1.2.3"},
                                                 {"eth1", "8.8.4.4"},
                                                 {"eth0", "fd00::2"},
                                                 {"eth0", "2001:db8::1"}};

/// Resolves; the error, or "" and the complaints in the draft.
std::string resolve(config_draft& draft) {
  auto done = resolve_addresses(draft, one_card);
  return done ? "" : done.failure().text;
}

using texts = std::vector<std::string>;

TEST_CASE("addresses are recognised in every spelling") {
  CHECK(parse_ip("127.0.0.1") == "127.0.0.1");
  CHECK(parse_ip("0:0:0:0:0:0:0:1") == "::1");
  CHECK(!parse_ip("1.2.3"));
  CHECK(!parse_ip("localhost"));
  CHECK(is_any_address("0.0.0.0"));
  CHECK(is_any_address("::"));
  CHECK(!is_any_address("0.0.0.1"));
  CHECK(is_private_address("172.31.0.1"));
  CHECK(!is_private_address("172.32.0.1"));
  CHECK(is_private_address("fd00::1"));
}

TEST_CASE("a template at fault is told, and so is one that names nothing") {
  config_draft draft;
  draft.addresses.bind = "{{ GetPrivateIPX }}";
  CHECK(resolve(draft).find("function \"GetPrivateIPX\" not defined") !=
        std::string::npos);
  draft.addresses.bind = "{{ GetInterfaceIP \"nope\" }}";
  CHECK(resolve(draft) == "bind_addr cannot be empty");
  draft.addresses.bind = "{{ GetInterfaceIP \"eth0\" }}";
  CHECK(resolve(draft) == "");
  CHECK(draft.config.addresses.bind == "10.1.2.3");
}

TEST_CASE("bound to every interface, the only private one is advertised") {
  config_draft draft;
  CHECK(resolve(draft) == "");
  auto& out = draft.config.addresses;
  CHECK(out.bind == "0.0.0.0");
  CHECK(out.advertise == "10.1.2.3");
  CHECK(out.advertise_wan == "10.1.2.3");
  CHECK(out.serf_lan_bind == "0.0.0.0");
  CHECK(out.client == texts{"127.0.0.1"});
  CHECK(out.tagged ==
        std::map<std::string, std::string>{{"lan", "10.1.2.3"},
                                           {"lan_ipv4", "10.1.2.3"},
                                           {"wan", "10.1.2.3"},
                                           {"wan_ipv4", "10.1.2.3"}});
}

TEST_CASE("no private address, or several, ask for a decision") {
  config_draft draft;
  auto none = resolve_addresses(draft, {{"eth0", "8.8.8.8"}});
  CHECK(none.failure().text == "No private IPv4 address found");
  auto two = resolve_addresses(draft, {{"a", "10.0.0.1"}, {"b", "10.0.0.2"}});
  CHECK(two.failure().text ==
        "Multiple private IPv4 addresses found. Please configure one with "
        "'bind' and/or 'advertise'.");
}

TEST_CASE("new interfaces do not change the advertised address") {
  const interface_address own{"eth1", "10.66.0.1", 24};
  const interface_address docker{"docker0", "172.17.0.1", 16};
  const interface_address compose{"br-0123456789ab", "172.18.0.1", 16};
  const interface_address vpn{"wg0", "10.0.0.1", 8, IFF_UP, true};
  for (const char* bind : {"{{ GetPrivateIP }}", "0.0.0.0"}) {
    auto advertised = [&](std::vector<interface_address> all,
                          const char* last_used) {
      config_draft draft;
      draft.addresses.bind = bind;
      rank_interfaces(all, last_used);
      return resolve_addresses(draft, all) ? draft.config.addresses.advertise
                                           : "an error";
    };
    CHECK(advertised({docker, compose, own}, "") == own.address);
    CHECK(advertised({docker, vpn, own}, "eth1") == own.address);
    CHECK(advertised({docker, own}, "renamed") == own.address);
    CHECK(advertised({docker}, "") == docker.address);
    CHECK(advertised({docker}, "eth1") == "an error");
  }
}

TEST_CASE("a machine without a network advertises its own address") {
  const interface_address loopback{"lo", "127.0.0.1", 8, IFF_UP | IFF_LOOPBACK};
  config_draft draft;
  CHECK(
      resolve_addresses(draft, {loopback, {"lo", "::1", 128, loopback.flags}}));
  CHECK(draft.config.addresses.advertise == "127.0.0.1");
  // A cable without a router, and one that has no IPv4 address at all.
  CHECK(resolve_addresses(draft, {loopback, {"eth0", "169.254.7.7"}}));
  CHECK(draft.config.addresses.advertise == "169.254.7.7");
  auto none = resolve_addresses(draft, {loopback, {"eth0", "fe80::1"}});
  CHECK(none.failure().text == "No private IPv4 address found");
}

TEST_CASE("every address may be spelt with brackets") {
  config_draft draft;
  draft.addresses.bind = draft.addresses.client = draft.addresses.http = "[::]";
  draft.addresses.advertise = "10.0.0.1";
  CHECK(resolve(draft) == "");
  CHECK(draft.bad_values.empty());
  CHECK(draft.config.addresses.bind == "::");
  CHECK(draft.config.addresses.client == texts{"::"});
  CHECK(draft.config.addresses.http == std::vector<endpoint>{{"::", false}});
}

TEST_CASE("the address to bind is one IP address") {
  config_draft draft;
  draft.addresses.bind = "localhost";
  CHECK(resolve(draft) == "bind_addr cannot be empty");
  draft.addresses.bind = "";
  CHECK(resolve(draft) == "bind_addr cannot be empty");
  draft.addresses.bind = "unix:///x";
  CHECK(resolve(draft) == "bind_addr cannot be a unix socket");
  draft.addresses.bind = "127.0.0.1 127.0.0.2";
  CHECK(resolve(draft) == "bind_addr cannot contain multiple addresses. Use "
                          "'addresses.{dns,http,https}' instead.");
}

TEST_CASE("clients reach several addresses, and protocols may have their own") {
  config_draft draft;
  draft.addresses.client = "127.0.0.1 ::1";
  draft.addresses.http = "unix:///run/http.sock 127.0.0.9";
  CHECK(resolve(draft) == "");
  auto& out = draft.config.addresses;
  CHECK(out.client == texts{"127.0.0.1", "::1"});
  CHECK(out.http ==
        std::vector<endpoint>{{"/run/http.sock", true}, {"127.0.0.9", false}});
  CHECK(out.dns == std::vector<endpoint>{{"127.0.0.1", false}, {"::1", false}});
  CHECK(out.https.empty()); // its port is -1
}

TEST_CASE("complaints about single addresses are collected") {
  config_draft draft;
  draft.addresses.client = "nonsense";
  draft.addresses.advertise = "1.1.1.1 2.2.2.2";
  draft.addresses.serf_wan = "unix:///a";
  CHECK(resolve(draft) == "");
  CHECK(draft.bad_values ==
        texts{"client_addr: invalid ip address: nonsense",
              "advertise_addr: multiple addresses found: 1.1.1.1 2.2.2.2",
              "serf_wan cannot be a unix socket"});
}

} // namespace addresses_test
