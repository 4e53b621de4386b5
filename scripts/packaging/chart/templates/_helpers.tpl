{{/* Templates with two arguments take the list: root context, component. */}}

{{- define "praetor.name" -}}
{{- $name := .Release.Name }}
{{- if not (contains "praetor" $name) }}
{{- $name = print $name "-praetor" }}
{{- end }}
{{- if not (regexMatch "^[a-z][a-z0-9-]*$" $name) }}
{{- fail "the release name must begin with a letter and contain no dot" }}
{{- end }}
{{- if gt (len $name) 45 }}
{{- fail "the release name is too long; use at most 37 characters" }}
{{- end }}
{{- $name }}
{{- end }}

{{- define "praetor.host" -}}
{{- $ := first . }}
{{- include "praetor.name" $ }}-{{ last . }}.{{ $.Release.Namespace }}.svc.
{{- $.Values.clusterDomain }}
{{- end }}

{{- define "praetor.labels" -}}
app.kubernetes.io/name: praetor
app.kubernetes.io/instance: {{ (first .).Release.Name | quote }}
app.kubernetes.io/component: {{ last . }}
{{- end }}

{{- define "praetor.metadata" -}}
metadata:
  name: {{ include "praetor.name" (first .) }}-{{ last . }}
  namespace: {{ (first .).Release.Namespace | quote }}
  labels: {{- include "praetor.labels" . | nindent 4 }}
{{- end }}

{{/* If this depended on the number of servers, scaling would restart them. */}}
{{- define "praetor.config" -}}
{{- $ := first . }}
{{- $names := list }}
{{- range eq (last .) "server" | ternary (list "server" "ui") (list "client") }}
{{- $short := print (include "praetor.name" $) "-" . }}
{{- $long := print $short "." $.Release.Namespace }}
{{- $names = concat $names (list $short $long (print $long ".svc")) }}
{{- $names = append $names (include "praetor.host" (list $ .)) }}
{{- end -}}
chart.hcl: |
  datacenter  = {{ quote $.Values.datacenter }}
  client_addr = "0.0.0.0"
  retry_join  = [{{ include "praetor.host" (list $ "server") | quote }}]
  retry_interval = "5s"
  addresses { http = "127.0.0.1" }
  ports { https = 8501, grpc_tls = 8502 }
  enrollment { dns_sans = {{ toJson $names }} }
  {{- if eq (last .) "server" }}
  autopilot { min_quorum = 3 }
  {{- $backups := $.Values.server.backups | default dict }}
  snapshot {
    path = {{ $backups.path | default "/consul/data/backups" | quote }}
    {{- if $backups.encryptionKeySecret }}
    encryption_key_file = "/consul/backup/key"
    {{- end }}
  }
  {{- end }}
{{- $values := get $.Values (last .) }}
values.json: {{ $values.config | default dict | toJson | quote }}
{{- end }}

{{- define "praetor.pod" -}}
enableServiceLinks: false
securityContext: {{ toJson .Values.podSecurityContext }}
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
{{- end }}

{{- define "praetor.container" -}}
name: praetor
{{- $tag := .Values.image.tag | default .Chart.AppVersion }}
image: "{{ .Values.image.repository }}:{{ $tag }}"
imagePullPolicy: {{ .Values.image.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end }}

{{/* An agent's pod template. The caller continues its container's `env`. */}}
{{- define "praetor.agent" -}}
{{- $ := first . }}
{{- $values := get $.Values (last .) -}}
metadata:
  labels: {{- include "praetor.labels" . | nindent 4 }}
  annotations:
    # A ConfigMap would also give a bad setting to pods of the old revision.
    {{- include "praetor.config" . | nindent 4 }}
    {{- with $values.podAnnotations }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  {{- include "praetor.pod" $ | nindent 2 }}
  {{- $spec := pick $values "nodeSelector" "tolerations" "priorityClassName" }}
  {{- toYaml $spec | nindent 2 }}
  volumes:
    - {name: tmp, emptyDir: {}}
    {{- if eq (last .) "client" }}
    - {name: data, emptyDir: {}}
    {{- end }}
    {{- with ($values.backups).encryptionKeySecret }}
    - {name: backup-key, secret: {secretName: {{ quote . }}}}
    {{- end }}
    - name: config
      projected:
        sources:
          - downwardAPI:
              items:
                {{- range list "chart.hcl" "values.json" }}
                - path: {{ . }}
                  fieldRef: {fieldPath: "metadata.annotations['{{ . }}']"}
                {{- end }}
          {{- with $values.configSecret }}
          - secret: {name: {{ quote . }}}
          {{- end }}
  containers:
    - {{ include "praetor.container" $ | indent 6 | trim }}
      resources: {{ toJson $values.resources }}
      ports:
        - {name: https, containerPort: 8501}
        - {name: grpc, containerPort: 8502}
      volumeMounts:
        - {name: tmp, mountPath: /tmp}
        - {name: data, mountPath: /consul/data}
        - {name: config, mountPath: /consul/config}
        {{- if ($values.backups).encryptionKeySecret }}
        - {name: backup-key, mountPath: /consul/backup}
        {{- end }}
      {{- with ($values.backups).credentialsSecret }}
      envFrom: [{secretRef: {name: {{ quote . }}}}]
      {{- end }}
      env:
        - name: POD_IP
          valueFrom: {fieldRef: {fieldPath: status.podIP}}
{{- end }}
