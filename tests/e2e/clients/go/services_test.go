package clients

import (
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/consul/api"
)

func TestAgentServices(t *testing.T) {
	c := client(t)
	agent := c.Agent()
	ok(t, agent.ServiceRegister(&api.AgentServiceRegistration{
		ID: "go-web-1", Name: "go-web", Tags: []string{"v1", "primary"},
		Port: 8080, Address: "127.0.0.9", Meta: map[string]string{"k": "v"},
		Weights: &api.AgentWeights{Passing: 5, Warning: 2},
		TaggedAddresses: map[string]api.ServiceAddress{
			"lan": {Address: "127.0.0.9", Port: 8081}},
		EnableTagOverride: true,
		Checks: api.AgentServiceChecks{
			{CheckID: "go-ttl", TTL: "60s", Notes: "a note"},
			{TCP: "127.0.0.9:1", Interval: "60s", Timeout: "1s",
				Status: api.HealthPassing},
		}}))
	services, err := agent.ServicesWithFilter(`Service == "go-web"`)
	ok(t, err)
	one := services["go-web-1"]
	equal(t, "the tags", one.Tags, []string{"v1", "primary"})
	equal(t, "the weights", one.Weights, api.AgentWeights{Passing: 5, Warning: 2})
	equal(t, "an address", one.TaggedAddresses["lan"].Port, 8081)
	checks, err := agent.ChecksWithFilter(`ServiceID == "go-web-1"`)
	ok(t, err)
	equal(t, "the number of checks", len(checks), 2)
	equal(t, "a check's kind", checks["go-ttl"].Type, "ttl")

	status, info, err := agent.AgentHealthServiceByID("go-web-1")
	ok(t, err)
	equal(t, "health before the first word", status, api.HealthCritical)
	equal(t, "its checks", len(info.Checks), 2)
	ok(t, agent.UpdateTTL("go-ttl", "so far so good", api.HealthPassing))
	status, infos, err := agent.AgentHealthServiceByName("go-web")
	ok(t, err)
	equal(t, "health after it", status, api.HealthPassing)
	equal(t, "instances", len(infos), 1)
	ok(t, agent.WarnTTL("go-ttl", "hm"))
	ok(t, agent.FailTTL("go-ttl", "oh"))
	ok(t, agent.PassTTL("go-ttl", "ah"))

	alone, meta, err := agent.Service("go-web-1", nil)
	ok(t, err)
	equal(t, "the hash in the header", meta.LastContentHash, alone.ContentHash)
	ok(t, agent.EnableServiceMaintenance("go-web-1", "because"))
	until(t, "maintenance is told", func() bool {
		of, _, err := c.Health().Checks("go-web", nil)
		ok(t, err)
		return of.AggregatedStatus() == api.HealthMaint
	})
	ok(t, agent.DisableServiceMaintenance("go-web-1"))
	ok(t, agent.ServiceDeregister("go-web-1"))
	_, _, err = agent.Service("go-web-1", nil)
	if err == nil || !strings.Contains(err.Error(), "404") {
		t.Fatalf("a service that went: %v", err)
	}
}

func TestAgentChecks(t *testing.T) {
	agent := client(t).Agent()
	ok(t, agent.CheckRegister(&api.AgentCheckRegistration{ID: "go-node",
		Name: "of the node", AgentServiceCheck: api.AgentServiceCheck{
			TTL: "30s", DeregisterCriticalServiceAfter: "90m"}}))
	checks, err := agent.Checks()
	ok(t, err)
	equal(t, "the check's status", checks["go-node"].Status, "critical")
	ok(t, agent.CheckDeregister("go-node"))
	ok(t, agent.EnableNodeMaintenance("for a while"))
	checks, err = agent.Checks()
	ok(t, err)
	equal(t, "maintenance", checks[api.NodeMaint].Notes, "for a while")
	ok(t, agent.DisableNodeMaintenance())
}

