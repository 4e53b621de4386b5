"""The Helm chart and the images on a real cluster. Start this with `run`."""

import json
import pathlib
import re
import socket
import sys

from builds import do, running, succeed
from kube import (NODE_ADDRESS, Release, add_volumes, address_of, apply, chart,
                  delete, get, helm, is_ready, kubectl, log_of, namespace, pods,
                  until_ready, wait)
from node import check, contains, equal, main, run, test

SERVERS = "-l app.kubernetes.io/component=server"
RESTRICTED = {
    "pod_security": json.dumps({
        "runAsNonRoot": True, "runAsUser": 100, "runAsGroup": 1000,
        "fsGroup": 1000, "seccompProfile": {"type": "RuntimeDefault"}}),
    "container_security": json.dumps({
        "allowPrivilegeEscalation": False, "readOnlyRootFilesystem": True,
        "capabilities": {"drop": ["ALL"]}})}


def shell_tag(binary):
    return re.search(r" v(\S+)", run(binary, "version").out)[1] + "-shell"


def crash(pod):
    container = get(f"pod/{pod}")["status"]["containerStatuses"][0]
    succeed("ctr", "-n", "k8s.io", "tasks", "kill", "-s", "KILL",
            container["containerID"].removeprefix("containerd://"))


def lose_volume(ordinal):
    add_volumes(1)
    delete(f"pvc/data-praetor-server-{ordinal} pod/praetor-server-{ordinal}")


def uninstall():
    helm("uninstall praetor").ok()
    until_ready("praetor-server", 0)


@test("the schema rejects unknown and unsafe values")
def schema():
    helm(f"lint --strict {chart()} --set=client.enabled=true").ok()
    for value in ("server.replica=3", "server.replicas=2",
                  "server.config.leave_on_terminate=true"):
        contains(helm(f"template {chart()} --set={value}").err, "schema")
    contains(helm(f"template 1st {chart()}").err, "begin with a letter")
    manifests = helm(f"template {chart()} --set=server.antiAffinity=required")
    contains(kubectl("apply --dry-run=server -o yaml -f -",
                     stdin=manifests.ok().out), "requiredDuringScheduling")


@test("the DNS Service keeps servers that have no leader")
def dns_endpoints():
    manifests = helm(f"template {chart()}").ok().out.split("\n---\n")
    [service] = [text for text in manifests if "port: 53," in text]
    contains(service, "publishNotReadyAddresses: true")


@test("a default installation is secure, and replaces its published tokens")
def installation():
    with namespace("secure"):
        release = Release()
        release.check_voters(3)
        contains(helm("test praetor --logs").ok().out, "No problems found")
        contains(do("kubectl", "run", "root", "--image=none")[1], "PodSecurity")
        contains(release.cli("info"), "encrypted = true")
        equal(get("pdb/praetor-server")["status"]["disruptionsAllowed"], 1)
        pod = address_of("pod/praetor-server-0")
        equal(release.http("GET", "/", address=f"{pod}:8500").text,
              "[Errno 111] Connection refused")
        for secret in ("", release.secret("doctor-token")):
            release.token = secret
            equal(release.http("GET", "/v1/kv/a").status, 403)

        token, ca = release.secret("server-join-token"), release.ca()
        check(token not in log_of(f"{SERVERS} --tail=-1"), "a token is logged")
        release.cli(f"cluster token revoke {token}")
        wait("a token", lambda: release.secret("server-join-token") != token)
        release.cli("cluster rotate-ca")
        wait("the new CA", lambda: ca not in release.ca())
        release.until_doctor_passes()

        delete("rolebinding/praetor-server")
        wait("a finding", lambda: helm("test praetor").code != 0)
        contains(log_of("praetor-doctor"), "kubernetes-tokens")
        kubectl("delete secret/praetor-server-tokens cm/praetor-server-ca")
        release.upgrade("server.replicas=3")
        release.until_doctor_passes()


@test("a mistyped setting stops one server, and can be rolled back")
def mistyped_setting():
    with namespace("typo"):
        release = Release()
        helm(f"upgrade praetor {chart()} --reuse-values "
             "--set=server.config.log_levle=debug").ok()
        wait("the error", lambda: "log_levle" in log_of("praetor-server-2"))
        # A changed pod gets its volumes refreshed at once.
        kubectl("annotate pod/praetor-server-0 refresh=now")
        crash("praetor-server-0")
        wait("the restart", lambda: get("pod/praetor-server-0")["status"][
            "containerStatuses"][0]["restartCount"])
        wait("a quorum", lambda: release.http("PUT", "/v1/kv/a").status == 200)
        helm("rollback praetor").ok()
        until_ready("praetor-server", 3)
        release.check_voters(3)


