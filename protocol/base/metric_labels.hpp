#pragma once

#include <string>
#include <utility>
#include <vector>

namespace praetor {

/// The names and values of a metric's labels, in the order of their output.
using metric_labels = std::vector<std::pair<std::string, std::string>>;

} // namespace praetor