func TestCatalog(t *testing.T) {
	c := client(t)
	catalog := c.Catalog()
	_, err := catalog.Register(&api.CatalogRegistration{
		Node: "go-node", Address: "10.2.0.1", Datacenter: "dc1",
		NodeMeta:        map[string]string{"rack": "1"},
		TaggedAddresses: map[string]string{"lan": "10.2.0.1"},
		Service: &api.AgentService{ID: "db1", Service: "go-db", Port: 5432,
			Tags: []string{"a", "b"}, Meta: map[string]string{"m": "1"}},
		Checks: api.HealthChecks{{Node: "go-node", CheckID: "c",
			Name: "c", Status: "passing", ServiceID: "db1",
			Definition: api.HealthCheckDefinition{HTTP: "http://10.2.0.1/",
				IntervalDuration: 5 * time.Second}}}}, nil)
	ok(t, err)
	names, err := catalog.Datacenters()
	ok(t, err)
	equal(t, "datacenters", names, []string{"dc1"})
	nodes, _, err := catalog.Nodes(&api.QueryOptions{
		NodeMeta: map[string]string{"rack": "1"}})
	ok(t, err)
	equal(t, "nodes of that rack", len(nodes), 1)
	nodes, _, err = catalog.Nodes(&api.QueryOptions{
		Filter: `Node == "go-node"`, Near: "_agent"})
	ok(t, err)
	equal(t, "nodes of that name", nodes[0].Address, "10.2.0.1")
	services, _, err := catalog.Services(nil)
	ok(t, err)
	equal(t, "tags", len(services["go-db"]), 2)
	found, _, err := catalog.ServiceMultipleTags("go-db", []string{"a", "b"}, nil)
	ok(t, err)
	equal(t, "instances", len(found), 1)
	equal(t, "an instance's port", found[0].ServicePort, 5432)
	node, _, err := catalog.Node("go-node", nil)
	ok(t, err)
	equal(t, "the node's service", node.Services["db1"].Service, "go-db")
	listed, _, err := catalog.NodeServiceList("go-node", nil)
	ok(t, err)
	equal(t, "its services as a list", len(listed.Services), 1)
	nobody, _, err := catalog.Node("go-nobody", nil)
	ok(t, err)
	if nobody != nil {
		t.Fatalf("a node that is not there: %+v", nobody)
	}
	gateways, _, err := catalog.GatewayServices("none", nil)
	ok(t, err)
	equal(t, "services of no gateway", len(gateways), 0)
	proxies, _, err := catalog.Connect("go-db", "", nil)
	ok(t, err)
	equal(t, "proxies", len(proxies), 0)
	_, err = catalog.Deregister(&api.CatalogDeregistration{Node: "go-node"}, nil)
	ok(t, err)
}

func TestHealth(t *testing.T) {
	c := client(t)
	for _, status := range []string{"passing", "warning", "critical"} {
		_, err := c.Catalog().Register(&api.CatalogRegistration{
			Node: "go-" + status, Address: "10.3.0.1",
			Service: &api.AgentService{Service: "go-health",
				Tags: []string{status, "all"}},
			Check: &api.AgentCheck{Node: "go-" + status, CheckID: "c",
				Status: status, ServiceID: "go-health"}}, nil)
		ok(t, err)
	}
	health := c.Health()
	all, meta, err := health.Service("go-health", "", false, nil)
	ok(t, err)
	equal(t, "instances", len(all), 3)
	good, _, err := health.Service("go-health", "", true, nil)
	ok(t, err)
	equal(t, "good instances", len(good), 1)
	equal(t, "a good one's checks", good[0].Checks.AggregatedStatus(), "passing")
	tagged, _, err := health.ServiceMultipleTags("go-health",
		[]string{"all", "warning"}, false, nil)
	ok(t, err)
	equal(t, "instances by tags", len(tagged), 1)
	kept, cached, err := health.Service("go-health", "", false,
		&api.QueryOptions{UseCache: true, MaxAge: time.Minute})
	ok(t, err)
	equal(t, "instances as kept", len(kept), 3)
	_, again, err := health.Service("go-health", "", false,
		&api.QueryOptions{UseCache: true})
	ok(t, err)
	if cached.CacheHit || !again.CacheHit {
		t.Fatalf("hits of the cache: %v, %v", cached.CacheHit, again.CacheHit)
	}
	checks, _, err := health.Node("go-warning", nil)
	ok(t, err)
	equal(t, "checks of a node", len(checks), 1)
	checks, _, err = health.Checks("go-health", nil)
	ok(t, err)
	equal(t, "checks of a service", len(checks), 3)
	checks, _, err = health.State(api.HealthCritical, &api.QueryOptions{
		Filter: `ServiceName == "go-health"`})
	ok(t, err)
	equal(t, "critical checks", len(checks), 1)
	sidecars, _, err := health.Connect("go-health", "", false, nil)
	ok(t, err)
	equal(t, "sidecars", len(sidecars), 0)
	ingress, _, err := health.Ingress("go-health", false, nil)
	ok(t, err)
	equal(t, "ingress gateways", len(ingress), 0)

	changes := make(chan int, 1)
	go func() {
		now, _, err := health.Service("go-health", "", false,
			&api.QueryOptions{WaitIndex: meta.LastIndex})
		if err != nil {
			t.Error(err)
		}
		changes <- len(now)
	}()
	for _, status := range []string{"passing", "warning", "critical"} {
		_, err := c.Catalog().Deregister(
			&api.CatalogDeregistration{Node: "go-" + status}, nil)
		ok(t, err)
	}
	if within(t, "a change", changes) == 3 {
		t.Fatal("an answer without a change")
	}
}

