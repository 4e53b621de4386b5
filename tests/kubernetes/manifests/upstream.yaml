# Servers that are started, configured and probed as Consul's chart does it, and
# a client agent that knows only their Service.
apiVersion: v1
kind: Service
metadata: {name: consul-server}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: consul-server}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: consul-server}
data:
  server.json: |
    {"server": true, "bootstrap_expect": 3, "data_dir": "/consul/data",
     "datacenter": "dc1", "domain": "consul", "recursors": [],
     "bind_addr": "0.0.0.0", "client_addr": "0.0.0.0",
     "ports": {"serf_lan": 8301, "grpc": 8502, "grpc_tls": -1},
     "retry_join": ["consul-server.upstream.svc:8301"],
     "leave_on_terminate": true, "locality": {"region": ""},
     "autopilot": {"min_quorum": 2, "disable_upgrade_migration": true},
     "limits": {"request_limits":
       {"mode": "disabled", "read_rate": -1, "write_rate": -1}},
     "connect": {"enabled": true}, "ui_config": {"enabled": true},
     "enable_central_service_config": true}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: consul-server}
spec:
  replicas: 3
  serviceName: consul-server
  podManagementPolicy: Parallel
  selector: {matchLabels: {app: consul-server}}
  template:
    metadata: {labels: {app: consul-server}}
    spec:
      securityContext: @pod_security@
      volumes:
        - {name: config, configMap: {name: consul-server}}
        - {name: extra, emptyDir: {}}
      containers:
        - name: consul
          image: "@image@"
          imagePullPolicy: Never
          securityContext: @container_security@
          env:
            - {name: CONSUL_DISABLE_PERM_MGMT, value: "true"}
            - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
          command:
            - /bin/sh
            - -ec
            - |
              cd /consul/extra-config
              echo '{"node_meta": {"ip": "POD_IP"}}' >source
              cp source extra.json
              sed -Ei "s|POD_IP|$POD_IP|g" extra.json
              exec /usr/local/bin/docker-entrypoint.sh consul agent \
                -advertise="$POD_IP" -config-dir=/consul/config \
                -config-dir="$PWD"
          readinessProbe:
            periodSeconds: 3
            timeoutSeconds: 5
            exec:
              command:
                - /bin/sh
                - -ec
                - curl -s 127.0.0.1:8500/v1/status/leader | grep -E '".+"'
          volumeMounts:
            - {name: data, mountPath: /consul/data}
            - {name: config, mountPath: /consul/config}
            - {name: extra, mountPath: /consul/extra-config}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: 10Gi}}
---
apiVersion: v1
kind: Pod
metadata: {name: consul-client}
spec:
  securityContext: @pod_security@
  containers:
    - name: consul
      image: "@image@"
      imagePullPolicy: Never
      securityContext: @container_security@
      env: [{name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}]
      args: [agent, -advertise=$(POD_IP), -retry-join=consul-server]
