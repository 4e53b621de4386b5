#!/usr/bin/env python3
"""A failed command gives the cause in terms that its user can act on."""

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
