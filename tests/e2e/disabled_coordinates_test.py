#!/usr/bin/env python3
"""The setting disable_coordinates."""

from node import Node, equal, main, test, until


@test("disable_coordinates disables the endpoints of that agent only")
def endpoints(binary, home):
    server = Node(binary, config={"disable_coordinates": True}).start()
    enabled, disabled = (
        Node(binary, f"-node={name}", f"-retry-join={server.address}",
             config={"disable_coordinates": name == "off"},
             data_dir=home / name).start() for name in ("on", "off"))
    until("a list through the other client agent",
          lambda: enabled.http("GET", "/v1/coordinate/nodes").status == 200)
    for agent in server, disabled:
        equal(agent.get("/v1/agent/self")["Coord"], None)
        for method, path in (("GET", "nodes"), ("GET", "nodes?dc=other"),
                             ("GET", "node/on"), ("GET", "datacenters"),
                             ("PUT", "update")):
            reply = agent.http(method, f"/v1/coordinate/{path}")
            equal((reply.status, reply.text),
                  (401, "Coordinate support disabled"))


if __name__ == "__main__":
    main()
