#!/usr/bin/env python3
"""A mistyped command changes nothing.

The commands and their flags come from the program's help. Each command that
changes something has a correct form here, from which the mistakes are derived.
"""

import json
import os
import re
import shlex

from acl_setup import ACL, create
from cli_support import all_help
from jwt_issuer import AS_ROOT, ROOT, Issuer
from node import Node, check, equal, main, run, test, until

READ_ONLY = re.compile(
    r".* (check|decode|diff|explain|exported-services|get|get-config|history"
    r"|imported-services|inspect|list|list-peers|match|preview|read|ready"
    r"|state|status|translate-rules)|(catalog|troubleshoot) .*|changes|debug"
    r"|doctor|help|info|keygen|kv export|members|monitor|rtt|validate|version"
    r"|watch|operator (clients|external-checks|features|usage instances)"
)

# These run in order after their mistakes. "|" precedes the arguments.
WORKING_FORMS = {
    "acl policy create": "-name=q -rules=@rules.hcl",
    "acl policy update": "-name=q -description=new",
    "acl policy restore": "-name=q -at={index}",
    "acl role create": "-name=r -policy-name=p",
    "acl role update": "-id={role} -description=new",
    "acl role restore": "-name=r -at={index}",
    "acl templated-policy create": "-name=t -rules=@rules.hcl",
    "acl templated-policy update": "-name=t -description=new",
    "acl templated-policy delete": "-name=t",
    "acl token create": "-policy-name=p",
    "acl token update": "-accessor-id={token} -description=new",
    "acl token clone": "-accessor-id={token}",
    "acl token delete": "-accessor-id={token}",
    "acl auth-method create": "-name=n -type=jwt -config=@method.json",
    "acl auth-method update": "-name=m -description=new",
    "acl binding-rule create": "-method=m -bind-name=web",
    "acl binding-rule update": "-id={rule} -description=new",
    "acl binding-rule delete": "-id={rule}",
    "acl auth-method delete": "-name=m",
    "acl role delete": "-id={role}",
    "acl policy delete": "-name=p",
    "acl set-agent-token": "-datacenter=dc1 | dns {root}",
    "config write": "-cas -modify-index=0 | entry.hcl",
    "config restore": "-kind=service-defaults -name=web -at={index}",
    "config delete": "-kind=service-defaults -name=db",
    "connect ca set-config": "-config-file=ca.json",
    "connect expose": "-ingress-gateway=in -service=web -port=80",
    "event": "-name=deploy -node=.* | payload",
    "exec": "-wait=100ms -node=none | true",
    "intention create": "-deny | web db",
    "intention delete": "-datacenter=dc1 | web db",
    "keyring": "-install={key}",
    "kv put": "-flags=1 | shop/a value",
    "kv import": "-prefix=copy | @keys.json",
    "kv restore": "-recurse -at={index} | shop/",
    "kv erase-history": "-datacenter=dc1 | shop/a",
    "kv delete": "-recurse | shop/",
    "lock": "-timeout=5s | locks true",
    "maint": "-enable -service=web",
    "operator autopilot set-config": "-min-quorum=3",
    "operator rate-limit set": "-host=192.0.2.1 -rate=5",
    "operator rate-limit delete": "-host=192.0.2.1",
    "peering generate-token": "-name=west",
    "services export": "-name=web -consumer-peers=west",
    "peering delete": "-name=west",
    "reload": "",
    "services register": "-name=api -id=api-1",
    "services deregister": "-id=api-1",
    "snapshot save": "-stale | saved.snap",
    "snapshot restore": "-only=kv/copy/ | saved.snap",
    "tls ca create": "-days=400",
    "tls cert create": "-server -days=30",
    "cluster token generate": "-servers=1 -address=127.0.0.1",
    "leave": "",
}

# These need another setup, which other tests have. Their mistakes must end
# before the command looks at it.
OTHER_FORMS = {
    "acl bootstrap": "-format=json | secret",
    "agent": "-data-dir=data",
    "cluster adopt": "-ca=ca.pem",
    "cluster init": "-data-dir=data -foreground",
    "cluster join": "-data-dir=data -foreground | token",
    "cluster revoke": "-keep-join-token | web1",
    "cluster rotate-ca": "-force",
    "cluster rotate-gossip-key": "-force",
    "cluster scrape-config": "-write-ca=ca.pem",
    "cluster set-config": "-certificate-ttl=24h",
    "cluster token create": "-role=client",
    "cluster token revoke": "-token=secret | 0123",
    "connect envoy": "-sidecar-for=web -bootstrap",
    "connect proxy": "-sidecar-for=web",
    "connect redirect-traffic": "-proxy-id=none -proxy-uid=1",
    "force-leave": "-prune | web1",
    "join": "-wan | 127.0.0.1:1",
    "kubernetes pre-stop": "-timeout=1s",
    "kubernetes server": "",
    "lab": "-servers=1",
    "login": "-method=m -bearer-token-file=jwt -token-sink-file=sink",
    "logout": "",
    "migrate": "-first | old new",
    "migrate cutover": "",
    "migrate finish": "",
    "migrate host": "-consul-unit=none -dry-run",
    "migrate rollback": "",
    "migrate start": "-format=json | 127.0.0.1:1",
    "operator raft remove-peer": "-id=none",
    "operator raft transfer-leader": "-id=none",
    "peering establish": "-name=east -peering-token=none",
    "recover": "-yes | data",
    "sim": "-seed=1",
    "snapshot agent": "-interval=0 -local-path=backups",
    "snapshot delete": "-writer=unknown -yes | backups",
}
OWN_PARSERS = {"agent", "lab", "sim"}
FLAGS_ANYWHERE = {"cluster join", "cluster revoke", "cluster token revoke"}
TARGETS = {"accessor-id", "datacenter", "host", "id", "node", "only", "prefix"}
TARGETS |= {"service", "writer"}
USAGE_ERROR = re.compile(r"for usage|argument|-[\w-]+: |not defined|[Ii]nvalid")

