#!/usr/bin/env python3
"""A real Nomad registers services, renders templates and runs an ingress
gateway, against an agent whose only gRPC port uses TLS. It also runs services
with transparent proxies. Its settings and ACLs are those of docs/nomad.md."""

import contextlib
import os
import shutil
import subprocess

import hashicorp
from builds import SOURCES
from guarded_mesh import ManagedNode
from integration_page import DEFAULT_DENY, IntegrationPage
from jwt_issuer import ROOT
from node import Skipped, clean_environment, equal, main, run, test, until
from pods import APP_UID, BRIDGE_ADDRESS, create_bridge
from proxies import Service, Sidecar, answers, envoy, intend, register

PATIENCE = 180  # seconds

# In its own mount and PID namespaces, Nomad leaves the host's cgroups and
# mounts alone, and its tasks end with it.
ISOLATED = ["unshare", "--mount", "--pid", "--kill-child", "--mount-proc",
            "sh", "-c", "umount -R /sys/fs/cgroup; mount -t tmpfs none /run && "
            'mount -t tmpfs none /var/lib && exec "$@"', "sh"]

AGENT = """
data_dir = "%(home)s/data"
bind_addr = "%(address)s"
disable_update_check = true
region = "%(region)s"
advertise { http = "%(address)s" rpc = "%(address)s" serf = "%(address)s" }
server { enabled = true bootstrap_expect = 1 heartbeat_grace = "5m" }
client {
  enabled = true
  servers = ["%(address)s"]
  network_interface = "%(interface)s"
  cni_path = "%(home)s/cni"
  cpu_total_compute = 20000
  options {
    "fingerprint.denylist" = "env_aws,env_gce,env_azure,env_digitalocean,vault"
    "driver.allowlist" = "raw_exec"
  }
}
plugin "raw_exec" { config { enabled = true } }
"""

JOB = """
job "shop" {
  group "worker" {
    task "worker" {
      driver = "raw_exec"
      config {
        command = "/bin/sleep"
        args = ["3600"]
      }
      consul {}
      template {
        destination = "local/color"
        change_mode = "noop"
        data = "{{ key `color` }}"
      }
      service {
        name = "worker"
        check {
          type = "script"
          command = "/bin/cat"
          args = ["${NOMAD_TASK_DIR}/color"]
          interval = "1s"
          timeout = "30s"
        }
      }
    }
  }
  group "ingress" {
    network {
      mode = "host"
      port "ready" {}
    }
    service {
      name = "ingress"
      port = "ready"
      connect {
        gateway {
          proxy {
            envoy_gateway_no_default_bind = true
            envoy_gateway_bind_addresses "own" {
              address = "%(address)s"
              port = 9000
            }
          }
          ingress {
            tls { enabled = false }
            listener {
              port = 9000
              protocol = "tcp"
              service { name = "db" }
            }
          }
        }
        sidecar_task {
          # On the host's network, Nomad ignores grpc_address.
          env { CONSUL_GRPC_ADDR = "%(address)s:8503" }
          driver = "raw_exec"
          config {
            command = "%(envoy)s"
            args = ["-c", "${NOMAD_SECRETS_DIR}/envoy_bootstrap.json",
                    "--concurrency", "1", "--disable-hot-restart"]
          }
        }
      }
    }
  }
}
"""

# The task calls db, for which the job declares no upstream.
TRANSPARENT_JOB = """
job "shop" {
  group "web" {
    network { mode = "bridge" }
    service {
      name = "web"
      port = 8080
      connect {
        sidecar_service {
          proxy {
            transparent_proxy { uid = "0" }
          }
        }
        sidecar_task {
          driver = "raw_exec"
          config {
            command = "/bin/sh"
            args = ["-c", <<-END
              cd ${NOMAD_ALLOC_DIR}/.. && exec %(envoy)s --concurrency 1 \\
                -c ${NOMAD_SECRETS_DIR}/envoy_bootstrap.json \\
                --disable-hot-restart
              END
            ]
          }
        }
      }
    }
    task "web" {
      driver = "raw_exec"
      config {
        command = "/usr/bin/setpriv"
        args = ["--reuid=%(uid)s", "/bin/sh", "-c", <<-END
          while sleep 0.3; do
            ip=$(dig +short @%(address)s db.virtual.consul | grep ^240) &&
              curl -qs --noproxy '*' $ip/from-web
          done
          END
        ]
      }
    }
  }
}
"""


@contextlib.contextmanager
def nomad_agent(node, home, job_file=JOB, interface="lo"):
    """Yields a function that runs a Nomad command."""
    if run(*ISOLATED, "true").code != 0:
        raise Skipped("needs root, for mount and PID namespaces")
    nomad = hashicorp.install("nomad", home) / "bin/nomad"
    values = {"home": home, "address": node.address, "envoy": envoy(),
              "interface": interface, "uid": APP_UID,
              "region": node.get("/v1/agent/self")["Config"]["Datacenter"]}
    (home / "nomad.d").mkdir()
    (home / "nomad.d/agent.hcl").write_text(AGENT % values)
    page = IntegrationPage("nomad.md", node)
    for name in "nomad.hcl", "tls.hcl":
        (home / "nomad.d" / name).write_text(
            page.file(name).replace("/etc/nomad.d", str(home)))
    (home / "job.hcl").write_text(job_file % values)
    (home / "consul").symlink_to(node.binary)  # for `consul connect envoy`
    variables = {"CHECKPOINT_DISABLE": "1", "HOME": str(home),
                 "TMPDIR": str(home), "PATH": f"{home}:{os.environ['PATH']}",
                 "NOMAD_ADDR": f"http://{node.address}:4646"}
    with open(home / "nomad.log", "wb") as log, subprocess.Popen(
            [*ISOLATED, nomad, "agent", f"-config={home}/nomad.d"],
            stdout=log, stderr=log,
            env=clean_environment(**variables)) as process:
        try:
            wait_for_nomad(node)
            run(nomad, *page.command("nomad setup consul"), seconds=PATIENCE,
                CONSUL_HTTP_ADDR=f"{node.address}:8500", CONSUL_HTTP_TOKEN=ROOT,
                **variables).ok()
            yield lambda *words: run(nomad, *words, seconds=PATIENCE,
                                     **variables).ok()
        except AssertionError:
            task_logs = home.glob("data/alloc/*/alloc/logs/*.stderr.0")
            for path in (home / "nomad.log", *task_logs):
                print(f"{path.name} ends with: {path.read_text()[-3000:]}")
            raise
        finally:
            process.kill()


