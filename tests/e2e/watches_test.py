#!/usr/bin/env python3
"""Watches of the configuration: their handlers, programs and web services,
hear of every change, and a reload adds and removes them."""

import json
import signal
import subprocess

from node import (clean_environment, contains, equal, main, Node, test, text64,
                  until)
from peers import Web


def script(path):
    """A handler that appends its input and the index to the file."""
    return ["sh", "-c", f'cat >>{path}; echo "#$CONSUL_INDEX" >>{path}']


def lines(path):
    return path.read_text().splitlines() if path.exists() else []


@test("a handler gets the data on standard input and the index as a variable")
def key_script(binary, home):
    out = home / "out"
    node = Node(binary, config={"watches": [
        {"type": "key", "key": "foo", "args": script(out)}]}).start()
    until("a first run", lambda: len(lines(out)) == 2)
    equal(lines(out)[0], "null", "the data of a key that is not there")
    node.put("/v1/kv/foo", "bar")
    until("a second run", lambda: len(lines(out)) == 4)
    entry = json.loads(lines(out)[2])
    equal((entry["Key"], entry["Value"]), ("foo", text64("bar")))
    equal(lines(out)[3], f"#{entry['ModifyIndex']}", "the index")
    node.put("/v1/kv/other", "x")
    node.put("/v1/kv/foo", "baz")
    until("a third run", lambda: len(lines(out)) == 6)
    equal(json.loads(lines(out)[4])["Value"], text64("baz"))


@test("every type of watch is heard of")
def every_type(binary, home):
    kinds = {"keyprefix": {"prefix": "a/"}, "services": {}, "nodes": {},
             "service": {"service": "web", "tag": "x"},
             "checks": {"state": "critical"}, "event": {"name": "deploy"}}
    node = Node(binary, config={"watches": [
        {"type": kind, **more, "args": script(home / kind)}
        for kind, more in kinds.items()]}).start()

    def newest(kind):
        found = lines(home / kind)
        return found[-2] if len(found) > 1 and found[-1][0] == "#" else ""

    for kind in kinds:
        until(f"a first run for {kind}", lambda: newest(kind))
    node.put("/v1/kv/a/b", "1")
    node.put("/v1/agent/service/register", {
        "Name": "web", "Tags": ["x"], "Check": {"TTL": "1h"}})
    node.put("/v1/event/fire/deploy", "now")
    for kind, part in (("keyprefix", '"Key":"a/b"'), ("services", '"web"'),
                       ("nodes", f'"Address":"{node.address}"'),
                       ("service", '"Service":"web"'),
                       ("checks", '"CheckID":"service:web"'),
                       ("event", '"Name":"deploy"')):
        until(f"{kind} tells {part}", lambda: part in newest(kind))


@test("the handlers of the agent and of the command get each event once")
def events_once(binary, home):
    node = Node(binary, config={"watches": [
        {"type": "event", "args": script(home / "agent")}]}).start()

    def runs(name):
        return [[event["Name"] for event in json.loads(line)]
                for line in lines(home / name)[:-1:2]]

    with subprocess.Popen(
            [binary, "watch", f"-http-addr={node.address}:8500", "-type=event",
             "-shell=false", *script(home / "command")],
            env=clean_environment()) as command:
        try:
            expected = [[]]
            for name in ("v1", "v2", "v3"):
                until(f"the runs {expected}",
                      lambda: runs("agent") == runs("command") == expected)
                node.put(f"/v1/event/fire/{name}")
                expected.append([name])
        finally:
            command.kill()


@test("a filter limits the data of a watch")
def filters(binary, home):
    expression = "Service.Port == 2"
    node = Node(binary, config={"watches": [
        {"type": "service", "service": "web", "filter": expression,
         "args": script(home / "out")}]}).start()
    for port in (1, 2):
        node.put("/v1/catalog/register", {
            "Node": f"n{port}", "Address": node.address,
            "Service": {"Service": "web", "Port": port}})
    [handled] = until("a run with the instance", lambda: [
        line for line in lines(home / "out")[:-1] if '"n2"' in line])
    printed = node.cli("watch", "-type=service", "-service=web",
                       f"-filter={expression}").ok().out
    for data in (handled, printed):
        equal([entry["Node"]["Node"] for entry in json.loads(data)], ["n2"])
    contains(node.cli("watch", "-type=key", "-key=a", "-filter=a").err,
             "Invalid parameters: [filter]")


@test("an agent_service watch follows a local service")
def local_service(binary, home):
    node = Node(binary, config={
        "service": {"name": "web", "port": 1},
        "watches": [{"type": "agent_service", "service_id": "web",
                     "args": script(home / "out")}]}).start()
    until("a first run", lambda: len(lines(home / "out")) == 2)
    node.put("/v1/agent/service/register", {"Name": "web", "Port": 2})
    until("a second run", lambda: len(lines(home / "out")) == 4)
    equal(json.loads(lines(home / "out")[2])["Port"], 2)


