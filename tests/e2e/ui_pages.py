"""What the tests of the web view share: one browser, and things to look at."""

import base64

from browser import Browser, check_console
from node import Node, until
from ui_checks import check_accessible, check_by_axe

OPERATIONS_MAX = 64  # in one transaction

the_browser = []


def browser():
    """The browser of all tests: starting it takes longer than most of them."""
    if not the_browser:
        the_browser.append(Browser())
    tab = the_browser[0]
    tab.resize(1280, 900)
    tab.complaints()  # drops those of the last test
    return tab


def see(node, place="", wait=None):
    """Opens a page of the web view."""
    tab = browser()
    tab.open(f"http://{node.address}:8500/ui/{place}")
    if wait:
        tab.until_text(wait)
    return tab


def see_with(token, node, place, wait):
    """Opens a page with this token, or with none."""
    tab = browser()
    if tab.js("return location.hostname") != node.address:
        tab.open(f"http://{node.address}:8500/ui/")
    tab.js("sessionStorage.clear();"
           "if (arguments[0]) sessionStorage.setItem('token', arguments[0])",
           token)
    return see(node, place, wait)


def look_at(tab, name):
    """Checks a page on a phone by night, and on a desk by day."""
    for width, dark in (360, True), (1280, False):
        tab.resize(width, 900)
        tab.prefer_dark(dark)
        tab.keep_picture(f"{name}-{width}")
        check_accessible(tab, f"{name} at {width}")
        check_by_axe(tab, f"{name} at {width}")
    check_console(tab)


def select(tab, name, text):
    tab.click_text(text, f"select[name={name}] option")


def register(node, host, service, status=None, **more):
    """Registers a service on a node that has no agent."""
    body = {"Node": host, "Address": "10.0.0.1",
            "Service": {"Service": service, **more}}
    if status:
        body["Check"] = {"CheckID": f"{service}-check", "Name": "probe",
                         "Status": status, "Output": f"it is {status}",
                         "ServiceID": more.get("ID", service)}
    node.put("/v1/catalog/register", body)


def in_transactions(node, operations):
    for at in range(0, len(operations), OPERATIONS_MAX):
        node.put("/v1/txn", operations[at:at + OPERATIONS_MAX])


def type_in(tab, selector, text):
    tab.click(selector)
    tab.press(*text)


ROOT = {"X-Consul-Token": "root"}


def secure_node(binary, **config):
    """A development agent with default-deny ACLs and the token "root"."""
    return Node(binary, "-node=one", config={"acl": {
        "enabled": True, "default_policy": "deny",
        "tokens": {"master": "root", "agent": "root"}}, **config}).start()


def value_of(tab, selector="textarea"):
    return tab.js("return document.querySelector(arguments[0])?.value",
                  selector)


def stored_keys(node):
    found = node.http("GET", "/v1/kv/?recurse", headers=ROOT)
    return {entry["Key"]: base64.b64decode(entry["Value"] or "").decode()
            for entry in (found.json() if found.status == 200 else [])}


def double_click(tab, text):
    """Two clicks that the page cannot tell from separate ones."""
    until(f"a button {text!r}", lambda: tab.js("""
      const button = [...document.querySelectorAll('button')].findLast(
        one => one.innerText.trim() === arguments[0] && !one.disabled);
      button?.click();
      button?.click();
      return Boolean(button);""", text))


class SlowNetwork:
    """Holds back the page's writes until `release`."""

    def __init__(self, tab, loses_response=False):
        self.tab = tab
        tab.js("""
          const loses = arguments[0], direct = window.fetch;
          const gate = new Promise(done => {
            window.release = () => { window.fetch = direct; done(); };
          });
          window.held = 0;
          window.fetch = async (url, options) => {
            if (options.method === 'GET' || /authorize|dry-run/.test(url)
                || String(options.body).includes('"Verb":"get"'))
              return direct(url, options);
            window.held++;
            await gate;
            const response = await direct(url, options);
            if (loses) throw new TypeError('Failed to fetch');
            return response;
          };""", loses_response)

    def await_write(self):
        until("a write is sent", lambda: self.tab.js("return window.held"))

    def release(self):
        self.await_write()
        self.tab.js("window.release()")
