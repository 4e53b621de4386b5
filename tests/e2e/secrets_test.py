#!/usr/bin/env python3
"""Secrets in the configuration appear in no diagnostics."""

import gzip
import re

from node import Node, contains, equal, main, run, test

SECRET = "planted"


def settings(address):
    headers = {"Authorization": [SECRET], "type": [SECRET]}
    origin = f"http://user:{SECRET}@{address}"
    watch = {"type": "key", "key": "k", "token": SECRET}
    return {
        "enable_local_script_checks": True,
        "watches": [
            {**watch, "args": ["false", SECRET]},
            {**watch, "handler": f"false {SECRET}"},
            *({**watch, "handler_type": "http", "http_handler_config": {
                "path": f"{origin}:{port}/{SECRET}", "header": headers}}
              for port in (1, 8500))],
        "checks": [
            {"name": "http", "interval": "1s", "header": headers,
             "body": SECRET, "http": f"{origin}:1/health"},
            {"name": "script", "interval": "1s", "args": ["false", SECRET]}],
        "connect": {"ca_config": {"leaf_cert_ttl": "36h", "auth_method": {
            "params": {"totp": SECRET}}}},
        "config_entries": {"bootstrap": [{
            "kind": "proxy-defaults", "name": "global",
            "config": {"vendor_auth": SECRET}}]}}


def check_hidden(text):
    equal(re.findall(f".{{0,80}}{SECRET}", text) if SECRET in text else [], [],
          "the secrets shown")


@test("the API, debug archives and the log show no secret of the settings")
def _(binary, home):
    receiver = Node(binary).start()
    node = Node(binary, config=settings(receiver.address)).start()
    for handler in "false", *(f"{receiver.address}:{port}"
                              for port in (1, 8500)):
        node.until_log(f'{handler}" output=')
    for path in "agent/self", "agent/checks", "health/state/any":
        check_hidden(node.http("GET", f"/v1/{path}").ok().text)
    node.cli("debug", "-capture=agent", "-duration=10s", "-interval=5s",
             f"-output={home}/debug", seconds=60).ok()
    archive = gzip.decompress((home / "debug.tar.gz").read_bytes()).decode()
    contains(archive, "36h")
    check_hidden(archive)
    check_hidden(node.log())


@test("the error about an invalid watch shows no secret")
def _(binary, home):
    node = Node(binary)
    watch = settings(node.address)["watches"][-1]
    node.define("watch", {"data_dir": str(home), "bind_addr": node.address,
                          "watches": [{**watch, "typo": 1}]})
    error = run(binary, "validate", node.config_dir).err
    contains(error, "Invalid parameters: [typo]")
    check_hidden(error)


if __name__ == "__main__":
    main()
