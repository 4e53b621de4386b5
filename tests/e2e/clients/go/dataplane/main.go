// A sidecar for tests, written against Consul's public gRPC API. It logs in,
// watches the servers, writes Envoy's bootstrap, and relays Envoy's xDS stream
// to one server at a time. The arguments after "--" start Envoy.
package main

import (
	"context"
	"flag"
	"log"
	"net"
	"os"
	"os/exec"
	"os/signal"
	"syscall"
)

var (
	serverNames = flag.String("servers", "", "hosts, separated by commas")
	grpcPort    = flag.String("grpc-port", "8502", "the servers' port")
	caFile      = flag.String("ca-file", "", "enables TLS")
	tlsName     = flag.String("tls-server-name", "", "the name to verify")
	authMethod  = flag.String("auth-method", "", "log in with this method")
	bearerFile  = flag.String("bearer-token-file", "", "for the login")
	loginMeta   = flag.String("login-meta", "", "KEY=VALUE")
	staticToken = flag.String("token", "", "replaces the login")
	nodeName    = flag.String("node", "", "the proxy's node in the catalog")
	proxyID     = flag.String("proxy-id", "", "the proxy's service ID")
	bootstrap   = flag.String("bootstrap", "envoy.json", "the file to write")
	xdsBind     = flag.String("xds-bind", "127.0.0.1:0", "the relay's address")
	adminBind   = flag.String("admin-bind", "127.0.0.1:19000", "for Envoy")
)

func run(ctx context.Context) error {
	servers, err := newServers()
	if err != nil {
		return err
	}
	go servers.run()
	defer servers.logout()
	listener, err := net.Listen("tcp", *xdsBind)
	if err != nil {
		return err
	}
	go serveRelay(listener, servers)
	err = writeBootstrap(ctx, servers, listener.Addr().String())
	if err != nil {
		return err
	}
	if flag.NArg() == 0 {
		<-ctx.Done()
		return nil
	}
	envoy := exec.CommandContext(ctx, flag.Arg(0),
		append(flag.Args()[1:], "-c", *bootstrap)...)
	envoy.Stdout, envoy.Stderr = os.Stderr, os.Stderr
	envoy.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	return envoy.Run()
}

func main() {
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	if err := run(ctx); err != nil && ctx.Err() == nil {
		log.Fatal(err)
	}
}
