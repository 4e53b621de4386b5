#pragma once

// The functions of address templates, as Consul's users know them from
// go-sockaddr: those that name addresses of the machine, and those that pick,
// sort and show them.

#include "actors/config/addresses.hpp"
#include "protocol/base/ip_network.hpp"

#include <variant>

namespace praetor::actors {

/// One address of one interface, while a template works on it.
struct template_address {
  interface_address from;
  ip_network at;
};

using template_list = std::vector<template_address>;
/// An argument or a result. A single address is a list of one.
using template_value =
    std::variant<std::string, template_list, std::int64_t, bool>;

template_list make_template_list(const std::vector<interface_address>& all);

/// Calls the function; a value that is piped into it comes last. `all` are the
/// addresses of the machine. Unknown functions are refused by name.
result<template_value> call_function(const std::string& name,
                                     std::vector<template_value> arguments,
                                     const template_list& all);

/// What the value comes to in the text: of addresses all, with blanks between.
std::string shown(const template_value& value);

} // namespace praetor::actors
