#pragma once

// Validates, before they are proposed, the settings that only proxies act on:
// one that protects a service takes effect or is rejected by name, and so is a
// value for which Envoy would reject its configuration. Stored records never
// pass these checks, since older releases accepted more.

#include "protocol/model/mesh/config_entry.hpp"
#include "protocol/model/mesh/intention.hpp"

#include <span>

namespace praetor::http {

/// The different regular expressions of one entry. Compiling them takes time in
/// proportion to both, here and in each proxy.
inline constexpr std::size_t entry_pattern_bytes_max = 32 << 10;
inline constexpr int entry_pattern_instructions_max = 100'000;

/// Whether Consul would accept the entry. Includes `model::check_entry`.
status check_entry_rules(const model::config_entry& entry);
/// Whether proxies can enforce the entry.
status check_written_entry(const model::config_entry& entry);
/// The sources of one destination.
status check_written_intentions(std::span<const model::intention> sources);
/// The field Proxy of a registration.
status check_written_proxy(const model::service_proxy& proxy);

} // namespace praetor::http
