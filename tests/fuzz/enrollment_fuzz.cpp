// Any bytes as a join token, a host's request, its identity, a snapshot record
// and a log entry of enrollment.

#include "protocol/model/enrollment/founding.hpp"
#include "protocol/model/enrollment/identity.hpp"
#include "protocol/model/enrollment/join_token.hpp"
#include "storage/state/enrollment/snapshot.hpp"
#include "storage/state/enrollment/table.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data,
                                      std::size_t size) {
  using namespace praetor;
  const std::string input(data, data + size);
  if (auto token = model::parse_join_token(input))
    PRAETOR_ASSERT(input.find(format_join_token(*token)) != std::string::npos);
  if (auto request = model::decode_host_request(input))
    PRAETOR_ASSERT(*model::decode_host_request(encode_host_request(*request)) ==
                   *request);
  if (auto identity = model::decode_host_identity(input))
    PRAETOR_ASSERT(*model::decode_host_identity(
                       encode_host_identity(*identity)) == *identity);
  if (auto ballot = model::decode_ballot(input))
    PRAETOR_ASSERT(encode_ballot(*ballot) == input);

  storage::state state;
  auto apply = [&](const model::enrollment_command& command) {
    model::change_set changes;
    storage::apply(state, state.applied + 1, command, changes);
  };
  model::trust_create first;
  first.trust.authorities.emplace_back();
  apply(to_command(first));
  model::join_token_create token;
  token.token.expires_at = INT64_MAX;
  apply(to_command(token));
  apply({input});

  storage::state restored;
  storage::each_enrollment_record_from(state, "", [&](auto&, auto& record) {
    auto ok = storage::restore_enrollment_record(restored, record);
    PRAETOR_ASSERT(ok);
    return true;
  });
  (void)storage::restore_enrollment_record(restored, input);
  restored.restored = 1;
  storage::carry_over_enrollment(state, restored);
  return 0;
}
