#pragma once

// The response of /v1/internal/ui/failures. It has finished sentences, so that
// the web UI and `doctor` say the same.

#include "http/json/write.hpp"
#include "protocol/doctor/failure_groups.hpp"
#include "protocol/model/change.hpp"

#include <functional>

namespace praetor::http {

using onset_finder =
    std::function<model::failure_onset(const model::health_subject&)>;

void write_failure_report(json_writer& json,
                          const std::vector<health::failure_group>& groups,
                          const onset_finder& find_onset,
                          const std::vector<model::service_summary>& services,
                          bool is_filtered);

} // namespace praetor::http
