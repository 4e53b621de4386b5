// tls: creates certificates for agents and clients, without asking an agent.

#include "http/cli/commands.hpp"
#include "http/pki/issue.hpp"
#include "protocol/base/ascii.hpp"
#include "protocol/base/strings.hpp"
#include "protocol/base/wall_time.hpp"

#include <ctime>
#include <ostream>
#include <unistd.h>

namespace praetor::http::cli {
namespace {

/// The highest number that a certificate's file name may have.
constexpr int certificates_max = 10000;

constexpr std::int64_t authority_days = 1825; // five years, as Consul
constexpr std::int64_t certificate_days = 365;

/// X.509's dates end with the year 9999.
constexpr std::int64_t days_max = 2'000'000;

bool is_there(const std::string& file) {
  return ::access(file.c_str(), F_OK) == 0;
}

int save(call& c, const issued_pair& made, const std::string& file,
         const std::string& key_file) {
  if (auto ok = write_new_file(file, made.certificate); !ok)
    return c.refuse(ok.failure().text);
  c.say("==> Saved " + file);
  if (auto ok = write_secret_file(key_file, made.key, if_there::refuse); !ok)
    return c.refuse(ok.failure().text);
  return c.say("==> Saved " + key_file);
}

struct certificate_options {
  bool server = false;
  bool client = false;
  bool cli = false;
  std::string node;
  std::string datacenter = "dc1";
  std::string domain = "consul";
  std::string authority = "#DOMAIN#-agent-ca.pem";
  std::string authority_key = "#DOMAIN#-agent-ca-key.pem";
  std::int64_t days = certificate_days;
  std::vector<std::string> names;
  std::vector<std::string> addresses;

  void declare(flag_set& to) {
    to.boolean("server", server, "Create a server certificate.");
    to.boolean("client", client, "Create a certificate for a client agent.");
    to.boolean("cli", cli, "Create a certificate for the CLI.");
    to.text("node", node,
            "Node name of the server. Adds NODE.server.DC.DOMAIN as a DNS "
            "name. Requires -server.");
    to.text("dc", datacenter,
            "Datacenter in the certificate's name. Defaults to dc1.");
    to.text("domain", domain,
            "Domain in the certificate's name. Defaults to consul.");
    to.text("ca", authority,
            "CA certificate file. Defaults to DOMAIN-agent-ca.pem.");
    to.text("key", authority_key,
            "CA private key file. Defaults to DOMAIN-agent-ca-key.pem.");
    to.number("days", days, "Validity period in days. Defaults to 365.");
    to.texts("additional-dnsname", names,
             "Additional DNS name for the certificate. localhost is always "
             "included.");
    to.texts("additional-ipaddress", addresses,
             "Additional IP address for the certificate. 127.0.0.1 is included "
             "except with -cli.");
  }

  const char* kind() const {
    return server ? "server" : client ? "client" : "cli";
  }

