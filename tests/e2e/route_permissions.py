"""The permission that each route of the HTTP API requires, for
permissions_test.py. The reference is Consul's API documentation, and
docs/ for the routes that only praetor has.

A row is a valid request and the permissions that it needs, all of them:
`key:write` is that permission on the names that begin with `guarded`, and
`service=other:read` on those that begin with `other`. `Records` in
permission_fixtures.py defines the $placeholders."""

import dataclasses

import grpc_calls as grpc
from node import dns_question
from permission_fixtures import COORDINATE, JWT_METHOD

# Instead of permissions:
OPEN = "open"  # no token is needed
VALID = "valid"  # any token that exists, including the anonymous one
TOKEN = "token"  # any token that exists, but the request must have one
NEVER = "never"  # none of the tokens that the test shares between rows

# Where a request takes effect:
AGENT = "agent"  # at the agent that receives it; there is no ?dc=
SERVER = "server"  # as AGENT, but client agents reject it
DATACENTER = "datacenter"  # in the datacenter that it names
PRIMARY = "primary"  # in the primary datacenter


@dataclasses.dataclass
class Row:
    request: str  # the method and the path
    needs: str
    body: object = None
    scope: str = DATACENTER
    # A read that shows the effect of the request. Its result must stay the
    # same after a denial, and must change after the request was allowed.
    witness: str = ""
    # Without the permission the response is 200, but lacks `shows`.
    filtered: bool = False
    shows: str = "guarded"
    allowed: tuple = (200,)  # the statuses of a request that is allowed
    denied: int = 403
    destructive: bool = False  # so it is never sent with the permission
    own_token: str = ""  # a placeholder for the only token that is allowed
    # The gRPC method and request fields that need the same permission.
    call: tuple = ()


ROWS = []


def rows(*table, **shared):
    """Adds rows (request, needs[, body]) that have the same other fields."""
    ROWS.extend(Row(*row, **shared) for row in table)


READ_BOTH = "node:read service:read"
TWO_SERVICES = "service:write service=other:write"
TWO_NODES = "node:write node=other:write"

# -- the public gRPC services

rows(("GET /v1/internal/grpc/features", TOKEN), call=(grpc.FEATURES, {}))
rows(("GET /v1/internal/grpc/watch-servers", TOKEN),
     call=(grpc.WATCH_SERVERS, {}))
rows(("GET /v1/internal/grpc/watch-roots", TOKEN), call=(grpc.WATCH_ROOTS, {}))
rows(("GET /v1/internal/grpc/dns", VALID), call=(
    grpc.DNS_QUERY, {1: dns_question("guarded.service.consul"), 2: grpc.UDP}))
rows(("GET /v1/internal/grpc/bootstrap-params?node=$server_node"
      "&proxy-id=guarded-proxy", "service:read"),
     call=(grpc.BOOTSTRAP, {2: "$server_node", 6: "guarded-proxy"}))
rows(("PUT /v1/internal/grpc/sign", "service:write", "$leaf_csr"),
     call=(grpc.SIGN, {1: "$leaf_csr"}))
rows(("PUT /v1/internal/grpc/sign", "mesh:write", "$gateway_csr"),
     call=(grpc.SIGN, {1: "$gateway_csr"}))

# -- the agent

rows(("GET /v1/openapi.json", OPEN),
     ("GET /v1/agent/version", "agent:read"),
     ("GET /v1/agent/self", "agent:read"),
     ("GET /v1/agent/metrics", "agent:read"),
     ("GET /v1/agent/metrics/stream", "agent:read"),
     ("GET /v1/agent/metrics/targets", "agent:read"),
     ("GET /v1/agent/monitor", "agent:read"),
     ("GET /v1/agent/jobs", "agent:read"),
     ("GET /v1/agent/dns", "agent:read"),
     ("GET /v1/agent/doctor", "operator:read"),
     ("GET /v1/agent/host", "operator:read"),
     ("GET /debug/pprof/", "operator:read"),
     ("GET /debug/pprof/heap", "operator:read"),
     ("GET /debug/pprof/cmdline", "operator:read"),
     ("GET /debug/pprof/symbol", "operator:read"),
     ("POST /debug/pprof/symbol", "operator:read", "0x1"),
     ("PUT /v1/agent/reload", "agent:write"),
     ("PUT /v1/agent/join/$address", "agent:write"),
     ("PUT /v1/agent/token/dns", "agent:write", {"Token": "$uuid"}),
     ("GET /v1/agent/service/$service", "service:read"),
     ("GET /v1/agent/connect/proxies", "agent:read"),
     ("GET /v1/agent/connect/ca/roots", OPEN),
     ("GET /v1/agent/connect/ca/leaf/guarded", "service:write"),
     ("POST /v1/agent/connect/authorize", "service:write", {
         "Target": "guarded",
         "ClientCertURI": "spiffe://a.consul/ns/default/dc/dc1/svc/web"}),
     scope=AGENT)