@test("an HTTP handler is posted the data with the index in a header")
def http_handler(binary):
    with Web() as web:
        web.status = 200
        url = f"{web.url}/changed"
        node = Node(binary, config={"watches": [
            {"type": "key", "key": "foo", "handler_type": "http",
             "http_handler_config": {
                 "path": url, "method": "PUT", "timeout": "5s",
                 "header": {"X-Own": ["a"]}}}]}).start()
        node.put("/v1/kv/foo", "bar")

        def found():
            return [one for one in web.requests
                    if text64("bar").encode() in one[3]]

        until("a call", found)
        method, path, headers, body = found()[0]
        equal((method, path), ("PUT", "/changed"))
        equal(headers["X-Own"], "a")
        equal(headers["Content-Type"], "application/json")
        equal(headers["X-Consul-Index"],
              str(json.loads(body)["ModifyIndex"]), "the index")


@test("a handler that fails is told of in the log, and called again")
def failing(binary, home):
    out = home / "out"
    node = Node(binary, config={"watches": [
        {"type": "key", "key": "foo", "handler":
         f"echo ran >>{out}; echo trouble >&2; exit 3"}]}).start()
    node.until_log("Failed to run watch handler")
    node.until_log("trouble")
    contains(node.log(), "The 'handler' field in watches has been deprecated")
    node.put("/v1/kv/foo", "bar")
    until("a second run", lambda: len(lines(out)) == 2)


@test("a reload adds and removes watches, and leaves the others alone")
def reload(binary, home):
    stays, goes, comes = home / "stays", home / "goes", home / "comes"

    def watch(key, path):
        return {"type": "key", "key": key, "args": script(path)}

    node = Node(binary)
    node.define("watches", {"watches": [watch("a", stays), watch("b", goes)]})
    node.start()
    until("first runs", lambda: lines(stays) and lines(goes))
    node.define("watches", {"watches": [watch("c", comes), watch("a", stays)]})
    node.send(signal.SIGHUP)
    until("the new one's first run", lambda: lines(comes))
    for key in "bac":
        node.put(f"/v1/kv/{key}", "new")
    until("runs for the change", lambda: len(lines(stays)) == 4
          and len(lines(comes)) == 4)
    equal(len(lines(goes)), 2, "runs of the removed one")


@test("a reload leaves alone who the node is and what it is called")
def fixed_settings(binary):
    node = Node(binary, "-node=one")
    node.define("settings", {"datacenter": "dc1", "domain": "consul"})
    node.start()
    node.define("settings", {"datacenter": "dc2", "domain": "other",
                             "service": {"name": "new"}})
    node.send(signal.SIGHUP)
    until("the new service", lambda: "new" in node.get(
        "/v1/agent/services"))
    equal(node.get("/v1/catalog/datacenters"), ["dc1"])
    equal(node.dns("consul.service.consul").data("A"), [node.address])
    equal(node.get("/v1/agent/self")["Config"]["Datacenter"], "dc1")


@test("no handler outlives its agent")
def end_with_agent(binary, home):
    out = home / "out"
    node = Node(binary, config={"watches": [
        {"type": "key", "key": "foo", "args": [
            "sh", "-c", f"echo $$ >{out}; exec sleep 1000"]}]}).start()
    until("a run", lambda: lines(out))
    number = int(lines(out)[0])
    node.stop()

    def is_gone():
        try:
            with open(f"/proc/{number}/stat", encoding="utf-8") as stat:
                return stat.read().rsplit(")", 1)[1].split()[0] == "Z"
        except FileNotFoundError:
            return True

    until("the handler is gone", is_gone)


@test("a watch of a client agent asks its servers")
def client_agent(binary, home):
    out = home / "out"
    server = Node(binary, "-node=server", "-server", "-bootstrap-expect=1",
                  data_dir=home / "s").start()
    client = Node(binary, "-node=client", f"-retry-join={server.address}",
                  data_dir=home / "c", config={"watches": [
                      {"type": "key", "key": "foo", "args": script(out)}]})
    client.start()
    server.put("/v1/kv/foo", "bar")
    until("a run", lambda: any(text64("bar") in one for one in lines(out)))


@test("a watch keeps a leading slash if only that key exists")
def leading_slash(binary, home):
    node = Node(binary).start()
    node.put("/v1/kv/%2Fa?literal", "1")
    for flags in ("-type=key", "-key=/a"), ("-type=keyprefix", "-prefix=/a"):
        contains(node.cli("watch", *flags).ok().out, '"/a"')
    node.define("watches", {"watches": [
        {"type": "key", "key": f"/{name}", "args": script(home / name)}
        for name in "ab"]})
    node.cli("reload").ok()
    until("the first runs", lambda: lines(home / "a") and lines(home / "b"))
    for key in "%2Fa", "b":
        node.put(f"/v1/kv/{key}?literal", "2")
    until("both changes", lambda: all(
        text64("2") in str(lines(home / name)) for name in "ab"))


if __name__ == "__main__":
    main()
