# docs/kubernetes.md explains how to install and operate this chart.
image:
  # The images with and without a shell both work.
  repository: praetor
  # Defaults to the chart's version. Set it to install from the source tree.
  tag: ""
  pullPolicy: IfNotPresent
  # Names of Secrets.
  pullSecrets: []

# Cannot change after the installation.
datacenter: dc1
# The DNS domain of Kubernetes.
clusterDomain: cluster.local

# Set the IDs to null if your platform assigns them.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 100
  runAsGroup: 1000
  fsGroup: 1000
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault

server:
  # 1, 3, 5 or 7. With 0, the cluster pauses and keeps its data. After a pause,
  # return to the previous number before you scale down.
  replicas: 3
  # With "required", servers never share a node.
  antiAffinity: preferred
  # The size and class of each server's volume. They cannot change later.
  storage: 10Gi
  storageClass: ""
  backups:
    # An s3:// URL. Defaults to the server's volume. Set snapshot.interval and
    # snapshot.retain in server.config.
    path: ""
    # A Secret with environment variables, such as AWS_ACCESS_KEY_ID and
    # AWS_SECRET_ACCESS_KEY. Restart the pods after you change it.
    credentialsSecret: ""
    # A Secret whose entry "key" encrypts the backups. A new bucket needs one.
    # For no encryption, set snapshot.encryption_key_file to "" in
    # server.config.
    encryptionKeySecret: ""
  # For a cloud role instead of static credentials.
  serviceAccountAnnotations: {}
  # Further agent settings, such as "log_level: debug". A change restarts the
  # pods. They appear in pod annotations, so put secrets into configSecret.
  # The chart rejects advertise_addr, bootstrap, bootstrap_expect, data_dir,
  # datacenter, encrypt, leave_on_terminate, node_name and server.
  config: {}
  # A Secret with further .hcl or .json files. Restart the pods after you
  # change it.
  configSecret: ""
  resources:
    requests: {cpu: 100m, memory: 128Mi}
  podAnnotations: {}
  nodeSelector: {}
  tolerations: []
  priorityClassName: ""

# A client agent on every node. The values mean the same as for servers.
client:
  enabled: false
  config: {}
  configSecret: ""
  resources:
    requests: {cpu: 10m, memory: 32Mi}
  podAnnotations: {}
  nodeSelector: {}
  tolerations: []
  priorityClassName: ""

# The Service for DNS.
dns:
  type: ClusterIP
  clusterIP: ""
  annotations: {}

# The Service for the HTTP API and the web UI.
ui:
  type: ClusterIP
  clusterIP: ""
  annotations: {}
