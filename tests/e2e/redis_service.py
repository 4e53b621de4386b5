"""Redis as the service db, with tag checks for its role."""

import subprocess

from node import run, until


def start_redis(stack, node, token):
    process = stack.enter_context(subprocess.Popen(
        ["redis-server", "--bind", node.address, "--protected-mode", "no",
         "--repl-diskless-sync-delay", "0"],
        cwd=node.home, stdout=subprocess.DEVNULL))
    stack.callback(process.kill)
    until("Redis responds", lambda: redis(node, "ping") == "PONG")
    node.define("db", {"service": {"name": "db", "token": token, "checks": [
        {"tcp": f"{node.address}:6379", "interval": "1s"},
        *({"args": ["sh", "-c",
                    f"redis-cli -h {node.address} role | grep -x {role}"],
           "interval": "1s", "tags_when_passing": [tag]}
          for role, tag in [("master", "primary"), ("slave", "replica")])]}})
    return process


def redis(node, *command):
    return run("redis-cli", "-h", node.address, *command).out.strip()
