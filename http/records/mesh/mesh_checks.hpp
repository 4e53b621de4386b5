#pragma once

// Validates, before they are proposed, the settings that only proxies act on.
// One that protects a service takes effect or is rejected by name, as is all
// that Consul rejects. Other mistakes cause a warning, and proxies ignore the
// value or use the nearest valid one. Stored records never pass these checks.

#include "protocol/model/mesh/config_entry.hpp"
#include "protocol/model/mesh/intention.hpp"

#include <span>

namespace praetor::http {

/// The different regular expressions of one entry. Compiling them takes time in
/// proportion to both, here and in each proxy.
inline constexpr std::size_t entry_pattern_bytes_max = 32 << 10;
inline constexpr int entry_pattern_instructions_max = 100'000;

/// The rules that reject a write: `model::check_entry`, Consul's other rules,
/// and whether proxies can enforce the entry.
status validate_entry(const model::config_entry& entry);
/// The sources of one destination.
status check_written_intentions(std::span<const model::intention> sources);
/// The field Proxy of a registration.
status check_written_proxy(const model::service_proxy& proxy);

/// The first mistake in an accepted write; empty if there is none.
std::string entry_warning(const model::config_entry& entry);
std::string proxy_warning(const model::service& instance);
/// "SUBJECT: WARNING" for a log or a header; empty without a warning.
std::string warning_line(std::string_view subject, std::string_view warning);

} // namespace praetor::http
