#!/usr/bin/env python3
"""Listeners that hosts inherit from `cluster init`, and their monitoring."""

import http.client
import re
import ssl

from enrolled import Host
from node import contains, equal, main, random_address, test


@test("hosts inherit HTTPS, gRPC and metrics, and can be scraped")
def inherited(binary):
    first = Host(binary, "s1", "-enable-metrics", "-enable-grpc",
                 "-https-port=9501").start()
    second = first.add("s2", "server")
    token = first.new_token(Addresses=[f"{second.address}:8300"])["Token"]
    # HTTPS must be on the bind address, even if the API is elsewhere.
    api = random_address()
    client = Host(binary, "web1", f"-client={api}", token=token).launch()
    text = first.scrape_config(3)
    equal(second.scrape_config(3), text)
    client.address = api
    client.connect(8502).close()
    secret = re.search('credentials: "(.*)"', text)[1]
    trust = ssl.create_default_context(cadata=re.sub(
        r"\n +", "\n", re.search("(?s)-----BEGIN.*-----", text)[0]))
    for target in re.findall(r'targets: \["(.*)"', text):
        scraper = http.client.HTTPSConnection(target, context=trust, timeout=30)
        scraper.request("GET", "/v1/agent/metrics?format=prometheus",
                        headers={"Authorization": f"Bearer {secret}"})
        contains(scraper.getresponse().read().decode(), "\nconsul_runtime_")
    path = f"/v1/agent/metrics/targets?token={secret}"
    equal(sorted((group["targets"][0], group["labels"]["instance"])
                 for group in first.get(path)),
          sorted(re.findall(r'targets: ."(.*)".\n.*instance: "(.*)"', text)))
    equal(first.http("GET", f"/v1/kv/a?token={secret}").status, 403)


@test("scrape-config names the flag that a cluster lacks")
def disabled(binary):
    server = Host(binary, "s1", "-enable-https").start()
    server.new_token()
    contains(server.as_owner("cluster", "scrape-config").err, "-enable-metrics")


if __name__ == "__main__":
    main()
