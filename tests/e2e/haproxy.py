"""A configuration of HAProxy that finds the service api by SRV records."""

HAPROXY = """
global
  maxconn 100
defaults
  mode http
  timeout connect 5s
  timeout client 30s
  timeout server 30s
resolvers praetor
  nameserver agent {address}:{dns_port}
  accepted_payload_size 8192
  {holds}
listen api
  bind {address}:{port}
  balance roundrobin
  server-template api 4 _api._tcp.service.consul resolvers praetor \
    resolve-opts allow-dup-ip init-addr none
"""
