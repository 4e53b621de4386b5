// Any bytes as the content of the file with the saved answers, as a server's
// status, envelope or notices, as a poll, and as a saved DNS response.

#include "actors/lookups/store/answer_store.hpp"
#include "actors/serving/rpc/status_probe.hpp"
#include "actors/serving/views/other_tokens.hpp"
#include "actors/transport/envelope_codec.hpp"
#include "dns/recursion.hpp"
#include "dns/replay.hpp"
#include "protocol/lookups/notifier.hpp"
#include "protocol/raft/generation.hpp"
#include "storage/state/views/packed_list.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data,
                                      std::size_t size) {
  using namespace praetor;
  using namespace praetor::actors;
  const std::string input(reinterpret_cast<const char*>(data), size);
  for (const int format : {1, 2, 3})
    if (answer_store store({}); store.decode(input, format, {}, {})) {
      std::string encoded;
      store.encode(encoded, {});
      PRAETOR_ASSERT(answer_store({}).decode(encoded, 3, {}, {}));
    }
  (void)storage::unpack_list(input);
  (void)notices::decode_report(input);
  if (auto poll = notices::decode_poll(input))
    notices::notifier(1U << 12U).on_poll(1, *poll, 0, {}, {});
  if (auto report = raft::decode_generation_report(input))
    PRAETOR_ASSERT(*raft::decode_generation_report(encode(*report)) == *report);
  if (auto identity = model::decode_cluster_identity(input))
    PRAETOR_ASSERT(*model::decode_cluster_identity(
                       encode_cluster_identity(*identity)) == *identity);
  auto recipient = input;
  (void)raft::take_generation(recipient);
  auto reply = to_reply({}, storage::state());
  reply.body = input;
  reply.headers = {{"X-Praetor-Grant", input},
                   {"X-Praetor-Facts", input},
                   {"X-Praetor-Gen", input},
                   {"Cluster", input},
                   {"X-Praetor-Terms", input},
                   {"X-Praetor-Terms", std::string(13, '\0') + input},
                   {"X-Praetor-Token-Topic", input},
                   {std::string(other_token_header), input}};
  (void)read_server_status(reply);
  (void)other_tokens_in(reply.headers);
  (void)token_reports_in(reply);
  (void)terms_of({.headers = reply.headers});
  unseal(reply);
  remote_packet sealed{refused_packet().bytes + std::string("\0\0\1", 3) +
                       input};
  unseal(sealed);
  (void)store_request_of({.method = "GET", .target = "/v1/kv/?" + input},
                         "dc1");
  for (const auto* kind : {"d", "h", "h/v1/health/service/web?"})
    (void)store_request_for(kind + input, {});
  (void)dns::has_answers_of(input, input, false);
  prng chance{1};
  for (auto type : {dns::type::a, dns::type::srv})
    (void)dns::replay(dns::make_address_query("db.service.consul", type),
                      dns::transport::udp, {}, input, chance);
  return 0;
}
