{{- if .Values.client.enabled }}
{{- $client := list . "client" -}}
apiVersion: apps/v1
kind: DaemonSet
{{ include "praetor.metadata" $client }}
spec:
  selector:
    matchLabels: {{- include "praetor.labels" $client | nindent 6 }}
  template:
    {{- include "praetor.agent" $client | nindent 4 }}
            - name: NODE_NAME
              valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
            # The kubelet waits until the leader has published this key.
            - name: PRAETOR_JOIN_TOKEN
              valueFrom:
                secretKeyRef:
                  name: {{ include "praetor.name" . }}-server-tokens
                  key: client-join-token
          command: [praetor, cluster, join, -foreground]
          args:
            - -timeout=2m
            - -node=$(NODE_NAME)
            - -advertise=$(POD_IP)
            - -hcl=leave_on_terminate=true
          readinessProbe:
            httpGet: {scheme: HTTPS, port: https, path: /v1/status/leader}
            periodSeconds: 5
            timeoutSeconds: 10
      automountServiceAccountToken: false
---
# The restricted profile forbids host ports. This leads to the node's own agent.
apiVersion: v1
kind: Service
{{ include "praetor.metadata" $client }}
spec:
  internalTrafficPolicy: Local
  # Applications keep their agent while it has no server.
  publishNotReadyAddresses: true
  selector: {{- include "praetor.labels" $client | nindent 4 }}
  ports:
    - {name: https, port: 8501}
    - {name: grpc, port: 8502}
{{- end }}
