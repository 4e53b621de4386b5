#!/usr/bin/env python3
"""Single sign-on with the npm package oidc-provider, configured as in the
manual: the web UI, the command line and Consul's Go client."""

import contextlib
import json
import pathlib
import re
import shutil
import socket

from builds import (SOURCES, fetch, folder, go_build, is_built, need, running,
                    set_built, succeed)
from jwt_issuer import AS_ROOT, ROOT, Issuer, start_with_acls
from nginx_proxy import PORT, nginx
from node import (DEADLINE, Node, check, contains, equal, main, random_address,
                  test, until)
from oidc_mock import ACL
from ui_pages import browser, look_at

MANUAL = pathlib.Path(__file__).parents[2] / "docs/single-sign-on.md"
ALICE = "alice@example.com (corp/alice)"


def install_provider(home):
    need("node", "npm")
    directory = folder("oidc", home)
    shutil.copytree(SOURCES / "oidc", directory, dirs_exist_ok=True)
    if not is_built(directory, directory / "package-lock.json"):
        fetch("oidc-provider", "npm", "ci", "--prefer-offline", "--no-audit",
              "--no-fund", "--ignore-scripts", cwd=directory)
        set_built(directory, directory / "package-lock.json")
    return directory / "provider.mjs"


@contextlib.contextmanager
def provider(home, redirects):
    issuer, log = f"http://{random_address()}:9000", home / "provider.log"
    clients = [{"client_id": name, "client_secret": "CLIENT_SECRET",
                "redirect_uris": redirects, "token_endpoint_auth_method": how}
               for name, how in (("praetor", "client_secret_basic"),
                                 ("post", "client_secret_post"),
                                 ("signed", "private_key_jwt"))]
    with running("node", install_provider(home), issuer, json.dumps(clients),
                 Issuer(home, "client", "PS256").public_pem(), log=log):
        until("the provider", lambda: "listening" in log.read_text())
        yield issuer


def follow_manual(node, home, issuer, redirects):
    def block(language):
        return MANUAL.read_text().split(f"```{language}\n")[1].split("```")[0]

    (home / "corp.json").write_text(json.dumps(json.loads(block("json")) | {
        "OIDCDiscoveryURL": issuer, "AllowedRedirectURIs": redirects}))
    succeed("sh", "-ec", 'praetor() { "$BINARY" "$@"; }\n' + block("sh"),
            cwd=home, BINARY=str(node.binary), CONSUL_HTTP_TOKEN=ROOT,
            CONSUL_HTTP_ADDR=f"{node.address}:8500")


def choose_user(tab, user):
    tab.devtools("Network.clearBrowserCookies")
    tab.click_text("Sign in with Example Corp")
    tab.until_has("a[href='?user=bob']")
    tab.click_text(user)


def use_web_ui(node, ui):
    node.put("/v1/kv/app/limit", "first", headers=AS_ROOT)
    tab = browser()
    tab.open(f"{ui}/oidc/callback?state=s&code=c")
    tab.until_text("not started in this tab", "dialog")
    tab.open(f"{ui}/dc1/kv/app/limit")
    tab.click_text("Sign in")
    for user, problem in (("cancel", "access_denied"),
                          ("bob", "no binding rule")):
        choose_user(tab, user)
        tab.until_text(problem, "dialog")
    look_at(tab, "sign-in")
    choose_user(tab, "alice")
    tab.until_text("first", "pre.value")
    equal(tab.js("return location.href"), f"{ui}/dc1/kv/app/limit")
    tab.click_text("Edit")
    tab.fill("textarea", "second")
    tab.click_text("Save")
    tab.until_text("second", "pre.value")
    for page in "access/tokens", "changes":
        tab.open(f"{ui}/dc1/{page}")
        tab.until_text(ALICE)
    contains(tab.text(), "“Initial Management Token”")
    tab.keep_picture("signed-in")
    tab.click_text("alice", "header button")
    tab.click_text("Log out")
    tab.until_text("You are signed out", "body")
    equal(node.get("/v1/acl/tokens?authmethod=corp", headers=AS_ROOT), [])
    equal(tab.js("return localStorage.length + sessionStorage.length"), 0)
    tab.click_text("Sign in")
    choose_user(tab, "alice")
    tab.click_text("alice", "header button")
    tab.js("document.querySelector('dialog [name=token]').value = 'other'")
    tab.click_text("Use token")
    equal(tab.js("return Object.values(localStorage)"), ["other"])


def use_command(node, home, user, exit_code):
    log, sink = home / "login.log", home / "token"
    with running("env", "BROWSER=true", node.binary, "login", "-type=oidc",
                 "-method=corp", f"-http-addr={node.address}:8500",
                 f"-oidc-callback-listen-addr={node.address}:8550",
                 f"-token-sink-file={sink}", log=log) as command:
        url = until("the URL", lambda: re.search(r"http\S+\n", log.read_text()))
        tab = browser()
        tab.devtools("Network.clearBrowserCookies")
        with socket.create_connection((node.address, 8550)):  # stays idle
            tab.open(f"http://{node.address}:8550/oidc/callback?error=x")
            tab.until_text("does not belong", "body")
            tab.open(url[0].strip())
            tab.click_text(user)
            equal(command.wait(DEADLINE), exit_code, log.read_text())
    check(sink.exists() == (exit_code == 0), "the token file")
    tab.until_text("access_denied" if exit_code else ALICE, "body")


@test("people sign in with the web UI behind a proxy, and with praetor login")
def people(binary, home):
    server = start_with_acls(binary, settings={"acl": ACL})
    node = Node(binary, f"-retry-join={server.address}", "-node=client", "-ui",
                "-ui-content-path=/console/", config={"acl": ACL},
                data_dir=home / "client").start()
    ui = f"http://{node.address}:{PORT}/ops/console"
    redirects = [f"{base}/oidc/callback"
                 for base in (ui, f"http://{node.address}:8550")]
    site = f"""server {{ listen {node.address}:{PORT};
        location /ops/ {{ proxy_pass http://{node.address}:8500/; }} }}"""
    with provider(home, redirects) as issuer, nginx(home, node.address, site):
        follow_manual(node, home, issuer, redirects)
        use_web_ui(node, ui)
        use_command(node, home, "cancel", 1)
        use_command(node, home, "alice", 0)
    token = f"-token-file={home / 'token'}"
    contains(node.cli("acl", "token", "read", "-self", token).out, ALICE)
    node.cli("logout", token).ok()
    for sink in home, home / "token" / "below-a-file":
        contains(node.cli("login", "-type=oidc", "-method=unknown",
                          f"-token-sink-file={sink}").err,
                 "Error writing token to file sink")


@test("Consul's Go client signs in with a client secret and with an assertion")
def go_client(binary, home):
    client = go_build(home, ".", "test", "-c")
    node = start_with_acls(binary, settings={"acl": ACL})
    with provider(home, ["http://localhost:8550/oidc/callback"]) as issuer:
        contains(succeed(client, "-test.v", "-test.run=OIDC",
                         OIDC_ISSUER=issuer, CONSUL_HTTP_TOKEN=ROOT,
                         OIDC_KEY=(home / "client.signer").read_text(),
                         CONSUL_HTTP_ADDR=f"{node.address}:8500"),
                 "--- PASS: TestOIDC")


if __name__ == "__main__":
    main()
