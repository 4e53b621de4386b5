# docs/kubernetes.md describes these values.
image:
  repository: praetor
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

datacenter: dc1
clusterDomain: cluster.local

podSecurityContext:
  runAsNonRoot: true
  runAsUser: 100
  runAsGroup: 1000
  fsGroup: 1000
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault

server:
  replicas: 3
  antiAffinity: preferred
  storage: 10Gi
  storageClass: ""
  backups:
    path: ""
    credentialsSecret: ""
    encryptionKeySecret: ""
  serviceAccountAnnotations: {}
  config: {}
  configSecret: ""
  resources:
    requests: {cpu: 100m, memory: 128Mi}
  podAnnotations: {}
  nodeSelector: {}
  tolerations: []
  priorityClassName: ""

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

dns:
  type: ClusterIP
  clusterIP: ""
  annotations: {}

ui:
  type: ClusterIP
  clusterIP: ""
  annotations: {}
