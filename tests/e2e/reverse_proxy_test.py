#!/usr/bin/env python3
"""The web UI and the command line below a path prefix, behind nginx."""

import json
import pathlib
import subprocess

from advisories import ROOT, start_with_acls
from browser import check_console
from cluster import certificates
from nginx_proxy import PORT, nginx
from node import (Node, check, clean_environment, contains, equal, main, run,
                  test, until)
from ui_pages import browser

MANUAL = pathlib.Path(__file__).parents[2] / "docs/web-ui.md"


@test("the web UI works below a prefix that the agent does not know")
def web_ui(binary, home):
    root = start_with_acls(binary)
    address = root.node.address
    root.put("/v1/kv/app/db/host", "first")
    origin = f"http://{address}:{PORT}"
    with nginx(home, address, f"""server {{
      listen {address}:{PORT}; proxy_read_timeout 2s;
      location /ops/consul/ {{ proxy_pass http://{address}:8500/; }}
      location /other/ {{ proxy_pass http://{address}:8500/; }}
      location / {{ return 418; }} }}"""):
        tab = browser()
        tab.open(f"{origin}/ops/consul")
        tab.click_text("Token")
        tab.fill("dialog input[name=token]", ROOT)
        tab.click("dialog button[type=submit]")
        tab.until_gone("dialog")
        tab.click_text("Services", "nav a")
        tab.until_text("consul")
        until("the URL", lambda: tab.path() == "/ops/consul/ui/dc1/services")

        tab.open(f"{origin}/other/ui/dc1/kv/app/db/host")
        tab.until_text("Access denied")
        tab.open(f"{origin}/ops/consul/ui/dc1/kv/app/db/host")
        tab.until_text("first", "pre.value")
        log = home / "access.log"
        until("a blocking query that ends before the proxy's timeout",
              lambda: any("wait=" in line and '" 200 ' in line for line in
                          log.read_text().partition('" 504 ')[2].splitlines()))
        root.put("/v1/kv/app/db/host", "second")
        tab.until_text("second", "pre.value")
        tab.keep_picture("reverse-proxy")
        tab.click_text("Edit")
        tab.fill("textarea", "third")
        tab.click_text("Save")
        tab.until_text("third", "pre.value")
        equal(root.http("GET", "/v1/kv/app/db/host?raw").text, "third")
        check('" 418 ' not in log.read_text(), "a request left the prefix")
        check_console(tab)
        root.node.kill()
        tab.until_text("The agent cannot be reached", "body")


@test("commands work through the manual's nginx, with TLS and a password")
def commands(binary, home):
    node = Node(binary).start()
    tls = certificates(binary, home / "tls")["server"]
    (home / "users").write_text("user:{PLAIN}password\n")
    config = MANUAL.read_text().split("```nginx")[1].split("```")[0]
    config = config.replace("127.0.0.1", node.address).replace(
        f"listen {PORT};", f"""listen {node.address}:{PORT} ssl;
        ssl_certificate {tls['cert_file']};
        ssl_certificate_key {tls['key_file']};
        auth_basic praetor; auth_basic_user_file users;""")
    environment = {
        "CONSUL_HTTP_ADDR": f"https://{node.address}:{PORT}/consul/",
        "CONSUL_HTTP_AUTH": "user:password", "CONSUL_CACERT": tls["ca_file"],
        "CONSUL_TLS_SERVER_NAME": "server.dc1.consul"}

    def cli(*args):
        return run(binary, *args, **environment).ok().out

    wrong = run(binary, "kv", "export",
                f"-http-addr=http://{node.address}:8500/v1")
    equal((wrong.code, wrong.out), (1, ""), "an export below a wrong prefix")
    with nginx(home, node.address, config):
        contains(cli("members"), node.address)
        node.put("/v1/kv/a/%2Fb%20c?literal", "value")
        equal(cli("kv", "get", "a//b c"), "value\n")
        cli("snapshot", "save", str(home / "backup"))
        cli("snapshot", "restore", str(home / "backup"))
        output = home / "monitor.log"
        with output.open("w") as file, subprocess.Popen(
                [binary, "monitor"], stdout=file,
                env=clean_environment(**environment)) as monitor:
            try:
                until("a line of the log", lambda: node.put("/v1/agent/reload")
                      and output.read_text(), every=1)
            finally:
                monitor.kill()
        node.put("/v1/agent/service/register", {
            "Name": "web", "Port": 1, "Connect": {"SidecarService": {}}})
        bootstrap = cli("connect", "envoy", "-sidecar-for=web", "-bootstrap")
        contains(json.dumps(json.loads(bootstrap)),
                 f'"address": "{node.address}", "port_value": 8502')


if __name__ == "__main__":
    main()
