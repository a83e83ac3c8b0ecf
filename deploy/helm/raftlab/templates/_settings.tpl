{{/*
The sum of "Memory" in docs/server/configuration.md, solved for max-memory, with a tenth left for
what comes on top. It rounds the terms for data and log up. A unit of 64 gives the defaults.
*/}}
{{- define "raftlab.memorySettings" -}}
{{- $memory := .Values.memory }}
{{- $mib := include "raftlab.mib" $memory | int }}
{{- if lt $mib 768 }}
  {{- fail (printf "memory: %s leaves no room for data. Give at least 768Mi." $memory) }}
{{- end }}
{{- $unit := min 64 (div $mib 64) }}
{{- $reply := $unit }}
{{- with get (.Values.settings | default dict) "max-reply" }}
  {{- $reply = include "raftlab.mib" . }}
{{- end }}
{{- $sizes := dict "max-request" (max 8 (min 15 $reply)) "max-reply" $unit "snapshot-after" $unit
    "script-memory" (mul 4 $unit) }}
{{- range $key, $_ := $sizes }}
  {{- with get ($.Values.settings | default dict) $key }}
    {{- $_ := set $sizes $key (include "raftlab.mib" .) }}
  {{- end }}
{{ $key }}: {{ get $sizes $key }}MiB
{{- end }}
{{- $buffers := mul 8 (max 8 (get $sizes "max-request") (get $sizes "max-reply")) }}
{{- $log := mul 3 (get $sizes "snapshot-after") }}
{{- $data := div (sub $mib (add (div $mib 10) 320 $buffers $log (get $sizes "script-memory"))) 3 }}
{{- if lt $data 1 }}
  {{- fail (printf "The sizes in settings leave nothing of %s for data. Raise memory." $memory) }}
{{- end }}
max-memory: {{ $data }}MiB
{{- end }}

{{- define "raftlab.fixedSettings" -}}
{{- $name := include "raftlab.name" . }}
{{- $short := printf "%s.%s" $name .Release.Namespace }}
{{- $hosts := list $name $short (print $short ".svc") (include "raftlab.clientHost" .) }}
# Not the volume's root, which has lost+found and belongs to root.
data: /data/member
listen: 0.0.0.0:7001
http: 0.0.0.0:7101
peer-listen: 0.0.0.0:8001
sentinel-listen: 0.0.0.0:26379
http-hosts: {{ concat (.Values.httpHosts | default list) $hosts | compact | join "," | quote }}
password-file: /etc/raftlab/password
{{- if include "raftlab.adminPasswordSecret" . }}
admin-password-file: /etc/raftlab/admin-password
{{- end }}
{{- if .Values.tlsSecret }}
tls-certificate: /etc/raftlab/tls.crt
tls-key: /etc/raftlab/tls.key
peer-certificate: /etc/raftlab/tls.crt
peer-key: /etc/raftlab/tls.key
peer-ca: /etc/raftlab/ca.crt
{{- else }}
insecure: true
{{- end }}
{{- $priorities := list }}
{{- range $pod, $priority := .Values.priorities }}
  {{- $peer := printf "%s-%d.%s:8001" $name $pod (include "raftlab.memberDomain" $) }}
  {{- $priorities = append $priorities (printf "%s=%d" $peer (int $priority)) }}
{{- end }}
{{- with $priorities }}
priority: {{ join "," . | quote }}
{{- end }}
{{- with .Values.maxVersion }}
max-version: {{ . }}
{{- end }}
{{- with .Values.restore }}
restore: /backups/{{ . }}
{{- end }}
{{- end }}

{{/* Each pod carries this file in an annotation. A ConfigMap would change under older pods. */}}
{{- define "raftlab.settings" -}}
{{- $fixed := include "raftlab.fixedSettings" . | fromYaml }}
{{- $all := include "raftlab.memorySettings" . | fromYaml | merge (dict) $fixed }}
{{- $reserved := list "peer" "advertise" "bootstrap" "cluster" "join" "max-version" "restore" }}
{{- range $key, $value := .Values.settings }}
  {{- if eq $key "max-memory" }}
    {{- fail "settings.max-memory is derived from the pod's limit. Set memory instead." }}
  {{- else if or (hasKey $fixed $key) (has $key $reserved) }}
    {{- fail (printf "settings.%s is the chart's to set. Remove it, and see values.yaml." $key) }}
  {{- end }}
  {{- $_ := set $all $key $value }}
{{- end }}
{{- range $key, $value := $all }}
{{ $key }} = {{ kindIs "float64" $value | ternary (int64 $value) $value }}
{{- end }}
{{- end }}
