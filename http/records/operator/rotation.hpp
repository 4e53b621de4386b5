#pragma once

// The JSON of key rotations and host revocations.

#include "http/rendered.hpp"
#include "protocol/model/enrollment/rotation.hpp"

namespace praetor::http {

struct rotation_options {
  model::rotated_keys keys;
  bool force = false;
  bool revoke_absent = false;
};
result<rotation_options> decode_rotation_options(std::string_view body);

struct revocation_options {
  bool keep_join_token = false;
};
result<revocation_options> decode_revocation_options(std::string_view body);

rendered_ptr render_rotation(const model::rotation_progress& progress,
                             const model::rotation_survey& survey, bool pretty);
/// `join_token_id` is empty unless this request has revoked a join token.
rendered_ptr render_revocation(const model::host_record& host,
                               const std::string& join_token_id, bool pretty);
rendered_ptr render_cluster_failure(const error& cause);

} // namespace praetor::http