# The web UI is off, and an order's ID is a secret of the agents.
rows(("GET /robots.txt", OPEN), ("PUT /v1/internal/order/$uuid", "node:write"),
     scope=AGENT, allowed=(404,))
rows(("GET /v1/agent/health/service/id/$service", "service:read"),
     ("GET /v1/agent/health/service/name/$service", "service:read"),
     scope=AGENT, allowed=(429,))
rows(("GET /v1/agent/members", "node:read"),
     ("GET /v1/agent/services?filter=ID==%22$service%22", "service:read"),
     ("GET /v1/agent/checks?filter=CheckID==%22$service%22", "service:read"),
     ("GET /v1/event/list", "event:read"),
     scope=AGENT, filtered=True)
rows(("PUT /v1/agent/leave", "agent:write"),
     ("PUT /v1/agent/force-leave/$node", "operator:write"),
     scope=AGENT, witness="/v1/agent/members", destructive=True)
rows(("PUT /v1/agent/service/register", "service:write", {"Name": "$name"}),
     ("PUT /v1/agent/service/register", TWO_SERVICES,
      {"Name": "other", "ID": "$service"}),
     ("PUT /v1/agent/service/register", TWO_SERVICES,
      {"Name": "other-$n", "Kind": "connect-proxy", "Port": 1,
       "Proxy": {"DestinationServiceName": "guarded"}}),
     ("PUT /v1/agent/service/register", TWO_SERVICES,
      {"Name": "other-$n", "Port": 1,
       "Connect": {"SidecarService": {"Name": "$name", "Check": {
           "TTL": "1h"}}}}),
     ("PUT /v1/agent/service/deregister/$service", "service:write"),
     scope=AGENT, witness="/v1/agent/services")
rows(("PUT /v1/agent/check/register", "node:write",
      {"Name": "$name", "TTL": "1h", "Status": "passing"}),
     ("PUT /v1/agent/check/register", "service:write",
      {"Name": "second-$n", "ServiceID": "$service", "TTL": "1h"}),
     ("PUT /v1/agent/check/register", "node:write service:write",
      {"Name": "$service", "TTL": "1h", "Status": "passing"}),
     ("PUT /v1/agent/service/register", TWO_SERVICES,
      {"Name": "other-$n", "Check": {"CheckID": "$service", "TTL": "1h"}}),
     ("PUT /v1/agent/check/deregister/$service", "service:write"),
     ("PUT /v1/agent/check/pass/$service", "service:write"),
     ("PUT /v1/agent/check/warn/$service?note=$n", "service:write"),
     ("PUT /v1/agent/check/fail/$service", "service:write"),
     ("PUT /v1/agent/check/update/$service", "service:write",
      {"Status": "passing"}),
     ("PUT /v1/agent/check/pass/$node_check", "node:write"),
     ("PUT /v1/agent/check/warn/$node_check?note=$n", "node:write"),
     ("PUT /v1/agent/check/fail/$node_check", "node:write"),
     ("PUT /v1/agent/check/update/$node_check", "node:write",
      {"Status": "passing"}),
     ("PUT /v1/agent/check/deregister/$node_check", "node:write"),
     ("PUT /v1/agent/service/maintenance/$service?enable=true",
      "service:write"),
     ("PUT /v1/agent/maintenance?enable=true", "node:write"),
     ("PUT /v1/agent/maintenance?enable=false", "node:write"),
     scope=AGENT, witness="/v1/agent/checks")

# -- the catalog and health

