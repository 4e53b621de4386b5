#!/usr/bin/env python3
"""A failed command gives the cause in terms that its user can act on."""

import contextlib

from node import Node, check, contains, main, run, test, until

UNKNOWN = "0b0b0b0b-1111-4222-8333-444444444444"


@test("ACL not found names the origin of the token, and not its secret")
def origins(binary, home):
    node = Node(binary, config={"acl": {
        "enabled": True, "tokens": {"default": UNKNOWN}}}).start()
    file = home / "token"
    file.write_text(UNKNOWN)
    consul = {"CONSUL_HTTP_TOKEN": UNKNOWN}
    for flags, variables, origin in (
            ([], {}, "the agent's default token"),
            ([], consul, "from CONSUL_HTTP_TOKEN."),
            ([], {**consul, "PRAETOR_HTTP_TOKEN_FILE": str(file)},
             "from PRAETOR_HTTP_TOKEN_FILE."),
            ([f"-token={UNKNOWN}"], consul, "from -token."),
            ([f"-token-file={file}"], consul, "from -token-file.")):
        printed = run(binary, "kv", "get", f"-http-addr={node.address}:8500",
                      *flags, "key", **variables).err
        contains(printed, origin)
        check(UNKNOWN not in printed, printed)


@test("a wrong address, scheme, CA, certificate or token is named")
def connections(binary, home):
    for directory in home / "own", home / "other":
        directory.mkdir()
        with contextlib.chdir(directory):
            run(binary, "tls", "ca", "create").ok()
            run(binary, "tls", "cert", "create", "-server").ok()
    ca, pair = "consul-agent-ca.pem", "dc1-server-consul-0"
    node = Node(binary, config={"ports": {"https": 8501}, "tls": {"https": {
        "verify_incoming": True, "ca_file": f"{home}/own/{ca}",
        "cert_file": f"{home}/own/{pair}.pem",
        "key_file": f"{home}/own/{pair}-key.pem"}}}).start()
    host = node.address
    secure = f"-http-addr=https://{host}:8501"
    trusted = [secure, f"-ca-file={home}/own/{ca}"]
    named = [*trusted, "-tls-server-name=localhost"]
    foreign = [*named, f"-client-cert={home}/other/{pair}.pem"]
    for flags, hint in (
            ([f"-http-addr={host}:99999"], "(from -http-addr) is invalid"),
            ([f"-http-addr={host}:8300"], "its HTTP port"),
            ([f"-http-addr={host}:8501"], "Use https://"),
            ([f"-http-addr=https://{host}:8500"], "does not use TLS"),
            ([f"-http-addr={host}:8500/ui"], "a web page"),
            ([f"-http-addr={host}:8500/v1"], '"/v1/v1/catalog/nodes" was not'),
            ([secure], "Set -ca-file"),
            ([secure, f"-ca-file={home}/other/{ca}"], "The CA from -ca-file"),
            (trusted, "Set -tls-server-name"),
            (named, "-client-cert and -client-key"),
            ([*foreign, f"-client-key={home}/other/{pair}-key.pem"],
             "-client-cert"),
            ([*foreign, f"-client-key={home}/own/{pair}-key.pem"],
             f"client key {home}/own/"),
            (["-token=a\nb"], "character in the token from -token"),
            (["-datacenter=west"], 'the datacenter "west"'),
            (["-filter=Node"], 'the filter "Node"')):
        contains(node.cli("catalog", "nodes", *flags).err, hint)


@test("a rejected key or file is named with its mistake")
def inputs(binary, home):
    node = Node(binary).start()
    for key in "a//c", "a/../c":
        contains(node.cli("kv", "put", key, "1").err,
                 f'301 (the key "{key}" must not contain')
    contains(node.cli("kv", "put", "a\x01", "1").err,
             'a\\x01" contains an unprintable character')
    file = home / "web.hcl"
    for text, cause in (
            ('service { name = "a" }\nservice { name = "b" }', '"services"'),
            ('service { name = "a" port = "80" }',
             "service.port: expected an integer"),
            ('service { name = "a" check { ttl = 30 } }', "service.check.ttl"),
            ('service {\xa0name = "a" }', "no-break space"),
            ('\xa0service { name = "a" }', "no-break space")):
        file.write_text(text)
        for command in ["validate"], ["services", "register"]:
            contains(node.cli(*command, file).err, cause)
    file.write_text('service { name = "a" check { ttl = "30" } }')
    contains(node.cli("services", "register", file).err, "missing unit")


@test("tls, join and recover name their bad input")
def other_inputs(binary, home):
    (home / "junk").write_text("junk")
    with contextlib.chdir(home):
        run(binary, "tls", "ca", "create").ok()
        for command, cause in (
                ("tls cert create -cli -ca=junk", "-ca junk"),
                ("tls cert create -cli -additional-ipaddress=1.2.3", "1.2.3"),
                ("join http://127.0.0.1:8301", "without a scheme"),
                ("recover absent", "does not exist")):
            contains(run(binary, *command.split()).err, cause)


@test("an empty list warns that ACLs may hide its entries")
def hidden(binary):
    node = Node(binary, config={"acl": {
        "enabled": True, "default_policy": "deny"}}).start()
    for command in "members", "catalog instances consul":
        until(command, lambda command=command: "ACLs may hide results"
              in node.cli(*command.split()).err)


@test("kv restore begins its error with the server's explanation")
def refused_restore(binary):
    contains(Node(binary).start().cli("kv", "restore", "-at=9999", "a").err,
             "Did not restore a: index 9999 is greater")


@test("commands that Consul lacks put the status after the explanation")
def explanations(binary, home):
    node = Node(binary, config={"acl": {"enabled": True, "tokens": {
        "initial_management": "root", "default": "root"}}}).start()
    archive = home / "a.snap"
    until("a snapshot", lambda: node.cli("snapshot", "save", archive).code == 0)
    for command in (
            f"snapshot restore -only=typo {archive}",
            "kv history -datacenter=typo a",
            "changes -kind=typo",
            "acl templated-policy create -name=builtin/own -rules=x"):
        printed = node.cli(*command.split()).err
        contains(printed, "(status ", command)
        check("Unexpected" not in printed, printed)
    archive.write_text("not a snapshot")
    contains(node.cli("snapshot", "restore", archive).err,
             "Unexpected response code: 500")


if __name__ == "__main__":
    main()
