#!/usr/bin/env python3
"""The main paths of the web UI in Firefox, which comes from conda-forge."""

from browser import ESCAPE, Browser
from hashicorp import install
from node import equal, main, test, until
from ui_pages import (
    ROOT,
    SlowNetwork,
    double_click,
    secure_node,
    stored_keys,
    value_of,
)

# Firefox never sends loopback addresses to a proxy, so everything else fails.
NO_OTHER_HOSTS = {
    "network.proxy.type": 1, "network.proxy.socks": "127.0.0.1",
    "network.proxy.socks_port": 9, "network.proxy.socks_remote_dns": True,
    "network.proxy.failover_direct": False, "network.proxy.allow_bypass": False,
    "network.dns.disabled": True}


class Firefox(Browser):
    LISTENING = r"Listening on 127\.0\.0\.1:(\d+)"

    def __init__(self, prefix):
        self.start_driver(prefix / "bin/geckodriver")
        self.start_session({
            "unhandledPromptBehavior": "ignore", "moz:firefoxOptions": {
                "binary": str(prefix / "bin/FirefoxApp/firefox"),
                "args": ["-headless", "-width=1280", "-height=900"],
                "prefs": NO_OTHER_HOSTS}})


@test("an operator logs in, finds a service, edits keys and logs out")
def main_paths(binary, home):
    node = secure_node(binary)
    node.put("/v1/kv/app/a", "old", headers=ROOT)
    tab = Firefox(install("geckodriver", home))
    tab.open(f"http://{node.address}:8500/ui/")
    tab.click_text("Log in")
    tab.fill("dialog input", "root")
    tab.click_text("Use token")
    tab.until_text("leader")
    tab.press("/")
    tab.press(*"web")
    node.put("/v1/agent/service/register", {"Name": "web"}, headers=ROOT)
    tab.click_text("web")
    tab.click_text("Start maintenance …")
    network = SlowNetwork(tab)
    double_click(tab, "Start maintenance")
    network.await_write()
    tab.press(ESCAPE, ESCAPE, ESCAPE)
    tab.until_has("dialog[open]")
    network.release()
    tab.until_text("1 in maintenance")
    tab.keep_picture("firefox-service")
    for step in "Keys", "app/", "a", "Edit":
        tab.click_text(step)
    tab.fill("textarea", "new")
    for step in "Save", "Delete …", "Delete", "Undo":
        tab.click_text(step)
    until("the key is back", lambda: stored_keys(node) == {"app/a": "new"})
    for step in "Cluster", "Access", "New token …":
        tab.click_text(step)
    tab.fill("input[name=Description]", "from Firefox")
    double_click(tab, "Create")
    tab.click_text("Show")
    tab.fill("input[name=Description]", "unsaved")
    tab.click(".account")
    tab.click_text("Log out")
    tab.until_text("Access denied")
    equal(("Secret ID" in tab.text(), value_of(tab, "input[name=Description]")),
          (False, "unsaved"))
    tab.close()


if __name__ == "__main__":
    main()
