apiVersion: v2
name: praetor
description: Consul-compatible servers with TLS, gossip encryption and ACLs
type: application
# `scripts/package chart` replaces both versions.
version: 0.0.0
appVersion: "0.0.0"
kubeVersion: ">=1.26.0-0"
