package main

import (
	"context"
	"fmt"
	"log"
	"net"
	"os"
	"strings"
	"time"

	pb "github.com/hashicorp/consul/proto-public/pbdataplane"
	"google.golang.org/grpc"
	"google.golang.org/protobuf/types/known/emptypb"
)

const bootstrapFormat = `{
"node": {"id": %q, "cluster": %q,
  "metadata": {"node_name": %q, "namespace": %q, "partition": %q}},
"admin": {"address": %s, "access_log": [%s]},
"layered_runtime": {"layers": [{"name": "base",
  "static_layer": {"re2.max_program_size.error_level": 1048576}}]},
"dynamic_resources": {"lds_config": {"ads": {}}, "cds_config": {"ads": {}},
  "ads_config": {"api_type": "DELTA_GRPC",
    "grpc_services": [{"envoy_grpc": {"cluster_name": "consul-dataplane"}}]}},
"static_resources": {"clusters": [{"name": "consul-dataplane",
  "http2_protocol_options": {},
  "load_assignment": {"cluster_name": "consul-dataplane",
    "endpoints": [{"lb_endpoints": [{"endpoint": {"address": %s}}]}]}}]}}
`

func socketAddress(address string) string {
	host, port, _ := net.SplitHostPort(address)
	return fmt.Sprintf(`{"socket_address": {"address": %q, "port_value": %s}}`,
		host, port)
}

// writeBootstrap waits until the proxy is in the catalog.
func writeBootstrap(ctx context.Context, servers *servers, relay string) error {
	request := &pb.GetEnvoyBootstrapParamsRequest{ProxyId: *proxyID,
		NodeSpec: &pb.GetEnvoyBootstrapParamsRequest_NodeName{
			NodeName: *nodeName}}
	for ; ; time.Sleep(retryDelay) {
		server, err := servers.await(ctx)
		if err != nil {
			return err
		}
		params, err := pb.NewDataplaneServiceClient(server.conn).
			GetEnvoyBootstrapParams(server.authorize(ctx), request)
		if err != nil {
			log.Print("failed to get the bootstrap parameters: ", err)
			server.observe(err)
			continue
		}
		text := fmt.Appendf(nil, bootstrapFormat, *proxyID, params.Identity,
			params.NodeName, params.Namespace, params.Partition,
			socketAddress(*adminBind), strings.Join(params.AccessLogs, ","),
			socketAddress(relay))
		if err := os.WriteFile(*bootstrap+".new", text, 0o644); err != nil {
			return err
		}
		return os.Rename(*bootstrap+".new", *bootstrap)
	}
}

type messageStream interface {
	SendMsg(any) error
	RecvMsg(any) error
}

// copyMessages needs none of Envoy's types: protobuf preserves unknown fields.
func copyMessages(to, from messageStream) error {
	for {
		var message emptypb.Empty
		if err := from.RecvMsg(&message); err != nil {
			return err
		}
		if err := to.SendMsg(&message); err != nil {
			return err
		}
	}
}

// serveRelay ends Envoy's stream with the server's, so that Envoy reconnects.
func serveRelay(listener net.Listener, servers *servers) {
	relay := func(_ any, envoy grpc.ServerStream) error {
		server, err := servers.await(envoy.Context())
		if err != nil {
			return err
		}
		method, _ := grpc.MethodFromServerStream(envoy)
		stream, err := server.conn.NewStream(server.authorize(envoy.Context()),
			&grpc.StreamDesc{ServerStreams: true, ClientStreams: true}, method)
		if err != nil {
			return err
		}
		go copyMessages(stream, envoy)
		err = copyMessages(envoy, stream)
		server.observe(err)
		return err
	}
	log.Fatal(grpc.NewServer(grpc.UnknownServiceHandler(relay)).Serve(listener))
}