# The list of proxies comes before the rows that register proxies on nodes
# without an agent, because it waits five seconds for those.
rows(("GET /v1/connect/proxies", "operator:read"),
     ("GET /v1/status/leader", OPEN),
     ("GET /v1/status/peers", OPEN),
     ("GET /v1/coordinate/node/guarded-host", "node:read"),
     ("GET /v1/catalog/gateway-services/gateway", "service=gateway:read"),
     ("GET /v1/internal/ui/gateway-services-nodes/gateway",
      "service=gateway:read"),
     ("GET /v1/internal/federation-state/$dc", "operator:read"),
     ("GET /v1/internal/federation-states", "operator:read"))
rows(("GET /v1/catalog/datacenters", OPEN),
     ("GET /v1/coordinate/datacenters", OPEN), scope=AGENT)
rows(("GET /v1/catalog/nodes", "node:read"),
     ("GET /v1/catalog/services", "service:read"),
     ("GET /v1/catalog/service/guarded", READ_BOTH),
     ("GET /v1/catalog/connect/guarded", READ_BOTH),
     ("GET /v1/health/checks/guarded", READ_BOTH),
     ("GET /v1/health/service/guarded", READ_BOTH),
     ("GET /v1/health/service/guarded?cached", READ_BOTH),
     ("GET /v1/health/connect/guarded", READ_BOTH),
     ("GET /v1/health/ingress/guarded", READ_BOTH + " service=gateway:read"),
     ("GET /v1/coordinate/nodes", "node:read"),
     ("GET /v1/internal/ui/services", READ_BOTH),
     ("GET /v1/internal/ui/catalog-overview", "node:read"),
     ("GET /v1/internal/ui/failures", "node:read"),
     ("GET /v1/internal/federation-states/mesh-gateways", READ_BOTH),
     filtered=True)
rows(("GET /v1/catalog/node/$server_node", READ_BOTH),
     ("GET /v1/catalog/node-services/$server_node", READ_BOTH),
     ("GET /v1/health/node/$server_node", READ_BOTH),
     ("GET /v1/health/state/passing", READ_BOTH),
     ("GET /v1/internal/ui/node/$server_node", READ_BOTH),
     ("GET /v1/internal/ui/nodes", READ_BOTH),
     ("GET /v1/changes?since=1h&node=$server_node", READ_BOTH),
     filtered=True, shows="guarded-proxy")
rows(("PUT /v1/coordinate/update", "node:write",
      {"Node": "$host", "Coord": COORDINATE}),
     witness="/v1/coordinate/node/$name")

ON_HOST = {"Datacenter": "$dc", "Node": "$host", "SkipNodeUpdate": True}
NEW_NODE = {"Datacenter": "$dc", "Node": "$name", "Address": "127.0.0.1"}
PROXY = {"Service": "other", "Kind": "connect-proxy", "Port": 1,
         "Proxy": {"DestinationServiceName": "guarded"}}
# Both replace a record of `guarded` with one of `other`.
SAME_NODE_ID = {"Node": "other-$host", "ID": "$uuid", "Address": "127.0.0.1"}
SAME_CHECK_ID = {"Node": "$shared_host", "CheckID": "$name", "Name": "other",
                 "ServiceID": "other", "ServiceName": "other"}
HOST = "/v1/internal/ui/node/$name"


def txn(kind, verb, record, **more):
    return [{kind: {"Verb": verb, kind: record, **more}}]


rows(("PUT /v1/catalog/register", "node:write", NEW_NODE),
     ("PUT /v1/catalog/register", "node:write service:write",
      {**NEW_NODE, "Service": {"Service": "$name"}}),
     ("PUT /v1/catalog/register", "node:write",
      {**ON_HOST, "Check": {"Name": "second"}}),
     ("PUT /v1/catalog/register", "service:write",
      {**ON_HOST, "Check": {"Name": "second", "ServiceID": "$name"}}),
     ("PUT /v1/catalog/register", TWO_SERVICES,
      {**ON_HOST, "Service": {"Service": "other", "ID": "$name"}}),
     ("PUT /v1/catalog/register", TWO_SERVICES, {**ON_HOST, "Service": PROXY}),
     ("PUT /v1/catalog/register", TWO_SERVICES,
      {**ON_HOST, "Check": SAME_CHECK_ID}),
     ("PUT /v1/catalog/register", "node:write service:write",
      {**ON_HOST, "Node": "$checked_host",
       "Check": {"Name": "disk", "ServiceID": "$name"}}),
     ("PUT /v1/catalog/register", TWO_NODES,
      {"Datacenter": "$dc", **SAME_NODE_ID}),
     ("PUT /v1/catalog/deregister", "node:write",
      {"Datacenter": "$dc", "Node": "$host"}),
     ("PUT /v1/catalog/deregister", "service:write",
      {"Datacenter": "$dc", "Node": "$host", "ServiceID": "$name"}),
     ("PUT /v1/catalog/deregister", "service:write",
      {"Datacenter": "$dc", "Node": "$host", "CheckID": "$name"}),
     ("PUT /v1/operator/node/deregister?node=$host", "node:write"),
     ("PUT /v1/operator/node/maintenance?node=$host&enable=true", "node:write"),
     witness=HOST)
