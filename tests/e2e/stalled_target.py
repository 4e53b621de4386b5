"""A target of health checks that never completes its response. It sends 1 MiB
of a body, or 200 KB of headers for /head. Only /ready succeeds."""

import asyncio
import contextlib
import multiprocessing
import socket

from node import random_address

STATUS = b"HTTP/1.1 200 OK\r\n"
BODY = b"Content-Length: 9999999\r\n\r\n" + b"a" * (1 << 20)
RESPONSES = {b"/head": (b"A: " + b"a" * 995 + b"\r\n") * 200,
             b"/ready": b"Content-Length: 5\r\n\r\nready"}


async def respond(source, sink):
    with contextlib.closing(sink), contextlib.suppress(OSError):
        request = await source.read(4096)
        if request.startswith((b"GET", b"POST")):
            sink.write(STATUS + RESPONSES.get(request.split()[1], BODY))
        await source.read()


@contextlib.contextmanager
def stalled_target():
    """Yields HOST:PORT."""
    async def serve():
        server = await asyncio.start_server(respond, sock=listener,
                                            backlog=4096)
        await server.serve_forever()

    with socket.create_server((random_address(), 0)) as listener:
        process = multiprocessing.get_context("fork").Process(
            target=lambda: asyncio.run(serve()), daemon=True)
        process.start()
        try:
            yield "{}:{}".format(*listener.getsockname())
        finally:
            process.kill()
            process.join()
