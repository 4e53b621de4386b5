#include "actors/config/template.hpp"

#include <doctest/doctest.h>

namespace template_test {

using namespace praetor;
using namespace praetor::actors;

constexpr unsigned up = IFF_UP | IFF_BROADCAST | IFF_MULTICAST;

/// A laptop: a bridge without a way out stands before the card that has it.
const std::vector<interface_address> laptop = {
    {"lo", "127.0.0.1", 8, IFF_UP | IFF_LOOPBACK},
    {"lo", "::1", 128, IFF_UP | IFF_LOOPBACK},
    {"docker0", "172.17.0.1", 16, up},
    {"eth0", "10.1.2.3", 24, up, true},
    {"eth0", "fe80::1", 64, up, true},
    {"eth0", "2600::5", 64, up, true},
    {"eth1", "8.8.4.4", 24, up},
    {"old0", "192.168.9.9", 24, IFF_BROADCAST},
};

std::string expand(std::string_view text) {
  auto out = expand_template(text, laptop);
  return out ? *out : "error: " + out.failure().text;
}

TEST_CASE("the private address is that of the interface with the default "
          "route") {
  CHECK(expand("{{ GetPrivateIP }}") == "10.1.2.3");
  CHECK(expand("{{ GetPrivateIPs }}") == "172.17.0.1 10.1.2.3 192.168.9.9");
  CHECK(expand("{{ GetPublicIP }}") == "2600::5");
  CHECK(expand("{{ GetPublicIPs }}") == "8.8.4.4 2600::5");
  CHECK(expand("{{ GetInterfaceIP \"eth0\" }}") == "10.1.2.3");
  CHECK(expand("{{ GetInterfaceIPs \"eth0\" }}") == "10.1.2.3 fe80::1 2600::5");
  CHECK(expand("{{ GetInterfaceIP \"eth[1-9]\" }}") == "8.8.4.4");
}

TEST_CASE("sources name addresses by where they lead") {
  auto names = [](const std::string& source) {
    return expand("{{ " + source + " | join \"address\" \" \" }}");
  };
  CHECK(names("GetDefaultInterfaces") == "10.1.2.3 fe80::1 2600::5");
  CHECK(names("GetPrivateInterfaces") == "10.1.2.3 172.17.0.1");
  CHECK(names("GetPublicInterfaces") == "2600::5 8.8.4.4");
  CHECK(names(".") == names("GetAllInterfaces"));
}

TEST_CASE("filters keep what they name, and exclude the rest") {
  auto kept = [](const std::string& filters) {
    return expand("{{ GetAllInterfaces | " + filters +
                  " | join \"address\" \",\" }}");
  };
  CHECK(kept("include \"network\" \"10.0.0.0/8|8.0.0.0/8\"") ==
        "10.1.2.3,8.8.4.4");
  CHECK(kept("include \"name\" \"^eth\" | include \"type\" \"IPv4\"") ==
        "10.1.2.3,8.8.4.4");
  CHECK(kept("include \"flags\" \"loopback\" | exclude \"type\" \"ipv6\"") ==
        "127.0.0.1");
  CHECK(kept("include \"rfc\" \"1918\" | exclude \"flag\" \"up\"") ==
        "192.168.9.9");
  CHECK(kept("include \"size\" \"16\"") == "172.17.0.1");
  CHECK(kept("exclude \"address\" \":|^1\"") == "8.8.4.4");
}

TEST_CASE("lists are sorted, cut and thinned out") {
  auto list = [](const std::string& steps) {
    return expand("{{ GetAllInterfaces | include \"type\" \"IPv4\" | " + steps +
                  " | join \"name\" \" \" }}");
  };
  CHECK(list("sort \"-address\"") == "old0 docker0 lo eth0 eth1");
  CHECK(list("sort \"default,name\" | limit 2") == "eth0 docker0");
  CHECK(list("sort \"size,+address\" | offset 3") == "eth0 old0");
  CHECK(list("offset -1") == "old0");
  CHECK(expand("{{ GetAllInterfaces | sort \"name\" | unique \"name\" | join "
               "\"name\" \" \" }}") == "docker0 eth0 eth1 lo old0");
}

TEST_CASE("attributes tell of an address and its network") {
  auto of_card = [](const std::string& steps) {
    return expand("{{ GetPrivateInterfaces | limit 1 | " + steps + " }}");
  };
  CHECK(of_card("attr \"name\"") == "eth0");
  CHECK(of_card("attr \"network\"") == "10.1.2.0");
  CHECK(of_card("attr \"netmask\"") == "255.255.255.0");
  CHECK(of_card("attr \"broadcast\"") == "10.1.2.255");
  CHECK(of_card("attr \"size\"") == "256");
  CHECK(of_card("attr \"string\"") == "10.1.2.3/24");
  CHECK(of_card("attr \"hex\"") == "0a010203");
  CHECK(of_card("math \"address\" \"+5\" | attr \"address\"") == "10.1.2.8");
  CHECK(of_card("math \"network\" \"+2\" | attr \"address\"") == "10.1.2.2");
  CHECK(of_card("math \"network\" \"-1\" | attr \"address\"") == "10.1.2.255");
  CHECK(of_card("math \"mask\" \"16\" | attr \"string\"") == "10.1.0.0/16");
  CHECK(expand("{{ GetAllInterfaces | include \"name\" \"none\" | attr "
               "\"address\" }}") == "");
}

TEST_CASE("Go's syntax of one expression is known") {
  CHECK(expand("{{attr `address` (GetPrivateInterfaces | limit 1)}}") ==
        "10.1.2.3");
  CHECK(expand("a {{- GetPrivateIP -}} b") == "a10.1.2.3b");
  CHECK(expand("{{ \"a}}b\" }}") == "a}}b");
  CHECK(expand("127.0.0.1 {{ GetPrivateIP }}") == "127.0.0.1 10.1.2.3");
}

TEST_CASE("address templates have Go's functions") {
  CHECK(expand("{{ GetPrivateIP | printf `%s:8301` }}") == "10.1.2.3:8301");
  CHECK(expand("{{ printf `%03d%%%x%-2v%q` 7 255 1 `a` }}") == "007%ff1 \"a\"");
  CHECK(expand("{{ print `a` 1 (len .) (slice `abcd` 1 3) }}") == "a1 8bc");
  CHECK(expand("{{ index . 2 | attr `address` }}") == "172.17.0.1");
  CHECK(expand("{{ or (GetInterfaceIP `x`) `b` (index . 99) }}") == "b");
  CHECK(expand("{{ and (lt 9 10) (eq 1 2 1) (not false) }}") == "true");
}

TEST_CASE("address templates have variables, conditions and loops") {
  CHECK(expand("{{ if 0 }}a{{ else if 1 }}b{{ else }}c{{ end }}d") == "bd");
  CHECK(expand("{{ with GetPrivateIP }}{{ . }}{{ end }}") == "10.1.2.3");
  CHECK(expand("{{ $a := 1 }}{{ if 1 }}{{ $a = 2 }}{{ $a := 3 }}{{ end }}"
               "{{/* ` */}}{{ $a }}") == "2");
  CHECK(expand("{{ range $i, $a := . }}{{ if eq .Name `lo` }}{{ continue }}"
               "{{ end }}{{ $i }}{{ $a.Name }}{{ break }}{{ end }}") ==
        "2docker0");
  for (auto* text :
       {"{{ if 1 }}", "{{ end }}", "{{ break }}", "{{ $a }}", "{{ index . 8 }}",
        "{{ slice . 2 1 }}", "{{ printf `%s` }}", "{{ printf `%` 1 }}",
        "{{ eq 1 `1` }}",
        "{{ $a := `a` }}{{ range . }}{{ range $ }}{{ $a = print $a $a }}{{ end "
        "}}{{ end }}"})
    CHECK_MESSAGE(expand(text).starts_with("error: "), text);
}

TEST_CASE("what is not known is refused by name") {
  CHECK(expand("{{ GetPublicAdress }}") ==
        "error: function \"GetPublicAdress\" not defined");
  CHECK(expand("{{ GetAllInterfaces | first }}") ==
        "error: function \"first\" not defined");
  CHECK(expand("{{ define `a` }}{{ end }}") ==
        "error: \"define\" is not supported in address templates");
  CHECK(expand("{{ GetAllInterfaces | include \"rfc\" \"1\" }}") ==
        "error: unsupported RFC 1");
  CHECK(expand("{{ GetAllInterfaces | include \"colour\" \"1\" }}") ==
        "error: invalid selector \"colour\"");
  CHECK(expand("{{ GetAllInterfaces | sort \"colour\" }}") ==
        "error: unknown sort type: \"colour\"");
  CHECK(expand("{{ GetAllInterfaces | attr \"colour\" }}") ==
        "error: unsupported attribute name \"colour\"");
  CHECK(expand("{{ GetInterfaceIP }}") ==
        "error: wrong number of args for GetInterfaceIP: want 1 got 0");
  CHECK(expand("{{ GetAllInterfaces | }}") ==
        "error: missing value for command");
  CHECK(expand("{{ GetPrivateIP \"x }}") ==
        "error: unexpected unclosed action in command");
}

TEST_CASE("the default route is the cheapest one to everywhere") {
  CHECK(default_interface(
            "Iface\tDestination\tGateway\tFlags\tRefCnt\tUse\t"
            "Metric\tMask\n"
            "wlan0\t00000000\t0101A8C0\t0003\t0\t0\t600\t00000000\n"
            "eth0\t00000000\t0102000A\t0003\t0\t0\t100\t00000000\n"
            "eth1\t0000000A\t00000000\t0001\t0\t0\t0\t000000FF\n") == "eth0");
  CHECK(default_interface("") == "");
}

} // namespace template_test
