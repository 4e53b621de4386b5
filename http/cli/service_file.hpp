#pragma once

// Reads the service definitions of configuration files, and spells them as the
// agent's HTTP API does.

#include "protocol/base/result.hpp"

#include <boost/json/value.hpp>

#include <functional>
#include <iosfwd>
#include <string>
#include <vector>

namespace praetor::http::cli {

/// Judges the services of one file. It gets only their keys.
using service_check = std::function<status(const boost::json::object&)>;

/// The bodies for /v1/agent/service/register, in the order of the files and
/// then of their lines. Of a folder the files .json and .hcl are read, by
/// their names; `notes` is told what is passed over.
result<std::vector<boost::json::value>>
read_service_files(const std::vector<std::string>& paths, std::ostream& notes,
                   const service_check& check = {});

/// The services of one file's text; the errors are those of Consul.
result<std::vector<boost::json::value>>
services_in(const boost::json::object& settings);

} // namespace praetor::http::cli
