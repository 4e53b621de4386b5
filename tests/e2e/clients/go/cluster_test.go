package clients

import (
	"bytes"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/consul/api"
)

func TestAgent(t *testing.T) {
	agent := client(t).Agent()
	self, err := agent.Self()
	ok(t, err)
	equal(t, "the datacenter", self["Config"]["Datacenter"], any("dc1"))
	name, err := agent.NodeName()
	ok(t, err)
	members, err := agent.Members(false)
	ok(t, err)
	equal(t, "the member's name", members[0].Name, name)
	equal(t, "its state", members[0].Status, 1)
	members, err = agent.MembersOpts(api.MembersOpts{WAN: true})
	ok(t, err)
	equal(t, "members of the WAN", len(members), 1)
	host, err := agent.Host()
	ok(t, err)
	if host["Memory"] == nil || host["CPU"] == nil {
		t.Fatalf("what the host is: %v", host)
	}
	metrics, err := agent.Metrics()
	ok(t, err)
	if len(metrics.Gauges) == 0 || metrics.Timestamp == "" {
		t.Fatalf("metrics: %+v", metrics)
	}
	ok(t, agent.Reload())
	err = agent.ForceLeavePrune("go-nobody")
	if err == nil || !strings.Contains(err.Error(), "No node found") {
		t.Fatalf("nobody was forced to leave: %v", err)
	}
}

func TestAgentMonitor(t *testing.T) {
	agent := client(t).Agent()
	stop := make(chan struct{})
	lines, err := agent.Monitor("debug", stop, nil)
	ok(t, err)
	ok(t, agent.ServiceRegister(&api.AgentServiceRegistration{Name: "go-log"}))
	if line := within(t, "a line of the log", lines); line == "" {
		t.Fatal("an empty line")
	}
	close(stop)
	ok(t, agent.ServiceDeregister("go-log"))
}

func TestDebug(t *testing.T) {
	debug := client(t).Debug()
	for name, read := range map[string]func() ([]byte, error){
		"heap":      debug.Heap,
		"goroutine": debug.Goroutine,
		"profile":   func() ([]byte, error) { return debug.Profile(1) },
	} {
		bytes, err := read()
		ok(t, err)
		if len(bytes) < 2 || bytes[0] != 0x1f || bytes[1] != 0x8b {
			t.Fatalf("no profile %s: %q", name, bytes)
		}
	}
	_, err := debug.Trace(1)
	if err == nil || !strings.Contains(err.Error(), "specific to Go") {
		t.Fatalf("a trace of what is no Go program: %v", err)
	}
}

func TestEvent(t *testing.T) {
	events := client(t).Event()
	id, _, err := events.Fire(&api.UserEvent{Name: "go-deploy",
		Payload: []byte("now"), NodeFilter: ".*"}, nil)
	ok(t, err)
	var found []*api.UserEvent
	until(t, "the event is listed", func() bool {
		found, _, err = events.List("go-deploy", nil)
		ok(t, err)
		return len(found) == 1
	})
	equal(t, "the event's id", found[0].ID, id)
	equal(t, "its payload", string(found[0].Payload), "now")
	_, meta, err := events.List("go-deploy", nil)
	ok(t, err)
	equal(t, "the index of the list", meta.LastIndex, events.IDToIndex(id))
}

func TestSnapshot(t *testing.T) {
	c := client(t)
	pair := &api.KVPair{Key: "go/snapshot", Value: []byte("kept")}
	_, err := c.KV().Put(pair, nil)
	ok(t, err)
	stream, meta, err := c.Snapshot().Save(nil)
	ok(t, err)
	archive, err := io.ReadAll(stream)
	ok(t, err)
	ok(t, stream.Close())
	if meta.LastIndex == 0 || len(archive) == 0 {
		t.Fatalf("%d bytes at index %d", len(archive), meta.LastIndex)
	}
	_, err = c.KV().Delete(pair.Key, nil)
	ok(t, err)
	ok(t, c.Snapshot().Restore(nil, bytes.NewReader(archive)))
	back, _, err := c.KV().Get(pair.Key, nil)
	ok(t, err)
	equal(t, "the restored value", string(back.Value), "kept")
	err = c.Snapshot().Restore(nil, strings.NewReader("no archive"))
	if err == nil {
		t.Fatal("nonsense was restored")
	}
}

func TestStatusAndOperator(t *testing.T) {
	c := client(t)
	leader, err := c.Status().Leader()
	ok(t, err)
	peers, err := c.Status().Peers()
	ok(t, err)
	equal(t, "the only peer", peers, []string{leader})
	operator := c.Operator()
	raft, err := operator.RaftGetConfiguration(nil)
	ok(t, err)
	equal(t, "the leader leads", raft.Servers[0].Leader, true)
	equal(t, "its address", raft.Servers[0].Address, leader)
	settings, err := operator.AutopilotGetConfiguration(nil)
	ok(t, err)
	equal(t, "a setting", settings.LastContactThreshold,
		api.NewReadableDuration(200*time.Millisecond))
	settings.MaxTrailingLogs = 300
	set, err := operator.AutopilotCASConfiguration(settings, nil)
	ok(t, err)
	equal(t, "compare and set", set, true)
	set, err = operator.AutopilotCASConfiguration(settings, nil)
	ok(t, err)
	equal(t, "compare and set at an old index", set, false)
	ok(t, operator.AutopilotSetConfiguration(settings, nil))
	until(t, "the servers are healthy", func() bool {
		health, err := operator.AutopilotServerHealth(nil)
		return err == nil && health.Healthy && len(health.Servers) == 1
	})
	state, err := operator.AutopilotState(nil)
	ok(t, err)
	equal(t, "the leader by its id", state.Leader, raft.Servers[0].ID)
	usage, _, err := operator.Usage(nil)
	ok(t, err)
	equal(t, "nodes in use", usage.Usage["dc1"].Nodes, 1)
	_, err = operator.KeyringList(nil)
	if err == nil || !strings.Contains(err.Error(), "500") {
		t.Fatalf("the keyring where there is none: %v", err)
	}
}

func TestCoordinate(t *testing.T) {
	c := client(t)
	centers, err := c.Coordinate().Datacenters()
	ok(t, err)
	equal(t, "a datacenter", centers[0].Datacenter, "dc1")
	name, err := c.Agent().NodeName()
	ok(t, err)
	where := api.CoordinateEntry{Node: name, Coord: centers[0].Coordinates[0].Coord}
	_, err = c.Coordinate().Update(&where, nil)
	ok(t, err)
	until(t, "the coordinate is known", func() bool {
		found, _, err := c.Coordinate().Node(name, nil)
		return err == nil && len(found) == 1
	})
	nodes, _, err := c.Coordinate().Nodes(nil)
	ok(t, err)
	equal(t, "coordinates", nodes[0].Node, name)
}
