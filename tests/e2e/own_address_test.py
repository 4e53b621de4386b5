#!/usr/bin/env python3
"""Which of its addresses a host advertises."""

from enrolled import Host
from networks import NetworkNode
from node import equal, main, test
from pods import Pod, ip


def advertised(node):
    node.until_log("Cluster Addr", 60)
    return node.log().rpartition("Cluster Addr: ")[2].split()[0]


class UnboundNode(NetworkNode):
    """Has no -bind flag, and its own /etc/hosts."""

    words = ("agent",)

    def command(self):
        script = 'mount --bind "$0" /etc/hosts && exec "$@"'
        hosts = self.home / "hosts"
        hosts.touch()
        wrapper = ["unshare", "-m", "sh", "-c", script, str(hosts)]
        return [*wrapper, self.binary, *self.words, *self.flags]


@test("a private address on loopback is passed over", extended=True)
def loopback(binary, home):
    pod = Pod(2)
    with pod.entered():
        ip("address add 10.255.255.254/32 dev lo")
    node = UnboundNode(pod, binary, data_dir=home).launch()
    equal(advertised(node), pod.address)


@test("join uses the address that reaches a DNS name", extended=True)
def by_name(binary, home):
    first, pod = Pod(3), Pod(4)
    with pod.entered():
        ip(
            "link add wan type veth peer name uplink",
            "address add 10.19.0.5/16 dev wan",
            "link set uplink up",
            "link set wan up",
            "route add default dev wan",
        )
    server = Host(binary, "s")
    server.address = first.address
    with first.entered():
        token = server.start().new_token(Addresses=["servers.test"])["Token"]
    node = UnboundNode(pod, binary, "-node=web", data_dir=home / "web")
    node.words = "cluster", "join", "-foreground", token
    node.launch().until_log("Waiting")
    with (node.home / "hosts").open("a") as hosts:
        hosts.write(f"{first.address} servers.test\n")
    equal(advertised(node), pod.address)
    node.kill()
    node.log_path.write_text("")
    node.words = "cluster", "join", "-foreground"
    equal(advertised(node.launch()), pod.address, "without the token")


if __name__ == "__main__":
    main()
