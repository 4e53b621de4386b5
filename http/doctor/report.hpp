#pragma once

// The part of `praetor doctor` that agents also run, for GET /v1/agent/doctor.

#include "http/client/client.hpp"
#include "protocol/doctor/diagnosis.hpp"

#include <functional>

namespace praetor::http::doctor {

/// Sends a GET request for a path of the HTTP API.
using api_reader = std::function<result<client::response>(const std::string&)>;

/// Fails only if the agent is unreachable; other failures become facts. The
/// owner of a client agent expects no access to the rest of the cluster.
result<health::cluster_facts> gather(const api_reader& api,
                                     bool is_client_owner = false);

std::string to_json(const std::vector<health::finding>& found);

/// Returns the output of `praetor doctor -format=json`. Has no other effect
/// than calling `api`.
result<std::string> doctor_report(const api_reader& api);

} // namespace praetor::http::doctor