@test("one upgrade can scale down and restart, and retired names can return")
def retirement():
    with namespace("retire"):
        add_volumes(3)
        release = Release("server.replicas=5", "datacenter=east")
        kubectl("create secret generic extra",
                '--from-literal=extra.hcl=node_meta { secret = "b" }')
        with release.writing("both"):
            release.upgrade("server.replicas=3,server.configSecret=extra,"
                            "server.config.node_meta.plain=a")
        release.check_voters(3)
        meta = release.http("GET", "/v1/agent/self").json()["Meta"]
        equal((meta["plain"], meta["secret"]), ("a", "b"))
        release.cli("cluster revoke praetor-server-4")
        kubectl("delete pvc/data-praetor-server-4")
        release.upgrade("server.replicas=5", 5)
        release.check_voters(5)
        release.until_doctor_passes()


@test("upgrades, scaling and deleting all pods lose no acknowledged write")
def lifecycle(binary):
    with namespace("lifecycle"):
        release = Release()
        with release.writing("upgrade"):
            release.upgrade(f"image.tag={shell_tag(binary)}")
        release.check_voters(3)
        add_volumes(2)
        # The last step also brings back two volumes of servers that have left.
        for step, count in enumerate((5, 3, 1, 3)):
            with release.writing(f"scale{step}"):
                release.upgrade(f"server.replicas={count}", count)
            release.check_voters(count)
            if count == 3:
                release.until_doctor_passes()
        with release.writing("delete", keeps_quorum=False):
            delete(f"pods {SERVERS}")
            until_ready("praetor-server", 3)
        with release.writing("crash", keeps_quorum=False):
            for ordinal in range(3):
                crash(f"praetor-server-{ordinal}")
            delete(f"pods {SERVERS} --grace-period=1")
            until_ready("praetor-server", 3)
        release.check_voters(3)
        release.until_doctor_passes()


@test("the first server joins after the loss of its volume, and founds nothing")
def lost_volume():
    with namespace("volume"):
        release = Release(is_template=True)
        with release.writing("lost"):
            lose_volume(0)
            until_ready("praetor-server", 3)
        release.check_voters(3)
        # Now only the volumes of the other servers show that a cluster exists.
        with release.writing("paused", keeps_quorum=False):
            kubectl("scale statefulset/praetor-server --replicas=0")
            until_ready("praetor-server", 0)
            kubectl("patch secret/praetor-server-tokens -p", '{"data": null}')
            kubectl("delete pvc/data-praetor-server-0")
            add_volumes(1)
            kubectl("scale statefulset/praetor-server --replicas=1")
            wait("the refusal", lambda: "waiting" in log_of("praetor-server-0"))
            check(not is_ready(get("pod/praetor-server-0")), "it is ready")
            kubectl("scale statefulset/praetor-server --replicas=3")
            until_ready("praetor-server", 3)
        release.check_voters(3)


@test("client agents, CoreDNS and a host outside follow the servers")
def clients(binary, home):
    with namespace("clients"):
        release = Release("client.enabled=true", "dns.clusterIP=198.51.100.5")
        token = release.cli("cluster token create -role=client -uses=1").strip()
        join = ("provider=k8s namespace=clients "
                'label_selector="app.kubernetes.io/instance=praetor"')
        agent = address_of("service/praetor-client") + ":8501"

        def check_agents(name):
            wait("a registration in the pod", lambda: release.http(
                "PUT", "/v1/agent/service/register", {"Name": name},
                agent).status == 200)
            pod = next(pod for pod in pods() if "client" in pod)
            wait("its DNS record", lambda: address_of(f"pod/{pod}") in do(
                "getent", "hosts", f"{name}.service.consul")[1])
            wait("a write on the host", lambda: do(
                binary, "kv", "put", f"-token={release.token}", name)[0] == 0)

        with running(binary, "cluster", "join", "-foreground", "-node=outside",
                     f"-data-dir={home}/data", f"-bind={NODE_ADDRESS}",
                     f"-retry-join={join}", token, log=home / "log"):
            check_agents("first")
            release.upgrade("server.replicas=0", 0)
            wait("an unready agent",
                 lambda: not any(map(is_ready, pods().values())))
            check(release.http("GET", "/", address=agent).status, "no agent")
            release.upgrade("server.replicas=3")
            check_agents("moved")
            delete("pods -l app.kubernetes.io/component=client")
            until_ready("praetor-client", 1)
            check_agents("replaced")
            release.until_doctor_passes()


