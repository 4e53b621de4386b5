#pragma once

#include "http/doctor/report.hpp"
#include "protocol/doctor/federation_diagnosis.hpp"

#include <boost/json/value.hpp>

namespace praetor::http::doctor {

/// Sends no request unless a server among the LAN `members` federates through
/// mesh gateways. `read_states` returns the federation states, or null.
health::federation_facts
gather_federation(const api_reader& api, const boost::json::value& members,
                  const std::function<boost::json::value()>& read_states);

} // namespace praetor::http::doctor
