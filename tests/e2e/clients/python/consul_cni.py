#!/usr/bin/env python3
"""Stands in for the consul-cni plugin: it passes the redirection settings from
Nomad to `consul connect redirect-traffic`."""

import json
import os
import subprocess
import sys

FLAGS = {"ProxyUserID": "proxy-uid", "ProxyInboundPort": "proxy-inbound-port",
         "ProxyOutboundPort": "proxy-outbound-port",
         "ConsulDNSIP": "consul-dns-ip", "ConsulDNSPort": "consul-dns-port"}

command = os.environ.get("CNI_COMMAND")
if not command:
    print("CNI consul-cni plugin v1.5.0")
elif command == "ADD":
    arguments = dict(argument.split("=", 1)
                     for argument in os.environ["CNI_ARGS"].split(";"))
    settings = json.loads(arguments["CONSUL_IPTABLES_CONFIG"])
    subprocess.run(
        ["consul", "connect", "redirect-traffic",
         f"-netns={os.environ['CNI_NETNS']}",
         *(f"-{flag}={settings[key]}" for key, flag in FLAGS.items())],
        stdout=sys.stderr, check=True)
    json.dump(json.load(sys.stdin)["prevResult"], sys.stdout)
