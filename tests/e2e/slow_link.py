"""Two network namespaces with a link that delays and drops IP packets."""

import fcntl
import os
import pathlib
import queue
import random
import struct
import subprocess
import threading
import time

from networks import Network
from node import Skipped

TUNSETIFF, IFF_TUN, IFF_NO_PI = 0x400454CA, 0x1, 0x1000
NEAR, FAR = "127.21.0", "127.22.0"


def open_tunnel(network, own_prefix, other_prefix):
    with network.entered():
        try:
            device = os.open("/dev/net/tun", os.O_RDWR)
        except OSError as error:
            raise Skipped(f"no TUN device: {error}") from error
        fcntl.ioctl(device, TUNSETIFF,
                    struct.pack("16sH22x", b"wan", IFF_TUN | IFF_NO_PI))
        pathlib.Path("/proc/sys/net/ipv4/conf/wan/route_localnet").write_text(
            "1")
        subprocess.run(["ip", "-batch", "-"], check=True, text=True, input=(
            f"address add {own_prefix}.254/32 dev wan scope global\n"
            "link set wan up\n"
            f"route add table local {other_prefix}.0/24 dev wan\n"))
    return device


class SlowLink:
    """`near` has the addresses NEAR.x, and `far` has FAR.x. `loss` is the share
    of the packets that each direction drops, and may be changed."""

    def __init__(self, round_trip=0.6, loss=0.02):
        self.round_trip, self.loss = round_trip, loss
        self.near, self.far = Network(), Network()
        ends = (open_tunnel(self.near, NEAR, FAR),
                open_tunnel(self.far, FAR, NEAR))
        for source, sink in ends, reversed(ends):
            in_flight = queue.SimpleQueue()
            for work, device in (self.receive, source), (self.deliver, sink):
                threading.Thread(target=work, args=(device, in_flight),
                                 daemon=True).start()

    def receive(self, device, in_flight):
        while packet := os.read(device, 65536):
            if random.random() >= self.loss:
                in_flight.put((time.monotonic() + self.round_trip / 2, packet))

    @staticmethod
    def deliver(device, in_flight):
        while True:
            due, packet = in_flight.get()
            time.sleep(max(0, due - time.monotonic()))
            os.write(device, packet)
