#pragma once

// The predefined functions of Go's templates, such as `printf` and `index`.

#include "actors/config/template_functions.hpp"

namespace praetor::actors {

/// Limits each string and the output, which a loop could double repeatedly.
inline constexpr std::size_t template_bytes_max = 65536;

/// False for false, 0, and an empty string or list.
bool is_truthy(const template_value& value);

result<template_value> call_builtin(const std::string& name,
                                    const std::vector<template_value>& args);

} // namespace praetor::actors
