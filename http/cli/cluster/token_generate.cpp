#include "http/cli/cluster/token_generate.hpp"

#include "http/cloud/server_address.hpp"
#include "http/file.hpp"
#include "http/pki/generated_tokens.hpp"
#include "protocol/base/day_duration.hpp"

#include <unistd.h>

namespace praetor::http::cli {
namespace {

// Replacing the files of a running cluster would lock its next hosts out.
status write_generated_tokens(const std::string& server,
                              const std::string& client) {
  auto ok = write_secret_file("server.token", server + "\n", if_there::refuse);
  if (!ok)
    return ok;
  ok = write_secret_file("client.token", client + "\n", if_there::refuse);
  if (!ok)
    ::unlink("server.token");
  return ok;
}

} // namespace

void ephemeral_flags::declare(flag_set& flags) {
  flags.boolean(
      "ephemeral", is_ephemeral_,
      "Forget client agents that are gone, with their credentials and without "
      "a warning. One that was only cut off returns by itself.");
  flags.duration(
      "forget-after", absence_,
      "With -ephemeral, how long a host must be gone. Defaults to 10m.");
}

result<span> ephemeral_flags::forget_after() const {
  if (absence_ == span::max())
    return is_ephemeral_ ? model::forget_after_default : span{};
  if (!is_ephemeral_)
    return bad_input("-forget-after needs -ephemeral");
  if (auto ok = model::check_forget_after(absence_); !ok)
    return bad_input("-forget-after " + ok.failure().text);
  return absence_;
}

int join_token_generate(call& c) {
  constexpr const char* context = "Failed to generate the join tokens";
  model::founding_plan plan;
  std::string ttl = "3650d";
  std::vector<std::string> addresses;
  ephemeral_flags ephemeral;
  ephemeral.declare(c.flags);
  c.flags.number("servers", plan.servers,
                 "Number of servers that create the cluster. Defaults to 3.");
  c.flags.text("ttl", ttl,
               "Time from the cluster's creation until the tokens expire. "
               "Defaults to 3650d.");
  c.flags.texts("address", addresses,
                "Servers, as HOST, HOST:RPC_PORT or cloud auto-join settings. "
                "Without it, each host needs -retry-join.");
  if (auto code = c.parse())
    return *code;
  if (addresses.size() > model::join_addresses_max)
    return c.misuse("Specify -address at most 16 times");
  for (const auto& address : addresses)
    if (auto ok = cloud::check_server_address(address); !ok)
      return c.refuse("Invalid -address", ok);
  auto forget_after = ephemeral.forget_after();
  if (!forget_after)
    return c.misuse(forget_after.failure().text);
  plan.forget_after = *forget_after;
  plan.ttl = parse_duration_with_days(ttl).value_or(span{});
  auto token = generate_server_token(plan, addresses);
  if (!token)
    return c.refuse(context, token);
  const auto server = format_join_token(*token);
  const auto client = format_join_token(client_token_of(*token));
  c.report(
      boost::json::object{{"ServerToken", server}, {"ClientToken", client}});
  if (!c.wants_json())
    if (auto ok = write_generated_tokens(server, client); !ok)
      return c.refuse(context, ok);
  return c.say("Wrote server.token and client.token. On each host, run:\n"
               "    praetor cluster join -token-file=FILE");
}

} // namespace praetor::http::cli
