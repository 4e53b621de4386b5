#include "actors/config/rfc_networks.hpp"

#include <algorithm>

namespace praetor::actors {
namespace {

using networks = std::span<const std::string_view>;

// The lists of go-sockaddr, the library behind Consul's address templates.
constexpr std::string_view rfc_919[] = {"255.255.255.255/32"};
constexpr std::string_view rfc_1112[] = {"224.0.0.0/4"};
constexpr std::string_view rfc_1122[] = {"0.0.0.0/8", "127.0.0.0/8"};
constexpr std::string_view rfc_1918[] = {"10.0.0.0/8", "172.16.0.0/12",
                                         "192.168.0.0/16"};
constexpr std::string_view rfc_2544[] = {"198.18.0.0/15"};
constexpr std::string_view rfc_2765[] = {"::ffff:0:0/96"};
constexpr std::string_view rfc_2928[] = {"2001::/16"};
constexpr std::string_view rfc_3056[] = {"2002::/16"};
constexpr std::string_view rfc_3068[] = {"192.88.99.0/24",
                                         "2002:c058:6301::/120"};
constexpr std::string_view rfc_3330[] = {
    "0.0.0.0/8",     "10.0.0.0/8",   "127.0.0.0/8",    "169.254.0.0/16",
    "172.16.0.0/12", "192.0.2.0/24", "192.88.99.0/24", "192.168.0.0/16",
    "198.18.0.0/15", "224.0.0.0/4",  "240.0.0.0/4"};
constexpr std::string_view rfc_3849[] = {"2001:db8::/32"};
constexpr std::string_view rfc_3927[] = {"169.254.0.0/16"};
constexpr std::string_view rfc_4038[] = {"::ffff:0:0/96"};
constexpr std::string_view rfc_4193[] = {"fc00::/7"};
constexpr std::string_view rfc_4291[] = {
    "::/128",    "::1/128",   "::/96",   "::ffff:0:0/96",
    "fe80::/10", "fec0::/10", "ff00::/8"};
constexpr std::string_view rfc_4380[] = {"2001::/32"};
constexpr std::string_view rfc_4773[] = {"2001::/23"};
constexpr std::string_view rfc_4843[] = {"2001:10::/28"};
constexpr std::string_view rfc_5180[] = {"2001:200::/48"};
constexpr std::string_view rfc_5735[] = {"192.0.2.0/24", "198.51.100.0/24",
                                         "203.0.113.0/24", "198.18.0.0/15"};
constexpr std::string_view rfc_5737[] = {"192.0.2.0/24", "198.51.100.0/24",
                                         "203.0.113.0/24"};
constexpr std::string_view rfc_6052[] = {"64:ff9b::/96"};
constexpr std::string_view rfc_6333[] = {"192.0.0.0/29"};
constexpr std::string_view rfc_6598[] = {"100.64.0.0/10"};
constexpr std::string_view rfc_6666[] = {"100::/64"};
constexpr std::string_view rfc_6890[] = {
    "0.0.0.0/8",      "10.0.0.0/8",     "100.64.0.0/10", "127.0.0.0/8",
    "169.254.0.0/16", "172.16.0.0/12",  "192.0.0.0/24",  "192.0.2.0/24",
    "192.88.99.0/24", "192.168.0.0/16", "198.18.0.0/15", "198.51.100.0/24",
    "203.0.113.0/24", "240.0.0.0/4",    "::1/128",       "::/128",
    "64:ff9b::/96",   "::ffff:0:0/96",  "100::/64",      "2001::/16",
    "2002::/16",      "fc00::/7",       "fe80::/10"};
constexpr std::string_view not_forwardable[] = {
    "0.0.0.0/8",    "127.0.0.0/8",     "169.254.0.0/16", "192.0.0.0/24",
    "192.0.2.0/24", "198.51.100.0/24", "203.0.113.0/24", "240.0.0.0/4",
    "::1/128",      "::/128",          "::ffff:0:0/96",  "2001:db8::/32",
    "2001:10::/28", "fe80::/10"};

struct rfc {
  int number;
  networks reserved;
};
constexpr rfc rfcs[] = {
    {rfc_not_forwardable, not_forwardable},
    {919, rfc_919},
    {1112, rfc_1112},
    {1122, rfc_1122},
    {1918, rfc_1918},
    {2544, rfc_2544},
    {2765, rfc_2765},
    {2928, rfc_2928},
    {3056, rfc_3056},
    {3068, rfc_3068},
    {3171, rfc_1112},
    {3330, rfc_3330},
    {3849, rfc_3849},
    {3927, rfc_3927},
    {4038, rfc_4038},
    {4193, rfc_4193},
    {4291, rfc_4291},
    {4380, rfc_4380},
    {4773, rfc_4773},
    {4843, rfc_4843},
    {5180, rfc_5180},
    {5735, rfc_5735},
    {5737, rfc_5737},
    {6052, rfc_6052},
    {6333, rfc_6333},
    {6598, rfc_6598},
    {6666, rfc_6666},
    {6890, rfc_6890},
    {7335, rfc_6333},
};

} // namespace

std::span<const std::string_view> networks_of_rfc(int number) {
  for (const auto& entry : rfcs)
    if (entry.number == number)
      return entry.reserved;
  return {};
}

bool is_in_rfc(const ip_network& network, int number) {
  return std::ranges::any_of(networks_of_rfc(number), [&](auto cidr) {
    auto reserved = parse_cidr(cidr);
    return reserved && reserved->contains(network);
  });
}

} // namespace praetor::actors