def wait_for(what, condition):
    until(what, condition, PATIENCE, every=0.25)


def start_tls_agent(binary, home, address=None, **config):
    ca_file = f"{home}/consul-agent-ca.pem"
    node = ManagedNode(binary, config={
        "ca_file": ca_file, "cert_file": f"{home}/dc1-server-consul-0.pem",
        "key_file": f"{home}/dc1-server-consul-0-key.pem",
        "ports": {"https": 8501, "grpc": -1, "grpc_tls": 8503},
        "check_update_interval": "0s", **DEFAULT_DENY, **config})
    node.address = address or node.address
    with contextlib.chdir(home):
        if not os.path.exists(ca_file):
            run(binary, "tls", "ca", "create").ok()
        run(binary, "tls", "cert", "create", "-server",
            f"-additional-ipaddress={node.address}").ok()
    node.start()
    wait_for("the management token",
             lambda: node.http("GET", "/v1/acl/token/self").status == 200)
    return node, ca_file


def wait_for_nomad(node):
    # Nomad registers its services first, which pass until they have checks.
    wait_for("Nomad's own checks pass", lambda: [
        check["Status"] for check in node.get("/v1/health/checks/nomad")
    ] == ["passing"] * 3)


@test("Nomad runs a job with a check, a template and an ingress gateway")
def job(binary, home):
    node, ca_file = start_tls_agent(binary, home)
    node.put("/v1/kv/color", "blue")
    register(node, "db", 8080, 21000)
    intend(node, "ingress", "db", "allow")

    def check_outputs():
        return [check["Output"]
                for check in node.get("/v1/health/checks/worker")]

    with nomad_agent(node, home) as nomad, Service(node, "db", 8080), \
            Sidecar(node, "db", 0, f"-grpc-ca-file={ca_file}", token=ROOT):
        nomad("job", "run", "-detach", home / "job.hcl")
        wait_for("the template", lambda: check_outputs() == ["blue"])
        node.put("/v1/kv/color", "green")
        wait_for("the changed key", lambda: check_outputs() == ["green"])
        wait_for("the gateway", lambda: answers(node, 9000) == "db /")
        nomad("job", "stop", "-detach", "shop")
        wait_for("the deregistration", lambda: {"worker", "ingress"}.isdisjoint(
            node.get("/v1/catalog/services")))


@test("Nomad runs jobs in two datacenters, also while the primary is down")
def federated(binary, home):
    worker = JOB.split('  group "ingress"', maxsplit=1)[0] + "}"
    east, west = home / "east", home / "west"
    east.mkdir()
    west.mkdir()
    primary, _ = start_tls_agent(binary, east)
    for file in east.glob("consul-agent-ca*"):
        shutil.copy(file, west)
    secondary, _ = start_tls_agent(
        binary, west, datacenter="dc2", primary_datacenter="dc1",
        retry_join_wan=[primary.address],
        acl=DEFAULT_DENY["acl"] | {"enable_token_replication": True})

    def run_job(nomad, node, color):
        def logins():
            return node.get("/v1/acl/tokens?authmethod=nomad-workloads")

        node.put("/v1/kv/color", color)
        nomad("job", "run", "-detach", east / "job.hcl")
        wait_for(f"the {color} job", lambda: [color] == [
            check["Output"] for check in node.get("/v1/health/checks/worker")])
        equal({token["Local"] for token in logins()}, {True})
        nomad("job", "stop", "-purge", "-detach", "shop")
        wait_for("the deregistration",
                 lambda: not node.get("/v1/health/checks/worker"))

    with nomad_agent(primary, east, worker) as first, \
            nomad_agent(secondary, west, worker) as second:
        run_job(first, primary, "blue")
        run_job(second, secondary, "green")
        primary.kill()
        run_job(second, secondary, "red")


# This test is the last, because it leaves the process without a network.
@test("Nomad's transparent_proxy block reaches a service by its virtual IP")
def transparent_proxy(binary, home):
    envoy()
    hashicorp.install("nomad", home)
    shutil.copytree(hashicorp.install("cni", home) / "lib/cni", home / "cni")
    shutil.copy(SOURCES / "python/consul_cni.py", home / "cni/consul-cni")
    create_bridge()
    node, ca_file = start_tls_agent(binary, home, BRIDGE_ADDRESS,
                                    default_intention_policy="deny")
    register(node, "db", 8080, 19500)  # below Nomad's dynamic ports
    intend(node, "web", "db", "allow")
    with nomad_agent(node, home, TRANSPARENT_JOB, "pods") as nomad, \
            Service(node, "db", 8080) as db, \
            Sidecar(node, "db", 0, f"-grpc-ca-file={ca_file}", token=ROOT):
        nomad("job", "run", "-detach", home / "job.hcl")
        wait_for("a request to a virtual IP", lambda: any(
            headers["Host"].startswith("240.") for headers in db.seen))


if __name__ == "__main__":
    main()
