#!/usr/bin/env python3
"""Mistakes in configuration files and agent flags get a short, specific
error."""

from node import Node, check, contains, equal, main, run, test


def validation_error(binary, home, hcl):
    path = home / "agent.hcl"
    path.write_text(hcl)
    output = run(binary, "validate", str(path))
    equal(output.code, 1, f"the exit code for {hcl}")
    contains(output.err, f"failed to parse {path}: ")
    return output.err


@test("a value of the wrong type is reported with both types")
def wrong_type(binary, home):
    for hcl, expected in (
            ('server = "yes"', "server: expected a boolean, found a string"),
            ("ports = 5", "ports: expected an object, found a number"),
            ("ports { http = true }",
             "ports.http: expected an integer, found a boolean"),
            ('retry_join = "a"', "retry_join: expected a list, found a string"),
            ("check { ttl = 5 }",
             'check.ttl: expected a duration such as "10s", found a number')):
        error = validation_error(binary, home, hcl)
        contains(error, f"* wrong type for {expected}\n")
        check("invalid config key" not in error, error)


@test("a value of the wrong type is not printed, because it may be a secret")
def secret(binary, home):
    error = validation_error(binary, home, 'acl { tokens = "hunter2" }')
    contains(error, "wrong type for acl.tokens")
    check("hunter2" not in error, error)


@test("a mistyped or misplaced setting gets a suggestion")
def unknown_setting(binary, home):
    for hcl, key, suggestion in (
            ('data_dri = "a"', "data_dri", '"data_dir"'),
            ("bootstrap-expect = 3", "bootstrap-expect", '"bootstrap_expect"'),
            ("ports { htpp = 1 }", "ports.htpp", '"ports.http"'),
            ("service { prot = 1 }", "service.prot", '"service.port"'),
            ("only_passing = true", "only_passing",
             '"dns_config.only_passing"'),
            ("ports.http = 1", "ports.http",
             '"http" inside the block "ports"')):
        contains(validation_error(binary, home, hcl),
                 f"* invalid config key {key}\n"
                 f"\t  Did you mean {suggestion}?\n")
    error = validation_error(binary, home, "zzzzzz = 1")
    check("Did you mean" not in error, error)


@test("a mistyped flag gets a suggestion instead of the usage")
def unknown_flag(binary):
    output = run(binary, "agent", "-dev", "-retry-jion=a")
    equal(output.code, 1, "the exit code")
    equal(output.err.splitlines(),
          ["flag provided but not defined: -retry-jion",
           "Did you mean -retry-join?", "Run 'praetor agent -h' for usage."])


@test("a gossip key that the saved keyring lacks causes a warning")
def changed_gossip_key(binary, home):
    warning = "ignoring the encrypt setting"
    node = Node(binary, "-server", "-bootstrap-expect=1", data_dir=home)
    for key, is_warned in (("A", False), ("A", False), ("B", True)):
        node.define("gossip", {"encrypt": key * 42 + "A="})
        node.restart()
        equal(warning in node.log(), is_warned, f"the warning for key {key}")


if __name__ == "__main__":
    main()