  certificate_request to_issue() const {
    certificate_request made;
    auto rest = "." + datacenter + "." + domain;
    made.name = kind() + rest;
    made.days = static_cast<int>(days);
    made.is_client = !server;
    made.dns_names = names;
    if (!node.empty())
      made.dns_names.push_back(node + ".server" + rest);
    made.dns_names.push_back(made.name);
    made.dns_names.push_back("localhost");
    made.addresses = addresses;
    if (!cli)
      made.addresses.push_back("127.0.0.1");
    return made;
  }
};

std::string with_domain(std::string text, const std::string& domain) {
  constexpr std::string_view mark = "#DOMAIN#";
  auto at = text.find(mark);
  return at == text.npos ? text : text.replace(at, mark.size(), domain);
}

int refuse_days(call& c, std::int64_t days) {
  return c.refuse("-days is " + std::to_string(days) +
                  ", but must be between 1 and " + std::to_string(days_max));
}

result<key_pair> read_authority(const std::string& file,
                                const std::string& key_file) {
  auto certificate = client::read_pem(file);
  if (!certificate)
    return fail(errc::io, "Error reading CA: " + certificate.failure().text);
  auto key = client::read_pem(key_file);
  if (!key)
    return fail(errc::io, "Error reading CA key: " + key.failure().text);
  auto pair = parse_key_pair(*certificate, *key);
  if (!pair)
    return fail(errc::bad_input, pair.failure().text + " (-ca " + file +
                                     ", -key " + key_file + ")");
  return pair;
}

} // namespace

int tls_ca_create(call& c) {
  std::int64_t days = authority_days;
  std::string domain = "consul";
  bool is_limited = false;
  std::vector<std::string> names;
  c.flags.number("days", days, "Validity period in days. Defaults to 1825.");
  c.flags.text("domain", domain, "Domain of the cluster. Defaults to consul.");
  c.flags.boolean("name-constraint", is_limited,
                  "Add a name constraint, so that the CA can sign only for the "
                  "domain and localhost.");
  c.flags.texts("additional-name-constraint", names,
                "Additional DNS name that the CA can sign for. Requires "
                "-name-constraint.");
  c.flags.needs("additional-name-constraint", {"name-constraint"});
  std::string common_name;
  std::string cluster_id;
  c.flags.text("common-name", common_name,
               "Common name of the CA. Defaults to Praetor Agent CA and the "
               "serial number.");
  c.flags.text(
      "cluster-id", cluster_id,
      "Cluster ID. Adds the URI spiffe://ID.DOMAIN to the certificate.");
  if (auto code = c.parse())
    return *code;
  if (days < 1 || days > days_max)
    return refuse_days(c, days);
  constexpr std::size_t common_name_max = 64; // RFC 5280
  if (common_name.size() > common_name_max)
    return c.refuse("-common-name must not be longer than " +
                    std::to_string(common_name_max) + " bytes");
  if (!consists_of(cluster_id, "-._"))
    return c.refuse("-cluster-id must contain only letters, digits, dashes, "
                    "dots and underscores");
  auto file = domain + "-agent-ca.pem";
  auto key_file = domain + "-agent-ca-key.pem";
  for (auto& one : {file, key_file})
    if (is_there(one))
      return c.refuse(one + " already exists.");
  authority_request asked{"Praetor Agent CA", static_cast<int>(days), {}};
  asked.common_name = common_name;
  if (!cluster_id.empty())
    asked.uri = "spiffe://" + cluster_id + "." + domain;
  if (is_limited) {
    asked.names = std::move(names);
    asked.names.push_back(domain);
    asked.names.push_back("localhost");
  }
  auto made = issue_authority(asked);
  if (!made)
    return c.refuse(made.failure().text);
  return save(c, *made, file, key_file);
}

int tls_cert_create(call& c) {
  certificate_options w;
  w.declare(c.flags);
  if (auto code = c.parse())
    return *code;
  if (w.server + w.client + w.cli != 1)
    return c.refuse("Please provide either -server, -client, or -cli");
  if (!w.node.empty() && !w.server)
    return c.refuse("-node requires -server");
  if (w.days < 1 || w.days > days_max)
    return refuse_days(c, w.days);
  auto ca = with_domain(w.authority, w.domain);
  auto ca_key = with_domain(w.authority_key, w.domain);
  auto prefix = w.datacenter + "-" + w.kind() + "-" + w.domain + "-";
  int number = 0;
  auto file = [&] { return prefix + std::to_string(number) + ".pem"; };
  auto key_file = [&] { return prefix + std::to_string(number) + "-key.pem"; };
  while (is_there(file()) || is_there(key_file()))
    if (++number >= certificates_max)
      return c.refuse("Could not find a filename that doesn't already exist");
  auto authority = read_authority(ca, ca_key);
  if (!authority)
    return c.refuse(authority.failure().text);
  if (w.server)
    c.say("==> WARNING: Server Certificates grants authority to become a\n"
          "    server and access all state in the cluster including root "
          "keys\n"
          "    and all ACL tokens. Do not distribute them to production "
          "hosts\n"
          "    that are not server nodes. Store them as securely as CA keys.");
  c.say("==> Using " + ca + " and " + ca_key);
  auto made = issue_certificate(w.to_issue(), *authority);
  if (!made)
    return c.refuse(
        made.failure().text +
        "\nThe DNS names are: " + join_with(w.to_issue().dns_names, "; ") +
        "\nThe IP addresses are: " + join_with(w.to_issue().addresses, "; "));
  if (auto expiry = validity_of(*authority->chain.front()).before;
      expiry < std::time(nullptr) + (w.days - 1) * 86'400)
    c.warn("the certificate is valid only until " + format_time(expiry) +
           ", when its CA expires");
  return save(c, *made, file(), key_file());
}

} // namespace praetor::http::cli
