// Serves gRPC at two ports of the given address and prints them. Then, for each
// line of input, calls xds:///web some times, and prints the ports that were
// reached.
package main

import (
	"bufio"
	"context"
	"fmt"
	"log"
	"maps"
	"net"
	"os"
	"slices"
	"strings"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/health"
	"google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/peer"
	_ "google.golang.org/grpc/xds"
)

func portOf(address net.Addr) string {
	text := address.String()
	return text[strings.LastIndex(text, ":")+1:]
}

func serve(address string) string {
	listener, err := net.Listen("tcp", address+":0")
	if err != nil {
		log.Fatal(err)
	}
	server := grpc.NewServer()
	grpc_health_v1.RegisterHealthServer(server, health.NewServer())
	go func() { log.Fatal(server.Serve(listener)) }()
	return portOf(listener.Addr())
}

func reached(client grpc_health_v1.HealthClient) []string {
	limited, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	limited = metadata.AppendToOutgoingContext(limited, "user", "a")
	ports := map[string]bool{}
	for range 20 {
		var who peer.Peer
		question := &grpc_health_v1.HealthCheckRequest{}
		if _, err := client.Check(limited, question, grpc.Peer(&who)); err == nil {
			ports[portOf(who.Addr)] = true
		}
	}
	return slices.Sorted(maps.Keys(ports))
}

func main() {
	fmt.Println(serve(os.Args[1]), serve(os.Args[1]))
	channel, err := grpc.NewClient("xds:///web",
		grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		log.Fatal(err)
	}
	client := grpc_health_v1.NewHealthClient(channel)
	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		fmt.Println(strings.Join(reached(client), " "))
	}
}