func TestPreparedQuery(t *testing.T) {
	c := client(t)
	_, err := c.Catalog().Register(&api.CatalogRegistration{
		Node: "go-query", Address: "10.4.0.1",
		Service: &api.AgentService{Service: "go-query", Port: 99,
			Tags: []string{"on"}}}, nil)
	ok(t, err)
	queries := c.PreparedQuery()
	wish := &api.PreparedQueryDefinition{Name: "go-find",
		Service: api.ServiceQuery{Service: "go-query", OnlyPassing: true,
			Tags: []string{"on", "!off"}, Near: "_agent",
			Failover: api.QueryFailoverOptions{NearestN: 2}},
		DNS: api.QueryDNSOptions{TTL: "10s"}}
	id, _, err := queries.Create(wish, nil)
	ok(t, err)
	found, _, err := queries.Get(id, nil)
	ok(t, err)
	equal(t, "the query's service", found[0].Service.Service, "go-query")
	equal(t, "its time to live", found[0].DNS.TTL, "10s")
	equal(t, "its tags", found[0].Service.Tags, []string{"on", "!off"})
	run, _, err := queries.Execute("go-find", nil)
	ok(t, err)
	equal(t, "nodes", len(run.Nodes), 1)
	equal(t, "the port", run.Nodes[0].Service.Port, 99)
	equal(t, "the answer's time to live", run.DNS.TTL, "10s")
	wish.ID, wish.Service.OnlyPassing = id, false
	_, err = queries.Update(wish, nil)
	ok(t, err)
	all, _, err := queries.List(nil)
	ok(t, err)
	equal(t, "queries", len(all), 1)
	_, err = queries.Delete(id, nil)
	ok(t, err)
	found, _, err = queries.Get(id, nil)
	if err == nil || !strings.Contains(err.Error(), "404") {
		t.Fatalf("a deleted query: %+v, %v", found, err)
	}
	_, err = c.Catalog().Deregister(
		&api.CatalogDeregistration{Node: "go-query"}, nil)
	ok(t, err)
}

func TestPrioritizeByLocality(t *testing.T) {
	entries := client(t).ConfigEntries()
	_, _, err := entries.Set(&api.ServiceResolverConfigEntry{
		Kind: api.ServiceResolver, Name: "go-zoned",
		PrioritizeByLocality: &api.ServiceResolverPrioritizeByLocality{
			Mode: "failover"}}, nil)
	ok(t, err)
	entry, _, err := entries.Get(api.ServiceResolver, "go-zoned", nil)
	ok(t, err)
	resolver := entry.(*api.ServiceResolverConfigEntry)
	equal(t, "the mode", resolver.PrioritizeByLocality.Mode, "failover")
	_, err = entries.Delete(api.ServiceResolver, "go-zoned", nil)
	ok(t, err)
}
