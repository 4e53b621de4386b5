"""Runs a real Vault."""

import contextlib
import functools
import http.client
import json
import pathlib
import shutil
import ssl
import subprocess
import tempfile

import hashicorp
from isolation import isolate_network
from migrating import install_consul
from node import (DEADLINE, Skipped, check, random_address, until)

INSTALLATION = tempfile.TemporaryDirectory(prefix="praetor-vault-")
SLOW = 120  # seconds

# The permissions that docs/vault.md lists for a root that already exists.
POLICY = """
path "root/root/sign-intermediate" { capabilities = ["update"] }
path "leaves/*" { capabilities = ["create", "read", "update", "delete"] }
"""


@functools.cache
def vault_program():
    program = shutil.which("vault") or hashicorp.install(
        "vault", pathlib.Path(INSTALLATION.name)) / "bin/vault"
    with contextlib.suppress(Skipped):
        install_consul()  # while this process still has a network
    isolate_network()
    return program


class Vault(contextlib.AbstractContextManager):
    """A development server, unless it gets a configuration in HCL."""

    def __init__(self, home, config=None, tls=False):
        self.address, self.token = random_address(), "root"
        self.host = f"{self.address}:8200"
        self.url = f"{'https' if tls else 'http'}://{self.host}"
        self.ca_file = home / "vault-ca.pem" if tls else None
        flags = ["-dev", "-dev-no-store-token", "-dev-root-token-id=root",
                 f"-dev-listen-address={self.host}"]
        if tls:
            flags += ["-dev-tls", f"-dev-tls-cert-dir={home}"]
        if config:
            (home / "vault.json").write_text(json.dumps({
                "listener": {"tcp": {"address": self.host, "tls_disable": 1}},
                "api_addr": self.url, "disable_mlock": True}))
            (home / "vault.hcl").write_text(config)
            flags = [f"-config={home}/vault.json", f"-config={home}/vault.hcl"]
        self.ready_path = "sys/seal-status" if config else "sys/mounts/secret"
        self.process = subprocess.Popen(
            [vault_program(), "server", *flags], stdout=subprocess.DEVNULL,
            stderr=subprocess.DEVNULL,
            env={"HOME": home, "CHECKPOINT_DISABLE": "1"})

    def __enter__(self):
        with contextlib.ExitStack() as cleanup:
            cleanup.push(self)
            until("Vault starts", lambda: self.answers(self.ready_path), SLOW)
            cleanup.pop_all()
        return self

    def __exit__(self, *_):
        self.process.kill()
        self.process.wait()

    def call(self, path, method=None, **body):
        client = http.client.HTTPConnection(self.host, timeout=DEADLINE)
        if self.ca_file:
            context = ssl.create_default_context(cafile=self.ca_file)
            context.check_hostname = False
            client = http.client.HTTPSConnection(self.host, context=context)
        with contextlib.closing(client):
            client.request(method or ("POST" if body else "GET"), f"/v1/{path}",
                           json.dumps(body), {"X-Vault-Token": self.token})
            reply = client.getresponse()
            text = reply.read()
        check(reply.status < 300, f"{path}: {reply.status} {text}")
        return json.loads(text or "{}")

    def answers(self, path, **body):
        with contextlib.suppress(OSError, AssertionError):
            return self.call(path, **body)
        return None

    def certificate(self, mount):
        return self.call(f"{mount}/cert/ca")["data"]["certificate"].strip()

    def create_root(self):
        for mount in ("root", "leaves"):
            self.call(f"sys/mounts/{mount}", type="pki")
        self.call("root/root/generate/internal", common_name="company")
        self.call("sys/policies/acl/mesh", policy=POLICY)

    def shorten_intermediates(self, ttl):
        self.call("sys/mounts/root/tune", max_lease_ttl=ttl,
                  default_lease_ttl=ttl)

    def shared_parts(self, *more):
        """What another cluster needs of the intermediate engine."""
        return [self.call(path)["data"] for path in (
            "leaves/config/issuers", "leaves/issuer/default",
            "sys/mounts/leaves/tune", *more)]

    def ca_config(self, **more):
        return {"address": self.url, "token": "root", "root_pki_path": "root",
                "intermediate_pki_path": "leaves", **more}

    def connect(self, **more):
        return {"connect": {"enabled": True, "ca_provider": "vault",
                            "ca_config": self.ca_config(**more)}}
