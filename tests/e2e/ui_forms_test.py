#!/usr/bin/env python3
"""The web UI's login, token form, value editor and paging of changes."""

from browser import CONTROL, check_console
from node import Node, check, contains, equal, main, test, text64, until
from ui_pages import in_transactions, look_at, register, see, see_with, select

ROOT = {"headers": {"X-Consul-Token": "root"}}
VALID = "No syntax errors"
SYNTAX = {
    "YAML": [
        ("a:\n- b: 1\n  c: [x, {y: 'it''s'}]\n- &d e\nf: |\n  g: h: i\n"
         "j: http://k # l\nm: long\n  text\n---\na: !Ref b\n", VALID),
        ("a: &a {b: 1}\nc:\n  <<: *a\n  <<: {d: 2}", VALID),
        ("a:\n    b: 1\n  c: 2", "Line 3: bad indentation"),
        ("a: 1\n  b: 2", "Line 2: bad indentation"),
        ("a:\n\tb: 1", "Line 2: tab"), ("a: 1\na: 2", "Line 2: duplicate"),
        ("a: 1\nb", "can not read a block mapping"),
        ('a: "b', "within a double quoted scalar"),
        ("a: [b\nc: 1", "Line 2: missed comma"), ("a: *b", "alias"),
        ("a: b: c", "Line 1: bad indentation"),
        ('a: "\\q"', "Line 1: unknown escape")],
    "HCL": [
        ('a "b" {\n  c = ["${d("e")}", 1] # }\n  f = <<EOF\n{ "\nEOF\n}\n'
         "g = { for h in i : h => h == 1 }", VALID),
        ("a {\n  b = 1", "Line 1: “{” is not closed"),
        ("a = 1\nb 2", "Line 2: expected “=”"), ("a =\n", "expected a value"),
        ('a = "b', "unterminated string"), ("a = [1}", "unexpected “}”"),
        ("a = <<EOF\nb", "unterminated heredoc")]}


@test("a login holds in a new tab, and a token gets identities and an expiry")
def tokens(binary):
    node = Node(binary, config={"acl": {
        "enabled": True, "default_policy": "deny",
        "tokens": {"master": "root"}}}).start()
    tab = see(node, "", "You are not logged in")
    contains(tab.text(".verdict"), "Not fully checked")
    tab.click_text("Log in")
    tab.fill("dialog input[name=token]", "root")
    tab.click_text("Use token")
    handle = tab.call("POST", "/window/new", {"type": "tab"})["handle"]
    tab.call("DELETE", "/window")
    tab.call("POST", "/window", {"handle": handle})
    see(node, "dc1/access/tokens?new", "global-management")
    tab.fill("[name=Description]", "deploy bot")
    tab.click("[name=Policies][value=global-management]")
    tab.click_text("Add a node identity")
    tab.fill("[name=NodeName]", "host-1")
    tab.fill("[name=Datacenter]", "dc1")
    tab.click_text("Add a service identity")
    tab.fill("[name=ServiceName]", "web")
    tab.fill("[name=ExpirationTTL]", "1h")
    look_at(tab, "token")
    tab.click_text("Create")
    tab.until_text("node: host-1\nservice: web\nglobal-management")
    token = node.get(f"/v1/acl/token/{tab.path().rsplit('/')[-1]}", **ROOT)
    check(token.get("ExpirationTime"), "the token never expires")
    tab.click_text("Copy")
    tab.until_text("Copied the secret ID", ".said")
    tab.click("[name=Segment]")
    tab.press(CONTROL, "v")
    tab.click_text("Test")
    tab.until_text(token["SecretID"])
    tab.click_text("Tokens")
    tab.until_text("node: host-1", "tbody")
    node.put(f"/v1/kv/a?token={token['SecretID']}", "1")
    see(node, "dc1/changes?kind=key", "“deploy bot”,")
    tab.click(".account")
    tab.click_text("Log out")
    tab.until_text("You are not logged in")
    equal(tab.js("return localStorage.length + sessionStorage.length"), 0)
    check_console(tab)


