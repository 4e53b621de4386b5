#!/usr/bin/env python3
"""`cluster init` and `join` refuse backup settings that cannot take effect, and
a new bucket gets no unencrypted backup unasked. The bucket is a mock."""

import contextlib
import http.server
import threading

from enrolled import Host
from node import Node, check, contains, equal, main, run, test, until


class Bucket(http.server.BaseHTTPRequestHandler):
    def respond(self, body=b""):
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def key(self):
        return self.path.split("?")[0].removeprefix("/bucket").strip("/")

    def do_GET(self):
        objects = dict(self.server.objects)
        rows = "".join(
            f"<Contents><Key>{key}</Key><Size>{len(body)}</Size></Contents>"
            for key, body in objects.items()
        )
        listing = f"<ListBucketResult>{rows} </ListBucketResult>".encode()
        self.respond(objects[self.key()] if self.key() else listing)

    def do_PUT(self):
        size = int(self.headers.get("Content-Length", 0))
        self.server.objects[self.key()] = self.rfile.read(size)
        self.respond()

    def do_DELETE(self):
        self.server.objects.pop(self.key(), None)
        self.respond()

    def log_message(self, *_):
        pass


@contextlib.contextmanager
def bucket():
    """Yields the flag that names the bucket, and its objects."""
    mock = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Bucket)
    mock.objects = {}
    mock.handle_error = lambda *_: None  # a killed agent resets its connection
    threading.Thread(target=mock.serve_forever, daemon=True).start()
    endpoint = f"http://127.0.0.1:{mock.server_port}"
    yield f"-snapshot-path=s3://bucket?endpoint={endpoint}", mock.objects
    mock.shutdown()


def with_keys(node, **variables):
    node.environment = {
        "AWS_ACCESS_KEY_ID": "id",
        "AWS_SECRET_ACCESS_KEY": "secret",
        "AWS_EC2_METADATA_DISABLED": "true",
        "HOME": str(node.home),
    } | variables
    return node


def refuses(host, reason):
    equal(host.launch().wait(), 1, "exit status")
    contains(host.log(), reason)


def backups_in(objects):
    return {name for name in list(objects) if name.endswith(".snap")}


def until_error(cli, reason):
    def found():
        report = " ".join(cli("doctor").out.split())
        return reason in report.partition("error backup")[2]

    until(reason, found, every=0.2)


@test("a new bucket needs a key or a choice of none, and a used one does not")
def new_bucket(binary):
    with bucket() as (flag, objects):
        first = with_keys(Host(binary, "s1", flag))
        refuses(first, "set snapshot.encryption_key_file")
        check(not first.data_dir.exists(), "the data directory was created")
        by_hand = with_keys(Node(binary, flag)).start()
        until_error(by_hand.cli, "is outside the servers")
        by_hand.kill()
        equal(objects, {})
        first.flags.append("-snapshot-encryption-key-file=")
        first.start()
        earlier = until("a backup", lambda: backups_in(objects))
        first.kill()
        with_keys(Host(binary, "s2", flag)).start()
        until("a later backup", lambda: backups_in(objects) - earlier)


@test("a recovery without the key starts, but adds no unencrypted backup")
def encrypted_bucket(binary, home):
    (home / "key").write_text(run(binary, "keygen").ok().out)
    with bucket() as (flag, objects):
        key = f"-snapshot-encryption-key-file={home}/key"
        lost = with_keys(Host(binary, "s1", flag, key)).start()
        lost.until_log("wrote and verified a backup")
        lost.kill()
        earlier = backups_in(objects)
        new = with_keys(Host(binary, "s2", flag)).start()
        until_error(new.as_owner, "its newest backup has the key")
        equal(backups_in(objects), earlier)


@test("init and join need the key file, but an enrolled server restarts")
def key_file(binary, home):
    key = home / "key"
    first = Host(binary, "s1", f"-snapshot-encryption-key-file={key}")
    refuses(first, "failed to read the encryption key")
    check(not first.data_dir.exists(), "the data directory was created")
    key.write_text(run(binary, "keygen").ok().out)
    until("a backup", first.start().backups)
    second = Host(binary, "s2", token=first.new_token("server")["Token"])
    key.unlink()
    refuses(second, "once it can use the cluster's backup settings")
    first.stop()
    until_error(first.start().as_owner, "failed to read the encryption key")


@test("init refuses an AWS profile that it cannot honour")
def profile(binary, home):
    (home / "config").write_text("[profile offsite]\nrole_arn = r\n")
    with bucket() as (flag, objects):
        server = with_keys(
            Host(binary, "s1", flag, "-snapshot-encryption-key-file="),
            AWS_ACCESS_KEY_ID="",
            AWS_CONFIG_FILE=str(home / "config"),
            AWS_PROFILE="offsite",
        )
        refuses(server, "role_arn in the AWS profile offsite is not supported")
        equal(objects, {})


@test("an AWS profile that cannot be honoured stops no uploads that work")
def profile_in_use(binary):
    with bucket() as (flag, objects):
        flags = (flag, "-snapshot-encryption-key-file=")
        server = Host(binary, "s1", *flags, snapshot={"interval": "1s"})
        with_keys(server).start().until_log("wrote and verified a backup")
        server.stop()
        earlier = backups_in(objects)
        with_keys(server, AWS_PROFILE="gone").start()
        until_error(server.as_owner, "failed to find the AWS profile gone")
        until("a later backup", lambda: backups_in(objects) - earlier)


if __name__ == "__main__":
    main()
