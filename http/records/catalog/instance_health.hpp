#pragma once

// The responses of /v1/internal/ui/ with ?instance-health or ?paged.

#include "http/json/write.hpp"
#include "protocol/model/list_page.hpp"

namespace praetor::http {

void write_instance_health(json_writer& json,
                           const std::vector<model::service_summary>& services);
void write_page(json_writer& json,
                const model::list_page<model::service_summary>& page);
void write_page(json_writer& json,
                const model::list_page<model::node_summary>& page);

} // namespace praetor::http