STATE = """kv/?recurse acl/tokens acl/policies acl/roles acl/auth-methods
  acl/binding-rules acl/templated-policies config/ connect/intentions
  connect/ca/configuration agent/services agent/checks event/list peerings
  operator/autopilot/configuration operator/keyring session/list""".split()


def mistakes_of(command, usage, flags, arguments):
    """Yields the words after the command's name."""
    declared = dict(re.findall(r"\n  -([\w-]+)(?:=<(.*)>)?\n", usage))
    is_open = re.search(r"\.\.\.|\[--", usage.splitlines()[0])
    if not is_open:
        yield [*flags, *arguments, "surplus"]
    yield ["-mistyped", *flags, *arguments]
    if command in OWN_PARSERS:
        return
    for name, kind in declared.items():
        if not name.startswith("enable-") and kind in ("", "uint", "duration"):
            yield [*flags, f"-{name}=maybe", *arguments]
            break
    for position, flag in enumerate(flags):
        name, _, value = flag[1:].partition("=")
        others = flags[:position] + flags[position + 1 :]
        if arguments and command not in FLAGS_ANYWHERE | {"exec"}:
            yield [*others, arguments[0], flag, *arguments[1:]]
        if not value:
            continue
        if others:
            yield [f"-{name}", *others, *arguments]
        if name in TARGETS:
            yield [*others, f"-{name}=", *arguments]
        if declared[name] in ("string", "int", "uint") and name != "data-dir":
            yield [*flags, f"{flag}1", *arguments]
    if arguments and command not in ("cluster join", "event", "exec"):
        yield [*flags, "", *arguments[1:]]


def prepare(node, home):
    """Returns the values for the forms."""
    issuer = {"JWTValidationPubKeys": [Issuer(home, "key").public_pem()]}
    files = {
        "rules.hcl": 'key_prefix "" { policy = "read" }',
        "entry.hcl": 'Kind = "service-defaults" Name = "web"',
        "method.json": json.dumps(issuer),
        "keys.json": '[{"key": "a", "value": "MQ=="}]',
        "ca.json": '{"Provider": "consul", "Config": {"LeafCertTTL": "48h"}}',
    }
    for name, text in files.items():
        (home / name).write_text(text)
    for path, body in (
        ("kv/shop/a", "old"),
        ("kv/other", "old"),
        ("agent/service/register", {"Name": "web"}),
        ("config", {"Kind": "service-defaults", "Name": "db"}),
    ):
        node.put(f"/v1/{path}", body, headers=AS_ROOT)
    links = [{"Name": create(node, "policy", Name="p")["Name"]}]
    create(node, "auth-method", Name="m", Type="jwt", Config=issuer)
    rule = {"AuthMethod": "m", "BindType": "role", "BindName": "old"}
    token = create(node, "token", Policies=links)
    until(
        "the CA",
        lambda: node.get("/v1/connect/ca/roots", headers=AS_ROOT)["Roots"],
    )
    return {
        "root": ROOT,
        "key": run(node.binary, "keygen").out.strip(),
        "role": create(node, "role", Name="old", Policies=links)["ID"],
        "rule": create(node, "binding-rule", **rule)["ID"],
        "token": token["AccessorID"],
        "index": token["CreateIndex"],
    }


@test("every command that changes something refuses mistakes before it acts")
def all_commands(binary, home):
    helps = {
        " ".join(path): text
        for path, text in all_help(binary).items()
        if "<subcommand>" not in text.splitlines()[0]
    }
    forms = OTHER_FORMS | WORKING_FORMS
    equal(set(forms), {name for name in helps if not READ_ONLY.fullmatch(name)})
    key = run(binary, "keygen").out.strip()
    node = Node(binary, config={"acl": ACL, "encrypt": key}).start()
    values = prepare(node, home)
    os.chdir(home)

    def state():
        responses = [
            node.http("GET", f"/v1/{path}", headers=AS_ROOT) for path in STATE
        ]
        return [one.body for one in responses], sorted(os.listdir(home))

    def execute(command, words):
        return run(
            binary,
            *command.split(),
            *words,
            PRAETOR_HTTP_ADDR=f"{node.address}:8500",
            PRAETOR_HTTP_TOKEN=ROOT,
        )

    problems = []
    for command, form in forms.items():
        flags, _, arguments = form.format(**values).partition("|")
        flags, arguments = shlex.split(flags), shlex.split(arguments)
        before = state()
        for words in mistakes_of(command, helps[command], flags, arguments):
            output = execute(command, words)
            if output.code == 0 or not USAGE_ERROR.search(output.err):
                problems.append(f"{command} {words}: {output.err}")
        check(state() == before, f"a mistake of {command} has had an effect")
        if command in WORKING_FORMS:
            output = execute(command, flags + arguments)
            if output.code != 0:
                problems.append(f"the correct {command}: {output.err}")
    os.chdir("/")
    check(not problems, "\n".join(problems))


if __name__ == "__main__":
    main()
