#include "http/cli/examples.hpp"

#include "http/cli/commands.hpp"

namespace praetor::http::cli {
namespace {

// A group shows only its first examples, so typical ones come first.
constexpr std::size_t group_examples_max = 3;

// Command lines without the program's name. '\n' continues on the next line.
constexpr std::string_view example_lines[] = {
    "acl bootstrap",
    "acl policy create -name=web -rules=@web-policy.hcl",
    "acl token create -description='web service' -policy-name=web",
    "acl policy list",
    "acl policy read -name=web",
    "acl policy update -name=web -rules=@web-policy.hcl",
    "acl policy delete -name=web",
    "acl token list",
    "acl token create -service-identity=web -expires-ttl=24h",
    "acl token read -self",
    "acl token read -accessor-id=5b1c9e02",
    "acl token update -accessor-id=5b1c9e02 -append-policy-name=db",
    "acl token clone -accessor-id=5b1c9e02 -description='web canary'",
    "acl token delete -accessor-id=5b1c9e02",
    "acl role create -name=web-team -policy-name=web",
    "acl role list",
    "acl role read -name=web-team",
    "acl role update -id=8f2a71c4 -policy-name=db",
    "acl role delete -name=web-team",
    "acl auth-method create -name=ci -type=jwt -config=@jwt.json",
    "acl auth-method list",
    "acl auth-method read -name=ci",
    "acl auth-method update -name=ci -max-token-ttl=1h",
    "acl auth-method delete -name=ci",
    ("acl binding-rule create -method=ci -bind-type=role\n-bind-name=web-team "
     "-selector='value.team == web'"),
    "acl binding-rule list -method=ci",
    "acl binding-rule read -id=3d9e04b7",
    "acl binding-rule update -id=3d9e04b7 -bind-type=role\n-bind-name=db-team",
    "acl binding-rule delete -id=3d9e04b7",
    "acl templated-policy list",
    "acl templated-policy read -name=builtin/dns",
    "acl templated-policy preview -name=builtin/node -var=name:db1",
    "acl set-agent-token agent @agent-token.txt",
    "acl translate-rules @legacy-rules.hcl",
    "agent -dev",
    ("agent -server -bootstrap-expect=3 -node=server1 "
     "-bind=10.0.0.1\n-data-dir=/var/lib/praetor -retry-join=10.0.0.2 "
     "-retry-join=10.0.0.3"),
    "agent -config-dir=/etc/praetor.d",
    "catalog services -tags",
    "catalog nodes -service=web",
    "catalog datacenters",
    "changes -since=1h -kind=service",
    "changes -follow app/",
    "cluster init",
    "cluster join -token-file=join.token",
    "cluster token create -role=client -ttl=1h -uses=10",
    "cluster token list",
    "cluster token revoke @join.token",
    "cluster status",
    "cluster revoke web1",
    "cluster rotate-ca",
    "cluster rotate-gossip-key",
    "cluster init -foreground -data-dir=data -bind=10.0.0.1",
    "cluster adopt -ca=ca.pem -key=ca-key.pem",
    "cluster set-config -certificate-ttl=24h",
    "config write web-defaults.hcl",
    "config read -kind=service-defaults -name=web",
    "config list -kind=service-defaults",
    "config delete -kind=service-defaults -name=web",
    "connect envoy -sidecar-for=web",
    "connect proxy -sidecar-for=web",
    "connect explain web db",
    "connect envoy -gateway=ingress -register -address=10.0.0.5:8443",
    "connect proxy -service=web -upstream=db:5432",
    "connect redirect-traffic -proxy-id=web-sidecar-proxy -proxy-uid=1234",
    "connect expose -ingress-gateway=ingress -service=web -port=8080",
    "connect ca get-config",
    "connect ca set-config -config-file=ca.json",
    "debug -duration=30s -interval=10s -output=agent-debug",
    "doctor",
    "doctor -format=json",
    "event -name=deploy -service=web v1.4.2",
    "exec -service=web uptime",
    "force-leave server3",
    "force-leave -prune server3",
    "help kv put",
    "help config ports.http",
    "info",
    "intention create -allow web db",
    "intention check web db",
    "intention create -deny '*' db",
    "intention get web db",
    "intention list",
    "intention match -destination db",
    "intention delete web db",
    "join 10.0.0.1 10.0.0.2",
    "join -wan 10.1.0.1",
    "keygen",
    "keyring -list",
    "keyring -install=pUqJrVyVRj5jsiYEkM/tFQYfWyJIv4s3XkvDwy7Cu5s=",
    "kv put app/limit 25",
    "kv get app/limit",
    "kv put app/config @config.json",
    "kv put -ttl=30s app/heartbeat alive",
    "kv get -recurse app/",
    "kv delete app/limit",
    "kv delete -recurse app/",
    "kv export app/ > app.json",
    "kv import @app.json",
    "kv history app/limit",
    "kv diff app/limit@57 app/limit",
    "kv restore -at=57 app/limit",
    "kv restore -at=57 -recurse -dry-run app/",
    "lab -servers=3 -clients=1",
    "leave",
    "lock locks/backup ./backup.sh",
    "lock -n=3 -timeout=1m locks/workers ./worker.sh",
    "login -method=ci -bearer-token-file=jwt.txt\n-token-sink-file=token.txt",
    "logout -token-file=token.txt",
    "maint -enable -reason='kernel upgrade'",
    "maint -disable",
    "members",
    "members -status=failed",
    "members -filter='Tags.role == consul'",
    "migrate /var/lib/consul",
    "migrate -first /var/lib/consul /var/lib/praetor",
    "migrate check",
    "migrate start -consul-token-file=consul.token 10.0.0.1:8500",
    "migrate status",
    "migrate host -dry-run",
    "migrate host -back",
    "migrate cutover",
    "migrate rollback",
    "migrate finish",
    "monitor -log-level=debug",
    "operator raft list-peers",
    "operator autopilot state",
    "operator features",
    "operator raft remove-peer -address=10.0.0.3:8300",
    "operator raft transfer-leader",
    "operator usage instances -all-datacenters",
    "operator autopilot get-config",
    "operator autopilot set-config -min-quorum=3",
    "peering generate-token -name=west",
    "peering establish -name=east -peering-token=eyJDQSI6...",
    "peering list",
    "peering read -name=east",
    "peering exported-services -name=west",
    "peering delete -name=west",
    "recover /var/lib/praetor",
    "recover -others-run /var/lib/praetor",
    "reload",
    "rtt server1 server2",
    "services register -name=web -port=8080 -tag=v1",
    "services deregister -id=web",
    "services register web.hcl",
    "services export -name=web -consumer-peers=west",
    "services exported-services",
    "services imported-services",
    "sim --seed 7 --seconds 30",
    "snapshot save backup.snap",
    "snapshot inspect backup.snap",
    "snapshot restore backup.snap",
    "snapshot restore -only=kv/app/ backup.snap",
    "snapshot inspect -kvdetails -kvdepth=1 backup.snap",
    "snapshot decode backup.snap",
    "snapshot agent -interval=1h -retain=24 -local-path=backups",
    "tls ca create",
    "tls cert create -server -dc=dc1 -additional-ipaddress=10.0.0.1",
    "tls cert create -cli",
    "troubleshoot upstreams",
    "troubleshoot proxy -upstream-envoy-id=db",
    "troubleshoot ports -host=10.0.0.1 -ports=8300,8301",
    "validate /etc/praetor.d",
    "validate -explain server.hcl",
    "version",
    "watch -type=key -key=app/limit",
    "watch -type=service -service=web ./update-proxy.sh",
};

bool is_example_of(std::string_view line, std::string_view path) {
  return line.starts_with(path) &&
         (line.size() == path.size() || line[path.size()] == ' ');
}

} // namespace

std::string example_section(std::string_view path, std::string_view program) {
  bool is_group = !members_of(std::string(path)).empty();
  std::string section = "\nExample:\n\n";
  std::size_t count = 0;
  for (auto line : example_lines) {
    if (!is_example_of(line, path) || (is_group && count == group_examples_max))
      continue;
    ++count;
    section.append("  $ ").append(program).append(" ");
    for (char c : line)
      section += c == '\n' ? " \\\n      " : std::string(1, c);
    section += '\n';
  }
  return section;
}

} // namespace praetor::http::cli
