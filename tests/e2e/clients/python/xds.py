"""Serves gRPC at two ports and prints them. Then, for each line of input, calls
xds:///web some times, and prints the ports that were reached."""

import concurrent.futures
import sys

import grpc

address = sys.argv[1]


class Named(grpc.GenericRpcHandler):
    """Answers every call with its port."""

    port = 0

    def service(self, _):
        return grpc.unary_unary_rpc_method_handler(
            lambda *_: str(self.port).encode())


servers = []
for _ in range(2):
    handler = Named()
    server = grpc.server(concurrent.futures.ThreadPoolExecutor(2))
    server.add_generic_rpc_handlers((handler,))
    handler.port = server.add_insecure_port(f"{address}:0")
    server.start()
    servers.append(server)
    print(handler.port, end=" ")
print(flush=True)

call = grpc.insecure_channel("xds:///web").unary_unary("/test/Name")
for _ in sys.stdin:
    found = set()
    for _ in range(20):
        try:
            found.add(call(b"", timeout=5, metadata=[("user", "a")]).decode())
        except grpc.RpcError:
            pass
    print(*sorted(found), flush=True)
