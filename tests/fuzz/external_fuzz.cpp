// The first line is an auto-join entry or a Vault CA configuration. The rest is
// the content of every file and of every response. Nothing is sent.

#include "http/ca/providers.hpp"
#include "http/cli/migrate/assessment.hpp"
#include "http/cloud/backup_list.hpp"
#include "http/cloud/discover.hpp"
#include "http/cloud/s3_bucket.hpp"
#include "http/records/migration/join_obstacles.hpp"
#include "http/records/migration/operator_records.hpp"
#include "protocol/base/backup_retention.hpp"
#include "protocol/model/backup_policy.hpp"

#include <cstddef>
#include <cstdint>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data,
                                      std::size_t size) {
  namespace http = praetor::http;
  std::string_view rest(reinterpret_cast<const char*>(data), size);
  std::string setting(http::client::take_until(rest, '\n'));
  http::client::external_io io{
      [rest](auto&) {
        return http::client::response{200, std::string(rest), {}};
      },
      [rest](auto&) { return std::string(rest); },
      [](auto&) { return std::string(); }, [] { return 1; }};
  (void)http::cloud::without_credentials({setting});
  (void)http::cloud::discover(setting, io);
  http::ca::config_update update;
  update.command.provider = "vault";
  update.command.config_json = setting;
  (void)http::ca::providers(io, setting).plan_update(update);
  (void)http::cli::assess_consul([&](auto&) { return io.send({}); });
  (void)http::read_consul_connection(setting);
  (void)http::check_consul_server(rest, "dc1", "deny");
  (void)http::check_management_token(rest);
  for (auto check : {http::check_join_security, http::check_join_keys,
                     http::check_join_networks})
    (void)check({.gossip_keys = {setting}}, rest);
  (void)praetor::model::decode_backup_policy(rest);
  namespace cloud = http::cloud;
  (void)cloud::parse_s3_url("s3://" + setting);
  io.variable = [](auto& name) {
    return name == "AWS_ACCESS_KEY_ID" ? "id" : "";
  };
  cloud::s3_bucket bucket(*cloud::parse_s3_url("s3://abc"), io, [](auto) {});
  if (auto files = bucket.list())
    (void)cloud::encode_backup_listing({{setting, *files}});
  if (auto listing = cloud::decode_backup_listing(rest)) {
    const praetor::backup_inventory inventory(listing->current.files);
    (void)inventory.describe_others(inventory.writer_of({{"a", "b"}}), setting);
  }
  (void)cloud::render_backup_list({{"", cloud::decode_backup_listing(rest)}},
                                  {});
  return 0;
}
