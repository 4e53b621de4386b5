#!/usr/bin/env python3
"""Every field of the service mesh changes the configuration of a real Envoy, or
is rejected by name. The rows are in mesh_fields/.

`--only 'rows of routing'` runs one module. PRAETOR_FIELD selects the rows whose
field contains a text. PRAETOR_DUMP names a file for the config dump of the last
row that fails."""

import contextlib
import copy
import functools
import importlib
import json
import os
import pathlib
import pkgutil
import re

import mesh_fields
from mesh_field_names import all_fields
from mesh_fields import Adds, Bootstraps, Invalid, Rejected, Removes, Warned
from node import Node, check, contains, equal, main, run, test, until
from proxies import Sidecar, envoy, state_of

MODULES = {module.name: importlib.import_module(f"mesh_fields.{module.name}")
           for module in pkgutil.iter_modules(mesh_fields.__path__)}
# The parts of a config dump that are not in force, or not from the agent.
NOT_IN_FORCE = {"bootstrap", "static_clusters", "static_listeners",
                "draining_state", "warming_state", "error_state",
                "last_updated", "version_info"}


def with_value(document, steps, value):
    if not steps:
        return copy.deepcopy(value)
    if steps[0].startswith("["):
        key = int(steps[0][1:-1] or 0)
        document = document or []
        document += [None] * (key + 1 - len(document))
    else:
        key = steps[0].strip("{}") or "*"
        document = {key: None, **(document or {})}
    document[key] = with_value(document[key], steps[1:], value)
    return document


def compact(text):
    document = json.loads(text, object_pairs_hook=lambda pairs: {
        key: value for key, value in pairs if key not in NOT_IN_FORCE})
    return json.dumps(document, separators=(",", ":")).replace('"', "")