rows(("PUT /v1/txn", "node:write", txn("Node", "delete", {"Node": "$host"})),
     ("PUT /v1/txn", TWO_NODES, txn("Node", "set", SAME_NODE_ID)),
     ("PUT /v1/txn", TWO_SERVICES, txn(
         "Service", "set", {"Service": "other", "ID": "$name"}, Node="$host")),
     ("PUT /v1/txn", TWO_SERVICES, txn(
         "Service", "set", {"ID": "other", **PROXY}, Node="$host")),
     ("PUT /v1/txn", TWO_SERVICES, txn("Check", "set", SAME_CHECK_ID)),
     ("PUT /v1/txn", "node:write service:write", txn("Check", "set", {
         "Node": "$checked_host", "Name": "disk", "ServiceID": "$name"})),
     ("PUT /v1/txn", "service:write", txn("Check", "delete", {
         "Node": "$host", "CheckID": "$name", "ServiceID": "$name"})),
     witness=HOST, denied=409)
# A false service, which the narrow token may write. Whether the owner of the
# check may send this is left open.
rows(("PUT /v1/txn", "service:write", txn("Check", "delete", {
         "Node": "$host", "CheckID": "$name", "ServiceID": "unrelated",
         "ServiceName": "unrelated"})),
     witness=HOST, denied=409, destructive=True)
rows(("PUT /v1/txn", "node:read", txn("Node", "get", {"Node": "$host"})),
     ("PUT /v1/txn", "service:read",
      txn("Service", "get", {"ID": "$name"}, Node="$host")),
     ("PUT /v1/txn", "service:read",
      txn("Check", "get", {"Node": "$host", "CheckID": "$name"})),
     ("PUT /v1/txn", "key:read", [{"KV": {"Verb": "get", "Key": "$key"}}]),
     ("PUT /v1/txn", "key:read", [{"KV": {"Verb": "get-tree", "Key": "$key"}}]),
     filtered=True)

# -- keys, sessions, prepared queries and events

rows(("GET /v1/kv/$key", "key:read"),
     ("GET /v1/kv/$key?raw&stale", "key:read"),
     ("GET /v1/kv/$key?history", "key:read"),
     ("GET /v1/kv/$key?at=$old_index", "key:read"),
     ("PUT /v1/session/renew/$session", "session:write"),
     ("GET /v1/query/$query", "query:read"),
     ("GET /v1/query/$query/explain", "query:read"),
     # The query has a token of its own.
     ("GET /v1/query/$query/execute", OPEN))
rows(("GET /v1/kv/$key?recurse", "key:read"),
     ("GET /v1/kv/$key?keys", "key:read"),
     ("GET /v1/kv/$key?recurse&at=$old_index", "key:read"),
     ("GET /v1/changes?since=1h&prefix=$key", "key:read"),
     ("GET /v1/changes?snapshot&prefix=$key", "key:read"),
     ("GET /v1/session/info/$session", "session:read"),
     ("GET /v1/session/list", "session:read"),
     ("GET /v1/session/node/$node", "session:read"),
     ("GET /v1/query", "query:read"),
     filtered=True)
rows(("GET /v1/query/$open_query/execute", READ_BOTH),
     filtered=True, shows="Address")
