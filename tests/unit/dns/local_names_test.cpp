#include "dns/local_names.hpp"

#include <doctest/doctest.h>

namespace local_names_test {

using namespace praetor::dns;
using namespace std::chrono_literals;
using texts = std::vector<std::string>;

texts found(const hosts_table& in, std::string_view host) {
  texts out;
  if (auto* known = in.find(host))
    for (auto& one : *known)
      out.push_back(format_address(one));
  return out;
}

TEST_CASE("a hosts file gives a name all of its addresses") {
  hosts_table table("# ours\n"
                    "10.0.0.1\tDb db.example.com # the first\n"
                    "  10.0.0.2 db\r\n"
                    "::1 db\n"
                    "10.0.0.1 db\n"
                    "nonsense db\n"
                    "10.0.0.9\n"
                    "10.0.0.3 last");
  CHECK(found(table, "dB.") == texts{"10.0.0.1", "10.0.0.2", "::1"});
  CHECK(found(table, "db.example.com") == texts{"10.0.0.1"});
  CHECK(found(table, "last") == texts{"10.0.0.3"});
  CHECK(found(table, "ours").empty());
  CHECK(found(table, "").empty());
}

TEST_CASE("resolv.conf says whom to ask, how long and for what") {
  auto all = parse_resolver_settings(
      "nameserver 10.0.0.1\n; nameserver 10.0.0.9\nnameserver fe80::1%eth0\n"
      "domain example.org\nsearch a.example.com b.example.com.\n"
      "options ndots:2 timeout:99 attempts:0 use-vc rotate\n"
      "nameserver 10.0.0.3\nnameserver 10.0.0.4\nnameserver\n",
      "host.elsewhere");
  CHECK(all.servers == texts{"10.0.0.1", "fe80::1%eth0", "10.0.0.3"});
  CHECK(all.search == texts{"a.example.com", "b.example.com"});
  CHECK(all.dots_min == 2);
  CHECK(all.timeout == 30s);
  CHECK(all.rounds == 1);
  CHECK(all.uses_tcp);
}

TEST_CASE("without a file this machine is asked") {
  resolver_settings usual;
  usual.servers = {"127.0.0.1"};
  CHECK(parse_resolver_settings("", "host") == usual);
  CHECK(parse_resolver_settings("options ndots:x timeout: attempts\nsearch .",
                                "host.example.com") == usual);
  CHECK(parse_resolver_settings("", "host.example.com").search ==
        texts{"example.com"});
}

TEST_CASE("the hosts line of nsswitch.conf selects the resolver") {
  for (auto text : {"", "passwd: files sss\n", "hosts:files\tdns # mdns\r\n",
                    "# hosts: ldap\n hosts : files dns"})
    CHECK(parse_host_sources(text) == host_sources{true, true, false});
  CHECK(parse_host_sources("hosts: files") == host_sources{true, false, false});
  CHECK(parse_host_sources("group: sss\nhosts: files dns myhostname\n") ==
        host_sources{true, true, true});
  for (auto text : {"hosts: files mdns4_minimal [NOTFOUND=return] dns",
                    "hosts: files dns [!UNAVAIL=return] nis"})
    CHECK(parse_host_sources(text) == host_sources{true, false, true});
  for (auto text : {"hosts: dns files", "hosts: files [SUCCESS=continue] dns"})
    CHECK(parse_host_sources(text) == host_sources{false, false, true});
}

TEST_CASE("a short name is completed first, a long one last") {
  resolver_settings by;
  by.search = {"x.org", "y.org"};
  CHECK(completed_names(by, "db") == texts{"db.x.org", "db.y.org", "db"});
  CHECK(completed_names(by, "db.a") ==
        texts{"db.a", "db.a.x.org", "db.a.y.org"});
  CHECK(completed_names(by, "db.") == texts{"db."});
  by.search = {std::string(60, 'x') + "." + std::string(60, 'x')};
  auto longest = std::string(63, 'a') + "." + std::string(63, 'b') + "." +
                 std::string(63, 'c');
  CHECK(completed_names(by, longest) == texts{longest});
}

TEST_CASE("some names are not asked for at all") {
  resolver_settings by;
  for (auto host : {"", "a b", "a..b", "x/y", "caf\xC3\xA9", "db.invalid",
                    "db.Invalid.", "10.0.0.1:80"}) {
    INFO(host);
    CHECK(completed_names(by, host).empty());
  }
  CHECK(is_localhost("LocalHost."));
  CHECK(is_localhost("web.localhost"));
  CHECK_FALSE(is_localhost("notlocalhost"));
}

} // namespace local_names_test
