"""Shared by the tests of gateways: certificates, a TLS client and an SDS
server."""

import contextlib
import http.client
import json
import socketserver
import ssl
import threading

from node import run

SDS_PORT = 18234
SECRET_TYPE = (
    b"type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.Secret")


class Certificate:
    """A self-signed certificate for a common name and further DNS names."""

    def __init__(self, directory, name, *dns_names):
        self.files = {"Certificate": str(directory / f"{name}.pem"),
                      "PrivateKey": str(directory / f"{name}.key")}
        names = ",".join(f"DNS:{host}" for host in dns_names or [name])
        run("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt",
            "ec_paramgen_curve:P-256", "-nodes", "-subj", f"/CN={name}",
            "-addext", f"subjectAltName={names}", "-out",
            self.files["Certificate"], "-keyout", self.files["PrivateKey"]).ok()
        self.inline = {field: (directory / path).read_text()
                       for field, path in self.files.items()}
        self.der = ssl.PEM_cert_to_DER_cert(self.inline["Certificate"])


def ask_tls(node, port, host, max_version=ssl.TLSVersion.TLSv1_3):
    """Returns the server's certificate and its response body, or b"" and ""."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE
    context.maximum_version = max_version
    with contextlib.suppress(OSError, http.client.HTTPException), \
            context.wrap_socket(node.connect(port),
                                server_hostname=host) as client:
        client.sendall(f"GET / HTTP/1.1\r\nHost: {host}\r\n\r\n".encode())
        certificate = client.getpeercert(binary_form=True)
        response = http.client.HTTPResponse(client)
        response.begin()
        return certificate, response.read().decode()
    return b"", ""


def sds(resource, cluster="sds"):
    return {"SDS": {"ClusterName": cluster, "CertResource": resource}}


def sds_clusters(address, *names):
    """The proxy Config that leads these clusters to `sds_server`."""
    endpoint = {"endpoint": {"address": {"socket_address": {
        "address": address, "port_value": SDS_PORT}}}}
    return {"envoy_extra_static_clusters_json": ",".join(json.dumps({
        "name": name, "http2_protocol_options": {}, "load_assignment": {
            "cluster_name": name, "endpoints": [{"lb_endpoints": [endpoint]}]}})
        for name in names)}


def protobuf_field(number, payload):
    size = len(payload)  # as a varint of two bytes
    return bytes([number << 3 | 2, size & 127 | 128, size >> 7]) + payload


def secret_response(name, certificate):
    """An encoded DiscoveryResponse with one Secret."""
    field = protobuf_field
    pair = b"".join(field(number, field(3, pem.encode())) for number, pem
                    in enumerate(certificate.inline.values(), 1))
    secret = field(1, name.encode()) + field(2, pair)
    return (field(1, b"1") + field(2, field(1, SECRET_TYPE) + field(2, secret))
            + field(4, SECRET_TYPE))


class SdsHandler(socketserver.StreamRequestHandler):
    """Speaks enough HTTP/2 to answer the first request of each gRPC stream."""
    DATA, HEADERS, SETTINGS, WINDOW_UPDATE = 0, 1, 4, 8
    ACK, END_HEADERS = 1, 4
    # ":status: 200" and "content-type: application/grpc" in HPACK.
    RESPONSE_HEADERS = b"\x88\x0f\x10\x10application/grpc"

    def send(self, kind, flags=0, stream=bytes(4), payload=b""):
        self.wfile.write(len(payload).to_bytes(3) + bytes([kind, flags])
                         + stream + payload)

    def handle(self):
        self.rfile.read(24)  # the connection preface
        self.send(self.SETTINGS)
        self.send(self.SETTINGS, self.ACK)
        self.send(self.WINDOW_UPDATE, payload=(1 << 30).to_bytes(4))
        requests, answered = {}, set()
        while header := self.rfile.read(9):
            payload = self.rfile.read(int.from_bytes(header[:3]))
            stream = header[5:]
            if header[3] != self.DATA or stream in answered or not payload:
                continue
            self.send(self.WINDOW_UPDATE, 0, stream, len(payload).to_bytes(4))
            requests[stream] = requests.get(stream, b"") + payload
            for name, certificate in self.server.certificates.items():
                if name.encode() in requests[stream]:
                    answered.add(stream)
                    body = secret_response(name, certificate)
                    self.send(self.HEADERS, self.END_HEADERS, stream,
                              self.RESPONSE_HEADERS)
                    self.send(self.DATA, 0, stream,
                              len(body).to_bytes(5) + body)


def sds_server(node, *names):
    """Serves a certificate for each name until the test program ends, and
    returns them by name."""
    server = socketserver.ThreadingTCPServer((node.address, SDS_PORT),
                                             SdsHandler)
    server.daemon_threads = True
    server.handle_error = lambda *_: None  # Envoy was killed
    server.certificates = {name: Certificate(node.home, name) for name in names}
    threading.Thread(target=server.serve_forever, daemon=True).start()
    return server.certificates


def conditions(node, entry):
    """The status of KIND/NAME, such as ["Accepted True Accepted"]."""
    return ["{Type} {Status} {Reason}".format(**condition) for condition
            in node.get(f"/v1/config/{entry}")["Status"]["Conditions"]]
