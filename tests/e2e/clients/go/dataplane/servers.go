package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"net"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/hashicorp/consul/proto-public/pbacl"
	pb "github.com/hashicorp/consul/proto-public/pbdataplane"
	discovery "github.com/hashicorp/consul/proto-public/pbserverdiscovery"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
)

const (
	retryDelay  = 200 * time.Millisecond
	callTimeout = 10 * time.Second
)

// session is the connection to one server, which carries all calls.
type session struct {
	conn  *grpc.ClientConn
	token string
}

func (s *session) authorize(ctx context.Context) context.Context {
	return metadata.AppendToOutgoingContext(ctx, "x-consul-token", s.token)
}

// observe moves the client to another server if this one sheds load.
func (s *session) observe(err error) {
	if status.Code(err) == codes.ResourceExhausted {
		s.conn.Close()
	}
}

type servers struct {
	current atomic.Pointer[session]

	// Only run uses these.
	transport credentials.TransportCredentials
	token     string
	watched   []string
}

func newServers() (s *servers, err error) {
	s = &servers{transport: insecure.NewCredentials(), token: *staticToken}
	if *caFile != "" {
		s.transport, err = credentials.NewClientTLSFromFile(*caFile, *tlsName)
	}
	return s, err
}

// await returns the current session, once there is one.
func (s *servers) await(ctx context.Context) (*session, error) {
	for ctx.Err() == nil {
		if current := s.current.Load(); current != nil {
			return current, nil
		}
		time.Sleep(retryDelay / 10)
	}
	return nil, ctx.Err()
}

// run connects to the server that has gone longest without a failure.
func (s *servers) run() {
	failed := map[string]time.Time{}
	for ; ; time.Sleep(retryDelay) {
		known := slices.Clone(s.watched)
		for name := range strings.SplitSeq(*serverNames, ",") {
			addresses, err := net.LookupHost(name)
			if err != nil {
				log.Print(err)
			}
			known = append(known, addresses...)
		}
		if len(known) == 0 {
			continue
		}
		address := slices.MinFunc(known, func(a, b string) int {
			return failed[a].Compare(failed[b])
		})
		log.Printf("left %s: %v", address, s.use(address))
		failed[address] = time.Now()
	}
}

// use returns when the server fails or is no longer in the list.
func (s *servers) use(address string) error {
	conn, err := grpc.NewClient(net.JoinHostPort(address, *grpcPort),
		grpc.WithTransportCredentials(s.transport), grpc.WithNoProxy(),
		grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(50<<20)),
		grpc.WithKeepaliveParams(keepalive.ClientParameters{
			Time: 30 * time.Second, Timeout: callTimeout}))
	if err != nil {
		return err
	}
	defer conn.Close()
	ctx, cancel := context.WithTimeout(context.Background(), callTimeout)
	defer cancel()
	if s.token == "" && *authMethod != "" {
		if s.token, err = login(ctx, conn); err != nil {
			return err
		}
	}
	current := &session{conn, s.token}
	if err := checkFeatures(current.authorize(ctx), conn); err != nil {
		return err
	}
	watch, err := discovery.NewServerDiscoveryServiceClient(conn).WatchServers(
		current.authorize(context.Background()),
		&discovery.WatchServersRequest{})
	if err != nil {
		return err
	}
	defer s.current.Store(nil)
	for {
		list, err := watch.Recv()
		if err != nil {
			return err
		}
		s.watched = nil
		for _, server := range list.Servers {
			s.watched = append(s.watched, server.Address)
		}
		log.Printf("%d servers: %v", len(s.watched), s.watched)
		if !slices.Contains(s.watched, address) {
			return errors.New("the server is not ready")
		}
		if s.current.Swap(current) == nil {
			fmt.Println("connected to", address)
		}
	}
}

func checkFeatures(ctx context.Context, conn *grpc.ClientConn) error {
	client := pb.NewDataplaneServiceClient(conn)
	response, err := client.GetSupportedDataplaneFeatures(ctx,
		&pb.GetSupportedDataplaneFeaturesRequest{})
	if err != nil {
		return err
	}
	supported := map[string]bool{}
	for _, feature := range response.SupportedDataplaneFeatures {
		supported[feature.FeatureName.String()] = feature.Supported
	}
	if !supported["DATAPLANE_FEATURES_WATCH_SERVERS"] ||
		!supported["DATAPLANE_FEATURES_ENVOY_BOOTSTRAP_CONFIGURATION"] {
		return fmt.Errorf("a feature is missing: %v", supported)
	}
	return nil
}

func login(ctx context.Context, conn *grpc.ClientConn) (string, error) {
	bearer, err := os.ReadFile(*bearerFile)
	if err != nil {
		return "", err
	}
	request := &pbacl.LoginRequest{AuthMethod: *authMethod,
		BearerToken: strings.TrimSpace(string(bearer))}
	if key, value, ok := strings.Cut(*loginMeta, "="); ok {
		request.Meta = map[string]string{key: value}
	}
	response, err := pbacl.NewACLServiceClient(conn).Login(ctx, request)
	return response.GetToken().GetSecretId(), err
}

func (s *servers) logout() {
	if *staticToken != "" || *authMethod == "" {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), callTimeout)
	defer cancel()
	current, err := s.await(ctx)
	if err == nil {
		_, err = pbacl.NewACLServiceClient(current.conn).Logout(ctx,
			&pbacl.LogoutRequest{Token: current.token})
	}
	if err != nil {
		log.Print("failed to log out: ", err)
	}
}
