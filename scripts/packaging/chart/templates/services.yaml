{{- $servers := include "praetor.labels" (list . "server") | nindent 4 -}}
apiVersion: v1
kind: Service
{{ include "praetor.metadata" (list . "server") }}
spec:
  clusterIP: None
  # The servers must find each other in order to become ready.
  publishNotReadyAddresses: true
  selector: {{- $servers }}
  ports:
    - {name: rpc, port: 8300}
    - {name: https, port: 8501}
    - {name: grpc, port: 8502}
{{- range $component, $values := pick .Values "dns" "ui" }}
---
apiVersion: v1
kind: Service
{{ include "praetor.metadata" (list $ $component) }}
  annotations: {{ toJson $values.annotations }}
spec:
  type: {{ $values.type }}
  {{- with $values.clusterIP }}
  clusterIP: {{ quote . }}
  {{- end }}
  {{- if eq $component "dns" }}
  # No server is ready without a quorum, but each one still answers DNS.
  publishNotReadyAddresses: true
  {{- end }}
  selector: {{- $servers }}
  ports:
    {{- if eq $component "dns" }}
    - {name: dns-udp, port: 53, targetPort: 8600, protocol: UDP}
    - {name: dns-tcp, port: 53, targetPort: 8600, protocol: TCP}
    {{- else }}
    - {name: https, port: 443, targetPort: https}
    {{- end }}
{{- end }}