rows(("PUT /v1/kv/$key", "key:write", "new"),
     ("PUT /v1/kv/$key?acquire=$session", "key:write", "new"),
     ("DELETE /v1/kv/$key", "key:write"),
     ("DELETE /v1/kv/$key?recurse", "key:write"),
     ("PUT /v1/kv-restore/$key?at=$old_index", "key:write"),
     ("PUT /v1/kv-restore/$key?recurse&at=$old_index", "key:write"),
     witness="/v1/kv/$name")
rows(("DELETE /v1/kv-history/$key", "key:write"))
rows(("PUT /v1/txn", "key:write", [{"KV": {"Verb": "set", "Key": "$key"}}]),
     ("PUT /v1/txn", "key:write",
      [{"KV": {"Verb": "delete-tree", "Key": "$key"}}]),
     witness="/v1/kv/$name", denied=409)
rows(("PUT /v1/session/create", "session:write", {"Node": "$node"}),
     ("PUT /v1/session/destroy/$session", "session:write"),
     witness="/v1/session/list")
rows(("POST /v1/query", "query:write",
      {"Name": "$name", "Service": {"Service": "web"}}),
     ("PUT /v1/query/$query", "query:write query=other:write",
      {"Name": "other-$n", "Service": {"Service": "web"}}),
     ("DELETE /v1/query/$query", "query:write"),
     witness="/v1/query")
rows(("PUT /v1/event/fire/$name", "event:write", "payload"),
     witness="/v1/event/list?name=$name")

# -- the service mesh

rows(("GET /v1/config/proxy-defaults/global", TOKEN),
     ("GET /v1/config/service-defaults/guarded", "service:read"),
     ("GET /v1/config/exported-services/default", "mesh:read"),
     ("GET /v1/exported-services", "mesh:read"),
     ("GET /v1/discovery-chain/guarded", "service:read"),
     ("GET /v1/discovery-chain/guarded?cached", "service:read"),
     ("POST /v1/discovery-chain/guarded", "service:read",
      {"OverrideProtocol": "http"}),
     ("GET /v1/connect/ca/roots", OPEN),
     ("GET /v1/connect/ca/configuration", "operator:write"),
     ("GET /v1/connect/topology", "operator:read"),
     ("GET /v1/health/floor/guarded", "service:read"),
     ("GET /v1/internal/intention-upstreams/guarded", "service:read"),
     # As for all imports, write access to any service is enough.
     ("GET /v1/internal/imported-upstreams", "service=unrelated:write"),
     ("GET /v1/internal/mesh-peers/guarded", "service:write"),
     ("PUT /v1/internal/service-virtual-ip", "mesh:write",
      {"Service": "guarded", "ManualVIPs": ["127.0.0.9"]}),
     ("GET /v1/connect/intentions/$replicated_intention", "intention:read"),
     ("GET /v1/connect/intentions/exact?source=web&destination=guarded-db",
      "intention:read"),
     ("GET /v1/connect/intentions/match?by=destination&name=guarded",
      "intention:read"),
     ("GET /v1/connect/intentions/check?source=web&destination=guarded",
      "service:read"),
     ("GET /v1/imported-services", "mesh:read"),
     ("GET /v1/peerings", "peering:read"))
rows(("GET /v1/config/service-defaults", "service:read"),
     ("GET /v1/config/service-intentions", "intention:read"),
     ("GET /v1/connect/intentions", "intention:read"),
     filtered=True)
rows(("GET /v1/config/service-intentions/guarded", "intention:read"),
     filtered=True, shows="guarded-proxy")
rows(("PUT /v1/internal/connect/sign-intermediate?dc=dc1", "operator:write",
      "$csr"),
     scope=PRIMARY)
rows(("PUT /v1/config", "service:write",
      {"Kind": "service-defaults", "Name": "$name"}),
     ("PUT /v1/config", "service:write service=other:read",
      {"Kind": "service-resolver", "Name": "$name",
       "Redirect": {"Service": "other"}}),
     ("PUT /v1/config", "mesh:write",
      {"Kind": "terminating-gateway", "Name": "$name"}),
     ("PUT /v1/config", "mesh:write",
      {"Kind": "proxy-defaults", "Name": "global", "Config": {"n": "$n"}}),
     ("DELETE /v1/config/service-defaults/$entry", "service:write"),
     ("DELETE /v1/config/terminating-gateway/$mesh_entry", "mesh:write"),
     scope=PRIMARY, witness="/v1/config/")
