#pragma once

#include "protocol/doctor/diagnosis.hpp"

#include <boost/json/value.hpp>

namespace praetor::http::doctor {

/// Reads the member "Level". An unknown level is a warning.
health::severity reported_severity(const boost::json::value& problem);

/// Merges the responses of /v1/operator/agents and /v1/agent/jobs into facts
/// that have the members and agents. Either response may be null.
void add_agent_reports(const boost::json::value& fleet,
                       const boost::json::value& local,
                       health::cluster_facts& facts);

} // namespace praetor::http::doctor
