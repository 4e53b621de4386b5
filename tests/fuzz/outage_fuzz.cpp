// Any bytes as the content of the file with the saved answers, as a server's
// status, grant or other token, and as a saved DNS response.

#include "actors/serving/outage/saved_answers.hpp"
#include "actors/serving/outage/status_probe.hpp"
#include "actors/serving/rpc/read_terms.hpp"
#include "actors/serving/views/other_tokens.hpp"
#include "dns/recursion.hpp"
#include "dns/replay.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data,
                                      std::size_t size) {
  using namespace praetor;
  using namespace praetor::actors;
  const std::string input(reinterpret_cast<const char*>(data), size);
  if (saved_answers answers({}); answers.decode(input, {})) {
    std::string encoded;
    answers.encode(encoded, {});
    PRAETOR_ASSERT(saved_answers({}).decode(encoded, {}));
  }
  auto reply = to_reply({});
  reply.body = input;
  reply.headers = {{std::string(grant_header), input},
                   {std::string(other_token_header), input}};
  (void)read_server_status(reply);
  (void)other_tokens_in(reply.headers);
  (void)token_reports_in(reply);
  (void)take_grant(reply);
  remote_packet granted{std::string("\0\0\1", 3) + input};
  (void)take_grant(granted);
  (void)saved_request_of({.method = "GET", .target = "/v1/kv/?" + input},
                         "dc1");
  prng chance{1};
  for (auto type : {dns::type::a, dns::type::srv})
    (void)dns::replay(dns::make_address_query("db.service.consul", type),
                      dns::transport::udp, {}, input, chance);
  return 0;
}