rows(("POST /v1/connect/intentions", "intention:write",
      {"SourceName": "web", "DestinationName": "$name", "Action": "allow"}),
     ("PUT /v1/connect/intentions/$intention", "intention:write",
      {"SourceName": "web", "DestinationName": "$name", "Action": "allow"}),
     ("DELETE /v1/connect/intentions/$intention", "intention:write"),
     ("PUT /v1/connect/intentions/exact?source=web&destination=$name",
      "intention:write", {"Action": "allow"}),
     ("PUT /v1/connect/intentions/exact?source=$name&destination=*",
      "intention=:write", {"Action": "allow"}),
     ("DELETE /v1/connect/intentions/exact?source=web&destination=$destination",
      "intention:write"),
     ("PUT /v1/config", "intention:write",
      {"Kind": "service-intentions", "Name": "$name",
       "Sources": [{"Name": "web", "Action": "allow"}]}),
     ("DELETE /v1/config/service-intentions/$destination", "intention:write"),
     scope=PRIMARY, witness="/v1/connect/intentions")
rows(("PUT /v1/connect/ca/configuration?dc=dc1", "operator:write",
      {"Provider": "consul", "Config": {"LeafCertTTL": "72h${n}s"}}),
     scope=PRIMARY, witness="/v1/connect/ca/configuration")
rows(("GET /v1/peering/other", "peering:read"), allowed=(404,))
rows(("DELETE /v1/peering/other", "peering:write"))
rows(("POST /v1/peering/token", "peering:write", {"PeerName": "peer-$n"}),
     witness="/v1/peerings")
rows(("POST /v1/peering/establish", "peering:write",
      {"PeerName": "other", "PeeringToken": "invalid"}), allowed=(400,))

# -- operators

rows(("GET /v1/operator/autopilot/configuration", "operator:read"),
     ("GET /v1/operator/autopilot/state", "operator:read"),
     ("GET /v1/operator/raft/configuration", "operator:read"),
     ("GET /v1/operator/agents", "operator:read"),
     ("GET /v1/operator/servers", "operator:read"),
     ("GET /v1/operator/usage", "operator:read"),
     ("GET /v1/operator/watchers?key=guarded", "operator:read"),
     ("GET /v1/snapshot/backups", "operator:read"),
     ("GET /v1/snapshot/list", "operator:read"),
     ("GET /v1/snapshot", "acl:write"))
rows(("GET /v1/snapshot/backup/consul-1.snap?part=0", "acl:write"),
     allowed=(404,))
LIMIT = "/v1/operator/rate-limit"
RATE = {"Rate": 1000, "TTL": "1s"}
rows(("GET /v1/operator/clients", "operator:read"),
     ("GET /v1/operator/clients/storage", "operator:read"),
     ("GET /v1/internal/client-usage", "operator:read"),
     (f"PUT {LIMIT}/host/127.0.0.9", "operator:write", RATE),
     (f"DELETE {LIMIT}/host/127.0.0.9", "operator:write"),
     (f"DELETE {LIMIT}/token/$uuid", "operator:write"))
rows((f"PUT {LIMIT}/token/$uuid", "operator:write", RATE), allowed=(200, 404))
rows(("PUT /v1/internal/client-usage", "node:write", "[]"), scope=AGENT)
rows(("GET /v1/operator/external-checks", "operator:read"),
     ("PUT /v1/internal/external-checks?node=guarded", "node:write", "\0\0\0"))
rows(("GET /v1/operator/migration", "operator:read"))
MIGRATE = "operator:write acl:write"
rows(("PUT /v1/operator/migration/start", MIGRATE,
      {"Addresses": ["127.0.0.1:1"]}), destructive=True)
rows(("PUT /v1/operator/migration/cutover", MIGRATE),
     ("PUT /v1/operator/migration/rollback", MIGRATE),
     ("PUT /v1/operator/migration/finish", MIGRATE),
     ("PUT /v1/internal/migration/sync-catalog", MIGRATE),
     ("PUT /v1/internal/migration/sync-replica", MIGRATE), allowed=(409,))