class Fixture(contextlib.ExitStack):
    """An agent, the documents that it has, and the Envoys of its proxies."""

    def __init__(self, binary, home, module):
        super().__init__()
        self.node = Node(binary, "-log-level=info", config={
            "enable_central_service_config": True}).start()
        self.scene = getattr(module, "SCENE", {})
        self.proxy = getattr(module, "PROXY", "web-proxy")
        self.variables = {"$ADDRESS": self.node.address, "$HOME": str(home)}
        if hasattr(module, "prepare"):
            self.variables |= module.prepare(self.node) or {}
        self.names = mesh_fields.DEFAULT_NAMES | dict(
            field.split(".")[0].split("/")
            for field in reversed(self.scene) if "/" in field)
        self.stored = {}
        self.envoys = {}
        self.dump = ""

    def expand(self, text):
        for name, value in self.variables.items():
            text = text.replace(name, json.dumps(value)[1:-1])
        return text

    def documents(self, *layers):
        documents = {}
        for layer in mesh_fields.BASE_SCENE, self.scene, *layers:
            for field, value in layer.items():
                head, *steps = re.findall(r"\[\d*\]|{.*?}|[^.[{]+", field)
                kind, _, name = head.partition("/")
                key = kind, name or self.names[kind]
                documents[key] = with_value(documents.get(key), steps, value)
        return documents

    def write(self, kind, name, document):
        if kind == "registration":
            path, header = "/v1/agent/service/register", {"ID": name}
            removal = "PUT", f"/v1/agent/service/deregister/{name}"
        else:
            path, header = "/v1/config", {"Kind": kind}
            removal = "DELETE", f"/v1/config/{kind}/{name}"
        if document is None:
            return self.node.http(*removal)
        return self.node.http("PUT", path, self.expand(json.dumps(
            {"Name": name, **header, **document})))

    def store(self, *layers):
        """Returns the errors. Entries depend on one another, so a failed write
        is repeated as long as another one succeeds."""
        documents = self.documents(*layers)
        while True:
            pending = [key for key in self.stored | documents
                       if self.stored.get(key) != documents.get(key)]
            errors = []
            for key in pending:
                response = self.write(*key, documents.get(key))
                if response.status == 200:
                    self.stored[key] = documents.get(key)
                else:
                    errors.append(response.text)
            if len(errors) == len(pending):
                return "\n".join(errors)

    def wait_for_envoy(self, proxy, pattern, matches):
        if proxy not in self.envoys:
            self.envoys[proxy] = self.enter_context(Sidecar(
                self.node, "", len(self.envoys), f"-proxy-id={proxy}",
                envoy_flags=("--drain-time-s", "0")))

        def is_current():
            return state_of(self.node, proxy)["Status"] == "up-to-date"

        def is_accepted():
            if not is_current():
                return False
            self.dump = compact(self.envoys[proxy].ask_admin(
                "/config_dump?include_eds") or "{}")
            return (bool(re.search(pattern, self.dump)) == matches
                    and is_current())

        try:
            until(f"Envoy {'has' if matches else 'lacks'} {pattern}",
                  is_accepted)
        except AssertionError as error:
            state = state_of(self.node, proxy)
            raise AssertionError(
                f"{error} ({state['Status']} {state['Error']})") from None

    def wait_for_bootstrap(self, proxy, pattern, matches):
        def bootstrap():
            text = self.node.cli(
                "connect", "envoy", f"-proxy-id={proxy}", "-bootstrap",
                f"-admin-bind={self.node.address}:18999").ok().out
            self.dump = compact(text)
            return bool(re.search(pattern, self.dump)) == matches and text

        text = until(f"the bootstrap {'has' if matches else 'lacks'} {pattern}",
                     bootstrap, every=0.2)
        if matches:
            run(envoy(), "--mode", "validate", "--config-yaml", text).ok()

    def check_warning(self, row):
        equal(self.store(), "", "the error")
        self.wait_for_envoy(self.proxy, "", True)
        start = len(self.node.log())
        equal(self.store(row.given, {row.field: row.value}), "", "the error")
        warning = row.error or re.findall(r"\w+", row.field)[-1]
        until(f"a warning with {warning}",
              lambda: warning in self.node.log()[start:])
        until("Envoy's response",
              lambda: state_of(self.node, self.proxy)["Status"] != "behind")
        equal(self.store(), "", "the error")
        self.wait_for_envoy(self.proxy, "", True)
        log = self.node.log()[start:]
        check("proxy rejected" not in log, log)

    def check_row(self, row):
        if isinstance(row, Warned):
            self.check_warning(row)
        elif isinstance(row, Rejected):
            contains(self.store(row.given, {row.field: row.value}),
                     row.error or re.findall(r"\w+", row.field)[-1],
                     f"the error for {row.value!r}")
        elif isinstance(row, Adds):
            wait = (self.wait_for_bootstrap if isinstance(row, Bootstraps)
                    else self.wait_for_envoy)
            # The value is removed last, so that the change that is observed
            # cannot be a late effect of `given`.
            for change in {**row.along, row.field: row.value}, {}:
                equal(self.store(row.given, change), "", "the error")
                wait(row.proxy or self.proxy, self.expand(row.pattern),
                     bool(change) != isinstance(row, Removes))


def check_rows(module, binary, home):
    failed = []
    with Fixture(binary, home, module) as fixture:
        for row in module.ROWS:
            try:
                if os.environ.get("PRAETOR_FIELD", "") in row.field:
                    fixture.check_row(row)
            except AssertionError as error:
                print(f"{row.field}: {error}", flush=True)
                failed.append(row.field)
                if path := os.environ.get("PRAETOR_DUMP"):
                    pathlib.Path(path).write_text(fixture.dump)
    equal(failed, [], "the rows that fail")


def plain_path(field):
    return re.sub(r"/[^.]*|\[\d*\]|{.*?}", "", field) + "."


@test("every field has a row")
def complete():
    rows = [(plain_path(row.field), isinstance(row, Adds))
            for module in MODULES.values() for row in module.ROWS
            if not isinstance(row, Invalid)]

    def has_row(field):
        return any(path.startswith(field)
                   or (not has_effect and field.startswith(path))
                   for path, has_effect in rows)

    fields = all_fields()
    check("service-router.Routes[].Match.HTTP.Header[].Name" in fields
          and "registration.Proxy.AccessLogs.Path" in fields,
          "failed to read the field tables")
    missing = [field for field in fields if not has_row(plain_path(field))]
    check(not missing, "fields without a row:\n" + "\n".join(missing))


for area, rows_module in MODULES.items():
    test(f"the rows of {area} hold", extended=True)(
        functools.partial(check_rows, rows_module))

if __name__ == "__main__":
    main()
