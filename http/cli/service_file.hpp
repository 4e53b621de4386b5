#pragma once

// Reads the service definitions of configuration files, and spells them as the
// agent's HTTP API does.

#include "protocol/base/result.hpp"

#include <boost/json/value.hpp>

#include <iosfwd>
#include <string>
#include <vector>

namespace praetor::http::cli {

/// The bodies for /v1/agent/service/register, in the order of the files and
/// then of their lines. Of a folder the files .json and .hcl are read, by
/// their names; `notes` is told what is passed over.
result<std::vector<boost::json::value>>
read_service_files(const std::vector<std::string>& paths, std::ostream& notes);

/// The services of one file's text; the errors are those of Consul.
result<std::vector<boost::json::value>>
services_in(const boost::json::object& settings,
            std::vector<std::string>* wrong_types = nullptr);

} // namespace praetor::http::cli