CLUSTER = "/v1/operator/cluster"
ENROLL = "operator:write acl:write"
rows((f"GET {CLUSTER}", "operator:read"))
rows((f"POST {CLUSTER}/adopt", ENROLL, {"CACert": "invalid"}), allowed=(400,))
rows((f"GET {CLUSTER}/tokens", "operator:read"),
     (f"GET {CLUSTER}/rotation", "operator:read"),
     (f"PUT {CLUSTER}", ENROLL, {"CertificateTTL": "1h"}),
     (f"POST {CLUSTER}/tokens", ENROLL, {"Role": "client"}),
     (f"POST {CLUSTER}/rotation", ENROLL, {"CA": True}),
     (f"DELETE {CLUSTER}/token/other", ENROLL),
     (f"DELETE {CLUSTER}/host/other", ENROLL), allowed=(409,))
rows(("GET /v1/operator/autopilot/health", "operator:read"),
     allowed=(200, 429))
rows(("PUT /v1/operator/autopilot/configuration", "operator:write",
      '{"MaxTrailingLogs": 1$n, "LastContactThreshold": "1s"}'),
     witness="/v1/operator/autopilot/configuration")
rows(("DELETE /v1/operator/raft/peer?address=$raft_address",
      "operator:write"),
     ("POST /v1/operator/raft/transfer-leader", "operator:write"),
     witness="/v1/status/peers", destructive=True)
rows(("PUT /v1/snapshot", "acl:write", "$snapshot"),
     witness="/v1/kv/$name", destructive=True)
rows(("PUT /v1/snapshot/part?only=kv/$name", "acl:write", "$snapshot"),
     witness="/v1/kv/$name")
rows(("PUT /v1/snapshot/plan?only=kv/$name", "acl:write", "$snapshot"))
INSTANCE = "node=$node&service-id=$service"
rows((f"PUT /v1/operator/node/maintenance?{INSTANCE}&enable=true",
      "service:write"),
     (f"PUT /v1/operator/node/weights?{INSTANCE}&if-passing=9&if-warning=1",
      "service:write"),
     (f"PUT /v1/operator/node/deregister?{INSTANCE}", "service:write"),
     witness="/v1/health/service/$name")
rows(("PUT /v1/operator/node/deregister?node=$node", "node:write agent:write"),
     witness="/v1/agent/members", destructive=True)
rows(("GET /v1/operator/keyring", "keyring:read"), scope=SERVER)
rows(("POST /v1/operator/keyring", "keyring:write", {"Key": "$new_gossip_key"}),
     ("PUT /v1/operator/keyring", "keyring:write", {"Key": "$gossip_key"}),
     ("DELETE /v1/operator/keyring", "keyring:write", {"Key": "$gossip_key"}),
     scope=SERVER, witness="/v1/operator/keyring")

# -- ACLs

rows(("GET /v1/acl/replication", OPEN))
rows(("POST /v1/internal/acl/authorize", VALID,
      [{"Resource": "key", "Segment": "guarded", "Access": "read"}]),
     ("GET /v1/internal/acl/rules", VALID),
     scope=AGENT)
rows(("GET /v1/acl/token/self", TOKEN),
     # The secret in the path is the permission.
     ("GET /v1/acl/info/$legacy_token", OPEN),
     ("PUT /v1/acl/bootstrap", NEVER),
     ("GET /v1/acl/tokens", "acl:read"),
     ("GET /v1/acl/token/$token", "acl:read"),
     ("GET /v1/acl/token/$token?expanded=true", "acl:read"),
     ("GET /v1/acl/policies", "acl:read"),
     ("GET /v1/acl/policy/$policy", "acl:read"),
     ("GET /v1/acl/policy/name/$policy_name", "acl:read"),
     ("GET /v1/acl/roles", "acl:read"),
     ("GET /v1/acl/role/$role", "acl:read"),
     ("GET /v1/acl/role/name/$role_name", "acl:read"),
     ("GET /v1/acl/auth-methods", "acl:read"),
     ("GET /v1/acl/auth-method/guarded", "acl:read"),
     ("GET /v1/acl/binding-rules", "acl:read"),
     ("GET /v1/acl/binding-rule/$rule", "acl:read"),
     ("GET /v1/acl/explain?accessor=$token&resource=acl&access=read",
      "acl:read"),
     ("GET /v1/acl/templated-policies", "acl:read"),
     ("GET /v1/acl/templated-policy/name/builtin/service", "acl:read"),
     ("POST /v1/acl/templated-policy/preview/builtin/service", "acl:read",
      {"Name": "web"}),
     ("POST /v1/acl/rules/translate", "acl:read",
      'key "" { policy = "read" }'),
     ("GET /v1/acl/rules/translate/$legacy_accessor", "acl:read"),
     ("GET /v1/acl/list", "acl:write"),
     scope=PRIMARY)