@test("a reinstallation keeps the data, and a backup restores it")
def backup(binary, home):
    def snapshot(verb):
        with running("kubectl", "port-forward", "praetor-server-0", "8500",
                     log=home / "log"):
            wait("the port", lambda: "Forwarding" in (home / "log").read_text())
            succeed(binary, "snapshot", verb, home / "backup.snap",
                    PRAETOR_HTTP_TOKEN=release.token)

    with namespace("backup"):
        Release().cli("kv put greeting hello")
        uninstall()
        release = Release()
        equal(release.cli("kv get greeting"), "hello\n")
        snapshot("save")
        uninstall()
        kubectl(f"delete pvc {SERVERS}")
        release = Release()
        equal(release.http("GET", "/v1/kv/greeting").status, 404)
        snapshot("restore")
        release.until_doctor_passes()
        lose_volume(2)
        until_ready("praetor-server", 3)
        equal(release.cli("kv get -stale greeting", 2), "hello\n")


@test("a StatefulSet with upstream's command, settings and probe gets ready")
def upstream(binary):
    def through_client(line):
        wait(line, lambda: do("kubectl", "exec", "consul-client", "--",
                              "consul", *line.split())[0] == 0)

    with namespace("upstream"):
        add_volumes(3)
        wait("the account", lambda: get("serviceaccounts")["items"])
        apply("upstream.yaml", image=f"praetor:{shell_tag(binary)}",
              **RESTRICTED)
        until_ready("consul-server", 3)
        through_client("kv put greeting hello")
        # The servers leave, and return at new addresses.
        for count in (0, 3):
            kubectl(f"scale statefulset/consul-server --replicas={count}")
            until_ready("consul-server", count)
        through_client("kv get greeting")


def allow_pod_logins(release):
    kubectl("create serviceaccount reviewer")
    kubectl("create role reviewer --verb=get --resource=serviceaccounts")
    account = "--serviceaccount=mesh:reviewer"
    kubectl(f"create rolebinding reviewer --role=reviewer {account}")
    kubectl(f"create clusterrolebinding reviewer {account}",
            "--clusterrole=system:auth-delegator")
    release.put("acl/auth-method", {
        "Name": "pods", "Type": "kubernetes", "Config": {
            "Host": "https://kubernetes.default.svc",
            "CACert": get("configmap/kube-root-ca.crt")["data"]["ca.crt"],
            "ServiceAccountJWT": kubectl("create token reviewer").strip()}})
    release.put("acl/binding-rule", {
        "AuthMethod": "pods", "BindType": "service",
        "BindName": "${serviceaccount.name}"})


def start_proxied_pod(release, name, upstreams):
    kubectl(f"create serviceaccount {name}")
    apply("sidecar.yaml", name=name, **RESTRICTED)
    until_ready(name, 1)
    release.put("catalog/register", {
        "Node": "node1-virtual", "Address": NODE_ADDRESS,
        "NodeMeta": {"synthetic-node": "true"},
        "Service": {
            "Kind": "connect-proxy", "ID": f"{name}-proxy", "Port": 20000,
            "Service": f"{name}-sidecar-proxy",
            "Address": address_of(f"pod/{name}"),
            "Proxy": {"DestinationServiceName": name, "LocalServicePort": 8080,
                      "Upstreams": upstreams}}})


@test("proxies without agents log in, obey intentions and outlive their server")
def mesh():
    def is_reachable():
        return do("kubectl", "exec", "web", "--", "busybox", "wget", "-qO-",
                  "http://127.0.0.1:9000/") == (0, "api\n")

    def set_intention(action):
        wait("the write", lambda: release.http("PUT", "/v1/config", {
            "Kind": "service-intentions", "Name": "api",
            "Sources": [{"Name": "web", "Action": action}]}).status == 200)
        wait(action, lambda: is_reachable() == (action == "allow"))

    def server_of(name):
        return re.findall(r"connected to ([\d.]+)", log_of(name))[-1]

    with namespace("mesh"):
        release = Release()
        allow_pod_logins(release)
        start_proxied_pod(release, "api", [])
        start_proxied_pod(release, "web", [
            {"DestinationName": "api", "LocalBindPort": 9000}])
        for action in ("allow", "deny", "allow"):
            set_intention(action)
        for name in ("api", "web"):
            address = server_of(name)
            server = next(key for key, pod in pods().items()
                          if pod["status"]["podIP"] == address)
            crash(server)
            delete(f"pod/{server} --grace-period=1")
            check(is_reachable(), "the traffic stopped with the server")
            wait("another server", lambda n=name, a=address: server_of(n) != a)
            set_intention("deny")
            set_intention("allow")
            until_ready("praetor-server", 3)


if __name__ == "__main__":
    # The cases delete objects, so they must never reach the user's cluster.
    if socket.gethostname() != "node1" or not pathlib.Path(
            "/run/node/kubelet.yaml").exists():
        sys.exit("start these tests with tests/kubernetes/run")
    main()
