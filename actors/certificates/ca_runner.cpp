#include "actors/certificates/ca_runner.hpp"

#include "http/ca/providers.hpp"

namespace praetor::actors {

ca_runner::ca_runner(std::string local_config_json)
    : providers_(std::make_shared<http::ca::providers>(
          http::client::keep_alive_io(), std::move(local_config_json))) {}

} // namespace praetor::actors
