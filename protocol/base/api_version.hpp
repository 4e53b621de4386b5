#pragma once

namespace praetor {

/// The release of Consul whose API praetor implements. Clients decide by it
/// which requests they may send.
inline constexpr const char* api_version = "1.22.0";

} // namespace praetor