@test("YAML and HCL values are highlighted and validated")
def syntax(binary):
    node = Node(binary).start()
    for language, cases in SYNTAX.items():
        node.put(f"/v1/kv/{language}", cases[0][0])
        tab = see(node, f"dc1/kv/{language}", f"Kind\n{language}")
        equal(tab.text(".value .syntax-name"), "a")
        tab.press("e")
        tab.until_has("textarea")
        for text, message in cases:
            tab.js("const area = document.querySelector('textarea');"
                   "area.value = arguments[0];"
                   "area.dispatchEvent(new Event('input'))", text)
            tab.until_text(message, "form [role=status]")
            equal(tab.text(".editor pre"), text, "the highlighted copy")
        tab.keep_picture(f"editor-{language}")
        tab.click_text("Save")
        contains(until("a question", tab.question), f"not valid {language}")
        tab.call("POST", "/alert/accept")
        tab.until_gone("textarea")
    check_console(tab)


@test("changes reach back to the start of the journal, without check output")
def older_changes(binary):
    node = Node(binary).start()
    in_transactions(node, [
        {"KV": {"Verb": "set", "Key": f"k{i}", "Value": text64("v")}}
        for i in range(1200)])
    tab = see(node, "dc1/changes?kind=key", "The newest")
    tab.click_text("Load older changes")
    tab.until_text("1\u202f200 changes")
    see(node, "dc1/changes?kind=check", "serfHealth")
    for output in "first", "second":
        node.put("/v1/catalog/register", {
            "Node": "host", "Address": "10.0.0.1",
            "Check": {"Name": "disk", "Output": output}})
    register(node, "host", "web", "passing")
    tab.until_text("it is passing")
    check("second" not in tab.text(), "check output is shown by default")
    tab.click("[name=check-output]")
    tab.until_text("first → second")


@test("long tags are shown whole or counted, and filter instances")
def tags(binary):
    node = Node(binary).start()
    names = [f"traefik.http.routers.r{i}.tls=true" for i in range(5)]
    register(node, "a", "web", ID="web-1", Tags=names)
    register(node, "b", "web", ID="web-2")
    for page in "services", "services/web":
        tab = see(node, f"dc1/{page}", f"{names[0]}\n+4 more")
        check(tab.js("return [...document.querySelectorAll('td.tags')].every("
                     "cell => cell.scrollWidth <= cell.clientWidth)"), "cut")
    select(tab, "tag", names[4])
    tab.until_text(names[4], "tr.details")
    equal(tab.count(".expander"), 1, "instances with the tag")


@test("a template is written, previewed, linked to a token and explained")
def policy_templates(binary):
    node = Node(binary, config={"acl": {
        "enabled": True, "default_policy": "deny",
        "tokens": {"master": "root"}}}).start()
    tab = see_with("root", node, "dc1/access/templates", "builtin/dns")
    look_at(tab, "templates")
    tab.click_text("New policy template …")
    tab.fill("[name=TemplateName]", "app")
    tab.click_text("Create")
    tab.until_text("Preview the saved rules")
    tab.fill("input[name=name]", "web")
    tab.click_text("Preview")
    tab.until_text('key_prefix "apps/web/"')
    look_at(tab, "template")
    see(node, "dc1/access/templates/builtin/node", 'node "{{.Name}}"')
    see(node, "dc1/access/tokens?new", "global-management")
    tab.click_text("Add a templated policy")
    select(tab, "TemplateName", "app")
    tab.fill("[name='TemplateVariables.name']", "web")
    tab.click_text("Create")
    tab.until_text("app: web")
    tab.fill("[name=Segment]", "apps/web/a")
    tab.click_text("Test")
    tab.until_text("from templated policy app (name=web)")
    look_at(tab, "explained")


main()
