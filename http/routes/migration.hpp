#pragma once

#include "http/routes/router.hpp"

namespace praetor::http::routes {

/// The routes of a live migration from Consul.
std::span<const route> migration_routes();

} // namespace praetor::http::routes
