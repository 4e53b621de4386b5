{{- $server := list . "server" }}
{{- $name := print (include "praetor.name" .) "-server" -}}
# The leader fills this Secret and the following ConfigMap.
apiVersion: v1
kind: Secret
{{ include "praetor.metadata" (list . "server-tokens") }}
---
apiVersion: v1
kind: ConfigMap
{{ include "praetor.metadata" (list . "server-ca") }}
---
apiVersion: v1
kind: ServiceAccount
{{ include "praetor.metadata" $server }}
  {{- with .Values.server.serviceAccountAnnotations }}
  annotations: {{ toJson . }}
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
{{ include "praetor.metadata" $server }}
rules:
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [{{ $name }}-tokens]
    verbs: [get, patch]
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [{{ $name }}-ca]
    verbs: [get, patch]
  - apiGroups: [""]
    resources: [persistentvolumeclaims]
    verbs: [list]
  - apiGroups: [apps]
    resources: [statefulsets/scale]
    resourceNames: [{{ $name }}]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
{{ include "praetor.metadata" $server }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}}
subjects:
  - kind: ServiceAccount
    name: {{ $name }}
    namespace: {{ quote .Release.Namespace }}
