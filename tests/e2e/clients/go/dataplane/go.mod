module dataplane

go 1.25.8

require (
	github.com/hashicorp/consul/proto-public v0.8.0
	google.golang.org/grpc v1.79.3
	google.golang.org/protobuf v1.36.11
)

require (
	golang.org/x/net v0.51.0 // indirect
	golang.org/x/sys v0.41.0 // indirect
	golang.org/x/text v0.34.0 // indirect
	google.golang.org/genproto/googleapis/rpc v0.0.0-20250707201910-8d1bb00bc6a7 // indirect
)

// The versions of ../go.mod, so that both modules share Go's build cache.
replace (
	golang.org/x/net => golang.org/x/net v0.42.0
	golang.org/x/sys => golang.org/x/sys v0.34.0
	golang.org/x/text => golang.org/x/text v0.27.0
	google.golang.org/grpc => google.golang.org/grpc v1.75.1
	google.golang.org/protobuf => google.golang.org/protobuf v1.36.6
)

// proto-public requires this version, which also contains googleapis/rpc.
exclude google.golang.org/genproto v0.0.0-20230410155749-daa745c078e1
