"""Drives kubectl and Helm inside the cluster that the script `cluster` runs."""

import base64
import contextlib
import http.client
import itertools
import json
import os
import pathlib
import ssl
import tempfile
import threading

from builds import do
from node import Answer, check, equal, run, until

SECONDS = 300
NODE_ADDRESS = "192.0.2.1"
HERE = pathlib.Path(__file__).parent


def kubectl(line, *more, stdin=""):
    return run("kubectl", *line.split(), *more, stdin=stdin,
               seconds=SECONDS + 30).ok().out


def helm(line):
    return run("helm", *line.split(), seconds=SECONDS + 30)


def chart():
    return next(pathlib.Path.home().glob("praetor-*.tgz"))


def get(what):
    return json.loads(kubectl(f"get {what} -o json"))


def wait(what, condition):
    return until(what, condition, SECONDS, 1)


def apply(manifest, **fields):
    text = (HERE / "manifests" / manifest).read_text()
    for name, value in fields.items():
        text = text.replace(f"@{name}@", str(value))
    kubectl("apply -f -", stdin=text)


def add_volumes(count):
    for _ in range(count):
        path = tempfile.mkdtemp(dir="/var/lib")
        apply("volume.yaml", name=f"v{os.urandom(6).hex()}", path=path)


def pods():
    return {pod["metadata"]["name"]: pod for pod in get("pods")["items"]}


def is_ready(pod):
    return "deletionTimestamp" not in pod["metadata"] and any(
        condition["type"] == "Ready" and condition["status"] == "True"
        for condition in pod["status"].get("conditions", []))


def until_ready(prefix, count):
    """Waits until exactly `count` pods have the prefix, and all are ready."""
    wait(f"{count} ready pods {prefix}*", lambda: [True] * count == [
        is_ready(pod) for name, pod in pods().items()
        if name.startswith(prefix)])


def delete(what):
    kubectl(f"delete --wait=false {what}")


def log_of(pod):
    return do("kubectl", "logs", *pod.split())[1]


def address_of(what):
    found = get(what)
    return found["spec"].get("clusterIP") or found["status"]["podIP"]


@contextlib.contextmanager
def namespace(name):
    """Selects a new namespace that enforces the restricted profile."""
    kubectl(f"create namespace {name}")
    kubectl(f"label namespace {name}",
            "pod-security.kubernetes.io/enforce=restricted")
    kubectl(f"config set-context --current --namespace={name}")
    try:
        yield
    except Exception:
        print(kubectl("get pods -o wide"),
              kubectl("get events --field-selector=type=Warning")[-4000:])
        for pod in pods():
            print(f"== {pod}\n{log_of(f'{pod} --all-containers --tail=40')}")
        raise
    finally:
        kubectl("delete statefulsets,daemonsets,services,pods --all",
                "--wait=false", "--grace-period=1")


class Release:
    """The chart under the name praetor, with a management token."""

    def __init__(self, *values, is_template=False):
        add_volumes(3)
        options = " ".join(f"--set={value}" for value in
                           ("image.pullPolicy=Never", *values))
        if is_template:
            kubectl("apply -f -", stdin=helm(
                f"template praetor {chart()} --skip-tests {options}").ok().out)
            until_ready("praetor-server", 3)
        else:
            helm(f"install praetor {chart()} --wait {options}").ok()
        self.address = address_of("service/praetor-ui")
        self.token = json.loads(self.cli(
            "acl token create -policy-name=global-management -format=json"
        ))["SecretID"]
        self.tls = ssl.create_default_context(cadata=self.ca())
        self.tls.check_hostname = False  # the test connects by address
        wait("the Service", lambda: self.http("GET", "/ui/").status == 200)

    def cli(self, line, server=0):
        return kubectl(f"exec praetor-server-{server} -- praetor {line}")

    def ca(self):
        return get("configmap/praetor-server-ca")["data"]["ca.crt"]

    def secret(self, key):
        data = get("secret/praetor-server-tokens").get("data", {})
        return base64.b64decode(data.get(key, "")).decode()

    def http(self, method, path, body=None, address=None):
        """The status is 0 if the connection fails."""
        connection = http.client.HTTPSConnection(
            address or self.address, timeout=10, context=self.tls)
        try:
            connection.request(method, path, body and json.dumps(body),
                               {"X-Consul-Token": self.token})
            response = connection.getresponse()
            return Answer(response.status, response.headers, response.read())
        except (OSError, http.client.HTTPException) as error:
            return Answer(0, {}, str(error).encode())
        finally:
            connection.close()

    def put(self, path, body):
        return self.http("PUT", f"/v1/{path}", body).ok()

    def upgrade(self, values, replicas=3):
        helm(f"upgrade praetor {chart()} --reuse-values --wait --set={values}"
             ).ok()
        until_ready("praetor-server", replicas)

    def check_voters(self, count):
        rows = self.cli("operator raft list-peers").splitlines()[1:]
        equal(sorted((row.split()[0], row.split()[4]) for row in rows),
              [(f"praetor-server-{i}", "true") for i in range(count)])

    def until_doctor_passes(self):
        try:
            until("helm test", lambda: helm("test praetor").code == 0, 90, 3)
        except AssertionError:
            helm("test praetor --logs").ok()

    @contextlib.contextmanager
    def writing(self, prefix, keeps_quorum=True):
        """Writes during the block, and checks the acknowledged keys on every
        server afterwards."""
        written, errors, done = set(), set(), threading.Event()

        def write():
            for number in itertools.count():
                response = self.http("PUT", f"/v1/kv/{prefix}/{number}", "x")
                if response.status == 200:
                    written.add(f"{prefix}/{number}")
                else:
                    errors.add(response.text)
                if done.wait(0.05):
                    return

        writer = threading.Thread(target=write)
        writer.start()
        try:
            wait("a write", lambda: written)
            yield
            before = len(written)
            wait("another write", lambda: len(written) > before)
        finally:
            done.set()
            writer.join()
        print(f"{prefix}: {len(written)} writes, errors: {sorted(errors)}")
        check(not keeps_quorum or "No cluster leader" not in str(errors),
              "the cluster had no leader")
        for i in range(get("statefulset/praetor-server")["spec"]["replicas"]):
            until(f"server {i} has all writes", lambda i=i: written <= set(
                self.cli(f"kv get -stale -keys {prefix}/", i).split()))
