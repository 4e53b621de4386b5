#pragma once

// Network coordinates in Consul's field names and order.

#include "http/json/write.hpp"
#include "protocol/model/coordinate.hpp"

namespace praetor::http {

void write(json_writer& json, const model::coordinate& where);
void write(json_writer& json, const model::node_coordinate& one);

} // namespace praetor::http
