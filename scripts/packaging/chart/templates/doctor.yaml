{{- $domain := dig "config" "domain" "consul" .Values.server | trimAll "." }}
{{- $name := print (include "praetor.name" .) "-server" -}}
apiVersion: v1
kind: Pod
{{ include "praetor.metadata" (list . "doctor") }}
  annotations:
    helm.sh/hook: test
spec:
  {{- include "praetor.pod" . | nindent 2 }}
  {{- pick .Values.server "nodeSelector" "tolerations" | toYaml | nindent 2 }}
  restartPolicy: Never
  automountServiceAccountToken: false
  volumes:
    - {name: ca, configMap: {name: {{ $name }}-ca}}
  containers:
    - {{ include "praetor.container" . | indent 6 | trim }}
      resources: {{ toJson .Values.client.resources }}
      command: [praetor, doctor]
      # The headless Service also leads to servers without a leader.
      args:
        - -http-addr=https://{{ include "praetor.host" (list . "server") }}:8501
        - -tls-server-name=server.{{ .Values.datacenter }}.{{ $domain }}
        - -ca-file=/ca/ca.crt
      env:
        - name: PRAETOR_HTTP_TOKEN
          valueFrom:
            secretKeyRef: {name: {{ $name }}-tokens, key: doctor-token}
      volumeMounts:
        - {name: ca, mountPath: /ca}