rows(("POST /v1/acl/login", OPEN,
      {"AuthMethod": "guarded", "BearerToken": "$jwt"}),
     call=(grpc.LOGIN, {1: "guarded", 2: "$jwt", 6: "$dc"}))
rows(("POST /v1/acl/logout", NEVER), own_token="$login",
     call=(grpc.LOGOUT, {1: "$secret", 2: "$dc"}))
rows(("GET /v1/internal/ui/oidc-auth-methods", OPEN))
# The auth method has another type; oidc_test.py completes these logins.
rows(("POST /v1/acl/oidc/auth-url", OPEN,
      {"AuthMethod": "guarded", "RedirectURI": "x"}),
     ("POST /v1/acl/oidc/callback", OPEN,
      {"AuthMethod": "guarded", "State": "x", "Code": "x"}),
     allowed=(400,))
IDENTITY = {"Description": "$name",
            "ServiceIdentities": [{"ServiceName": "guarded"}]}
rows(("PUT /v1/acl/token", "acl:write", IDENTITY),
     ("PUT /v1/acl/token/$token", "acl:write", IDENTITY),
     ("PUT /v1/acl/token/$token/clone", "acl:write", {}),
     ("DELETE /v1/acl/token/$token", "acl:write"),
     scope=PRIMARY, witness="/v1/acl/tokens?servicename=guarded")
rows(("PUT /v1/acl/create", "acl:write", {"Type": "client"}),
     ("PUT /v1/acl/update", "acl:write",
      {"ID": "$legacy_token", "Type": "client"}),
     ("PUT /v1/acl/clone/$legacy_token", "acl:write"),
     ("PUT /v1/acl/destroy/$legacy_token", "acl:write"),
     scope=PRIMARY, witness="/v1/acl/list")
rows(("PUT /v1/acl/policy", "acl:write", {"Name": "$name"}),
     ("PUT /v1/acl/policy/$policy", "acl:write", {"Name": "other-$n"}),
     ("DELETE /v1/acl/policy/$policy", "acl:write"),
     scope=PRIMARY, witness="/v1/acl/policies")
rows(("PUT /v1/record-restore/policy/$policy?at=$primary_index&dc=dc1",
      "acl:write"),
     ("PUT /v1/record-restore/config/service-defaults/$entry"
      "?at=$primary_index&dc=dc1", "service:write"), scope=PRIMARY)
rows(("PUT /v1/acl/templated-policy", "acl:write", {"TemplateName": "$name"}),
     ("PUT /v1/acl/templated-policy/name/$policy_template", "acl:write",
      {"Description": "new"}),
     ("DELETE /v1/acl/templated-policy/name/$policy_template", "acl:write"),
     scope=PRIMARY, witness="/v1/acl/templated-policies")
rows(("PUT /v1/acl/role", "acl:write", {"Name": "$name"}),
     ("PUT /v1/acl/role/$role", "acl:write", {"Name": "other-$n"}),
     ("DELETE /v1/acl/role/$role", "acl:write"),
     scope=PRIMARY, witness="/v1/acl/roles")
rows(("PUT /v1/acl/auth-method", "acl:write", {"Name": "$name", **JWT_METHOD}),
     ("PUT /v1/acl/auth-method/$method", "acl:write",
      {"Description": "new", **JWT_METHOD}),
     ("DELETE /v1/acl/auth-method/$method", "acl:write"),
     witness="/v1/acl/auth-methods")
RULE = {"AuthMethod": "$method", "BindType": "role", "BindName": "other"}
rows(("PUT /v1/acl/binding-rule", "acl:write", RULE),
     ("PUT /v1/acl/binding-rule/$rule", "acl:write", RULE),
     ("DELETE /v1/acl/binding-rule/$rule", "acl:write"),
     witness="/v1/acl/binding-rules")
