{{- $server := list . "server" }}
{{- $name := print (include "praetor.name" .) "-server" -}}
apiVersion: apps/v1
kind: StatefulSet
{{ include "praetor.metadata" $server }}
spec:
  replicas: {{ .Values.server.replicas }}
  serviceName: {{ $name }}
  # No server is ready before a majority runs.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- include "praetor.labels" $server | nindent 6 }}
  template:
    {{- include "praetor.agent" $server | nindent 4 }}
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: POD_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
          command: [praetor, kubernetes, server]
          args:
            - -data-dir=/consul/data
            - -service={{ include "praetor.host" $server }}
            - --
            - -advertise=$(POD_IP)
          readinessProbe:
            exec:
              command: [praetor, kubernetes, ready, -data-dir=/consul/data]
            periodSeconds: 3
            timeoutSeconds: 10
          lifecycle:
            preStop:
              exec:
                command: [praetor, kubernetes, pre-stop, -data-dir=/consul/data]
      terminationGracePeriodSeconds: 90
      serviceAccountName: {{ $name }}
      {{- $labels := include "praetor.labels" $server | fromYaml }}
      {{- $selector := dict "matchLabels" $labels }}
      {{- $key := "kubernetes.io/hostname" }}
      {{- $node := dict "topologyKey" $key "labelSelector" $selector }}
      affinity:
        podAntiAffinity:
          {{- if eq .Values.server.antiAffinity "required" }}
          requiredDuringSchedulingIgnoredDuringExecution: [{{ toJson $node }}]
          {{- end }}
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm: {{ toJson $node }}
            - weight: 50
              podAffinityTerm:
                topologyKey: topology.kubernetes.io/zone
                labelSelector: {{ toJson $selector }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: {{ .Values.server.storage }}}
        {{- with .Values.server.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
{{ include "praetor.metadata" $server }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "praetor.labels" $server | nindent 6 }}
