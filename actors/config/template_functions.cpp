#include "actors/config/template_functions.hpp"

#include "actors/config/rfc_networks.hpp"
#include "actors/config/template_attributes.hpp"
#include "actors/config/template_builtins.hpp"
#include "http/pattern.hpp"
#include "protocol/base/strings.hpp"

#include <algorithm>
#include <charconv>
#include <functional>

namespace praetor::actors {
namespace {

using arguments = std::vector<std::string>;
using predicate = std::function<bool(const template_address&)>;

result<std::int64_t> whole_number(std::string_view text,
                                  const std::string& what) {
  std::int64_t x = 0;
  auto digits = text;
  if (digits.starts_with('+'))
    digits.remove_prefix(1);
  auto* end = digits.data() + digits.size();
  auto [stop, why] = std::from_chars(digits.data(), end, x);
  if (why != std::errc() || stop != end)
    return bad_input(what + ": \"" + std::string(text) +
                     "\" is not an integer");
  return x;
}

bool is_private(const template_address& one) {
  return is_in_rfc(one.at, 6890);
}
bool is_forwardable(const template_address& one) {
  return !is_in_rfc(one.at, rfc_not_forwardable);
}
bool is_up(const template_address& one) {
  return (one.from.flags & IFF_UP) != 0;
}

// -- include and exclude -----------------------------------------------------

/// A flag of the interface or a kind of the address; empty if unknown.
predicate flag_test(const std::string& flag) {
  auto has = [](unsigned wanted) {
    return [wanted](const template_address& one) {
      return (one.from.flags & wanted) != 0;
    };
  };
  auto within = [](std::vector<std::string_view> networks) {
    return [networks](const template_address& one) {
      return std::any_of(networks.begin(), networks.end(), [&](auto text) {
        return parse_cidr(text)->contains(one.at);
      });
    };
  };
  if (flag == "up")
    return is_up;
  if (flag == "down")
    return std::not_fn(is_up);
  if (flag == "forwardable")
    return is_forwardable;
  if (flag == "broadcast")
    return has(IFF_BROADCAST);
  if (flag == "point-to-point")
    return has(IFF_POINTOPOINT);
  if (flag == "loopback")
    return has(IFF_LOOPBACK);
  if (flag == "multicast")
    return has(IFF_MULTICAST);
  if (flag == "link-local unicast")
    return within({"169.254.0.0/16", "fe80::/10"});
  if (flag == "link-local multicast")
    return within({"224.0.0.0/24", "ff02::/16"});
  if (flag == "interface-local multicast")
    return within({"ff01::/16"});
  if (flag == "unspecified")
    return within({"0.0.0.0/32", "::/128"});
  if (flag == "global unicast")
    return std::not_fn(
        within({"0.0.0.0/32", "127.0.0.0/8", "169.254.0.0/16", "224.0.0.0/4",
                "255.255.255.255/32", "::/127", "fe80::/10", "ff00::/8"}));
  return {};
}

result<predicate> one_test(const std::string& by, const std::string& value) {
  if (by == "flag" || by == "flags") {
    if (auto test = flag_test(lower_case(value)))
      return test;
    return bad_input("unknown interface flag: \"" + value + "\"");
  }
  if (by == "network") {
    auto network = parse_cidr_or_address(value);
    if (!network)
      return bad_input("unable to create an IP address from \"" + value + "\"");
    return predicate(
        [network](auto& one) { return network->contains(one.at); });
  }
  if (by == "rfc" || by == "rfcs") {
    auto number = whole_number(value, "RFC");
    if (!number)
      return number.failure();
    if (*number <= 0 || *number > 9999 ||
        networks_of_rfc(static_cast<int>(*number)).empty())
      return bad_input("unsupported RFC " + value);
    return predicate([number = static_cast<int>(*number)](auto& one) {
      return is_in_rfc(one.at, number);
    });
  }
  auto type = lower_case(value);
  if (type != "ip" && type != "ipv4" && type != "ipv6" && type != "unix")
    return bad_input("unsupported type \"" + value + "\"");
  return predicate([type](auto& one) {
    return type == "ip" || type == (one.at.address.is_v4() ? "ipv4" : "ipv6");
  });
}

/// By a regular expression or a number: these take one value alone.
result<predicate> single_test(const std::string& by, const std::string& value) {
  if (by == "size") {
    auto bits = whole_number(value, "size");
    if (!bits)
      return bits.failure();
    return predicate(
        [bits = *bits](auto& one) { return one.at.prefix_length == bits; });
  }
  auto compiled = http::compile_pattern(value);
  if (!compiled)
    return bad_input("unable to compile " + by + " regexp \"" + value +
                     "\": " + compiled.failure().text);
  return predicate([by, pattern = *std::move(compiled)](auto& one) {
    return pattern->matches(by == "name"      ? one.from.interface
                          : by == "address" ? format_network(one.at)
                                            : std::string("0"));
  });
}

result<predicate> make_test(const arguments& given) {
  auto by = lower_case(given[0]);
  if (by == "name" || by == "address" || by == "port" || by == "size")
    return single_test(by, given[1]);
  if (by != "flag" && by != "flags" && by != "network" && by != "rfc" &&
      by != "rfcs" && by != "type")
    return bad_input("invalid selector \"" + given[0] + "\"");
  std::vector<predicate> tests; // "up|broadcast": one of them is enough
  for (auto& value : split_on(given[1], '|')) {
    auto test = one_test(by, value);
    if (!test)
      return test;
    tests.push_back(*std::move(test));
  }
  return predicate([tests](auto& one) {
    return std::any_of(tests.begin(), tests.end(),
                       [&](auto& test) { return test(one); });
  });
}

result<template_value> include(const arguments& given, template_list all) {
  auto test = make_test(given);
  if (!test)
    return test.failure();
  std::erase_if(all, [&](auto& one) { return !(*test)(one); });
  return template_value(std::move(all));
}

result<template_value> exclude(const arguments& given, template_list all) {
  auto test = make_test(given);
  if (!test)
    return test.failure();
  std::erase_if(all, *test);
  return template_value(std::move(all));
}

// -- sort and the rest -------------------------------------------------------

/// Below 0 when the first comes first, 0 when the clause does not decide.
int compare(const std::string& by, const template_address& a,
            const template_address& b) {
  auto order = [](auto x, auto y) { return x < y ? -1 : y < x ? 1 : 0; };
  bool is_same_family = a.at.address.size == b.at.address.size;
  if (by == "address")
    return is_same_family ? order(a.at.address.bytes, b.at.address.bytes) : 0;
  if (by == "default")
    return order(!a.from.has_default_route, !b.from.has_default_route);
  if (by == "name")
    return order(a.from.interface, b.from.interface);
  if (by == "private")
    return order(!is_private(a), !is_private(b));
  if (by == "size") // larger networks first
    return is_same_family ? order(a.at.prefix_length, b.at.prefix_length) : 0;
  if (by == "type")
    return order(a.at.address.size, b.at.address.size);
  return 0; // ports are all 0
}

result<template_value> sorted(const arguments& given, template_list all) {
  struct clause {
    std::string by;
    int sign;
  };
  std::vector<clause> clauses;
  for (auto text : split_on(lower_case(given[0]), ',')) {
    std::erase(text, ' ');
    int sign = text.starts_with('-') ? -1 : 1;
    if (text.starts_with('-') || text.starts_with('+'))
      text.erase(0, 1);
    for (auto* known :
         {"address", "default", "name", "port", "private", "size", "type"})
      if (text == known)
        clauses.push_back({text, std::exchange(sign, 0)});
    if (sign != 0)
      return bad_input("unknown sort type: \"" + text + "\"");
  }
  std::stable_sort(all.begin(), all.end(), [&](auto& a, auto& b) {
    for (auto& [by, sign] : clauses)
      if (int order = compare(by, a, b) * sign; order != 0)
        return order < 0;
    return false;
  });
  return template_value(std::move(all));
}

result<template_value> unique(const arguments& given, template_list all) {
  auto by = lower_case(given[0]);
  if (by != "address" && by != "name")
    return bad_input("unsupported unique constraint \"" + given[0] + "\"");
  auto last = std::unique(all.begin(), all.end(), [&](auto& a, auto& b) {
    return by == "name" ? a.from.interface == b.from.interface : a.at == b.at;
  });
  all.erase(last, all.end());
  return template_value(std::move(all));
}

result<template_value> limited(const arguments& given, template_list all) {
  auto most = whole_number(given[0], "limit");
  if (!most)
    return most.failure();
  if (*most < 0)
    return bad_input("limit: " + given[0] + " must not be negative");
  if (static_cast<std::size_t>(*most) < all.size())
    all.resize(static_cast<std::size_t>(*most));
  return template_value(std::move(all));
}

result<template_value> offset(const arguments& given, template_list all) {
  auto by = whole_number(given[0], "offset");
  if (!by)
    return by.failure();
  auto size = static_cast<std::int64_t>(all.size());
  if (*by > size || *by < -size)
    return bad_input("unable to seek past the end of the interface array: "
                     "offset (" +
                     given[0] + ") exceeds the number of interfaces (" +
                     std::to_string(size) + ")");
  all.erase(all.begin(), all.begin() + (*by < 0 ? size + *by : *by));
  return template_value(std::move(all));
}

result<template_value> math(const arguments& given, template_list all) {
  for (auto& one : all)
    if (auto done = calculate(lower_case(given[0]), given[1], one.at); !done)
      return done.failure();
  return template_value(std::move(all));
}

result<template_value> joined(const arguments& given, template_list all) {
  std::string text;
  for (std::size_t i = 0; i < all.size(); ++i) {
    auto value = attribute(lower_case(given[0]), all[i]);
    if (!value)
      return value.failure();
    text += (i > 0 ? given[1] : "") + *value;
  }
  return template_value(std::move(text));
}

result<template_value> first(const arguments& given, template_list all) {
  if (all.size() > 1)
    all.resize(1);
  return joined({given[0], ""}, std::move(all));
}

// -- what names addresses ----------------------------------------------------

/// Those that others can reach, of one kind, best first.
template_list reachable(template_list all, bool wants_private) {
  std::erase_if(all, [&](auto& one) {
    return !is_up(one) || !is_forwardable(one) ||
           is_private(one) != wants_private;
  });
  all = std::get<template_list>(*sorted({"default,type,size"}, std::move(all)));
  if (wants_private)
    std::ranges::stable_sort(all, {}, [](auto& one) { return one.from.rank; });
  return all;
}

template_list by_size(template_list all, const predicate& wanted) {
  std::erase_if(all, std::not_fn(wanted));
  return std::get<template_list>(*sorted({"type,size"}, std::move(all)));
}

result<template_value> of_interface(const arguments& given, template_list all) {
  return include({"name", given[0]}, std::move(all));
}

result<template_value> source(const std::string& name, const arguments& given,
                              const template_list& all) {
  if (name == "GetAllInterfaces")
    return template_value(all);
  if (name == "GetDefaultInterfaces")
    return template_value(
        by_size(all, [](auto& one) { return one.from.has_default_route; }));
  if (name == "GetPrivateInterfaces")
    return template_value(reachable(all, true));
  if (name == "GetPublicInterfaces")
    return template_value(reachable(all, false));
  if (name == "GetPrivateIP") {
    auto candidates = reachable(all, true);
    std::erase_if(candidates, [](auto& one) {
      return one.from.rank == interface_rank::excluded;
    });
    return first({"address"}, std::move(candidates));
  }
  if (name == "GetPublicIP")
    return first({"address"}, reachable(all, false));
  if (name == "GetPrivateIPs")
    return joined({"address", " "}, by_size(all, [](auto& one) {
                    return is_private(one) && is_forwardable(one);
                  }));
  if (name == "GetPublicIPs")
    return joined({"address", " "}, by_size(all, std::not_fn(is_private)));
  auto found = of_interface(given, all);
  if (!found)
    return found;
  auto& list = std::get<template_list>(*found);
  if (name == "GetInterfaceIP")
    return first({"address"}, by_size(std::move(list), is_forwardable));
  return joined({"address", " "},
                by_size(std::move(list), [](auto&) { return true; }));
}

struct function {
  std::string_view name;
  std::size_t texts; // how many it takes before the addresses
  /// Null where it names addresses itself.
  result<template_value> (*call)(const arguments&, template_list);
};
constexpr function functions[] = {
    {"GetAllInterfaces", 0, nullptr},
    {"GetDefaultInterfaces", 0, nullptr},
    {"GetPrivateInterfaces", 0, nullptr},
    {"GetPublicInterfaces", 0, nullptr},
    {"GetPrivateIP", 0, nullptr},
    {"GetPrivateIPs", 0, nullptr},
    {"GetPublicIP", 0, nullptr},
    {"GetPublicIPs", 0, nullptr},
    {"GetInterfaceIP", 1, nullptr},
    {"GetInterfaceIPs", 1, nullptr},
    {"include", 2, include},
    {"exclude", 2, exclude},
    {"sort", 1, sorted},
    {"unique", 1, unique},
    {"limit", 1, limited},
    {"offset", 1, offset},
    {"math", 2, math},
    {"attr", 1, first},
    {"join", 2, joined},
};

} // namespace

template_list make_template_list(const std::vector<interface_address>& all) {
  template_list made;
  for (auto& one : all)
    if (auto at = parse_cidr_or_address(one.address)) {
      if (one.mask_bits >= 0)
        at->prefix_length = one.mask_bits;
      made.push_back({one, *at});
    }
  return made;
}

result<template_value> call_function(const std::string& name,
                                     std::vector<template_value> given,
                                     const template_list& all) {
  auto found = std::find_if(std::begin(functions), std::end(functions),
                            [&](auto& one) { return one.name == name; });
  if (found == std::end(functions))
    return call_builtin(name, given);
  auto wanted = found->texts + (found->call ? 1 : 0);
  if (given.size() != wanted)
    return bad_input("wrong number of args for " + name + ": want " +
                     std::to_string(wanted) + " got " +
                     std::to_string(given.size()));
  arguments texts;
  for (std::size_t i = 0; i < found->texts; ++i) {
    if (std::holds_alternative<template_list>(given[i]))
      return bad_input(name + ": argument " + std::to_string(i + 1) +
                       " must be a string");
    texts.push_back(shown(given[i]));
  }
  if (!found->call)
    return source(name, texts, all);
  auto* list = std::get_if<template_list>(&given.back());
  if (!list)
    return bad_input(name + " expects a list of addresses, not a string");
  return found->call(texts, std::move(*list));
}

std::string shown(const template_value& value) {
  if (auto* text = std::get_if<std::string>(&value))
    return *text;
  if (auto* number = std::get_if<std::int64_t>(&value))
    return std::to_string(*number);
  if (auto* flag = std::get_if<bool>(&value))
    return *flag ? "true" : "false";
  auto all = joined({"address", " "}, std::get<template_list>(value));
  return all ? std::get<std::string>(*all) : "";
}

} // namespace praetor::actors
