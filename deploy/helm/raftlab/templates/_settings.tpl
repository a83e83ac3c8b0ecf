{{/*
The sum of "Memory" in docs/server/configuration.md, solved for max-memory, with a tenth left for what comes on
top. The log takes 3 units, the clients' buffers 8 and a script 4. A unit of 64 gives the defaults.
*/}}
{{- define "raftlab.memorySettings" -}}
{{- $memory := .Values.memory }}
{{- $mib := mul (regexFind "[0-9]+" $memory) (ternary 1024 1 (hasSuffix "Gi" $memory)) }}
{{- if lt $mib 768 }}
  {{- fail (printf "memory: %s leaves no room for data. Give at least 768Mi." $memory) }}
{{- end }}
{{- range list "max-reply" "max-request" "snapshot-after" "script-memory" }}
  {{- if and (hasKey $.Values.settings .) (not (hasKey $.Values.settings "max-memory")) }}
    {{- fail (printf "settings.%s changes the room for data. Set settings.max-memory, too." .) }}
  {{- end }}
{{- end }}
{{- $unit := min 64 (div $mib 64) }}
max-memory: {{ div (sub $mib (add (div $mib 10) 320 (mul 15 $unit))) 3 }}MiB
max-reply: {{ $unit }}MiB
snapshot-after: {{ $unit }}MiB
script-memory: {{ mul 4 $unit }}MiB
{{- end }}

{{- define "raftlab.fixedSettings" -}}
# Not the volume's root, which has lost+found and belongs to root.
data: /data/member
listen: 0.0.0.0:7001
http: 0.0.0.0:7101
peer-listen: 0.0.0.0:8001
sentinel-listen: 0.0.0.0:26379
http-hosts: {{ append .Values.httpHosts (include "raftlab.clientHost" .) | join "," }}
password-file: /etc/raftlab/password
{{- if .Values.tlsSecret }}
tls-certificate: /etc/raftlab/tls.crt
tls-key: /etc/raftlab/tls.key
peer-certificate: /etc/raftlab/tls.crt
peer-key: /etc/raftlab/tls.key
peer-ca: /etc/raftlab/ca.crt
{{- else }}
insecure: true
{{- end }}
{{- with .Values.maxVersion }}
max-version: {{ . }}
{{- end }}
{{- with .Values.restore }}
restore: /backups/{{ . }}
{{- end }}
{{- end }}

{{/* The lines of the settings file whose change restarts the members: all but `bootstrap`. */}}
{{- define "raftlab.settings" -}}
{{- $fixed := include "raftlab.fixedSettings" . | fromYaml }}
{{- $all := include "raftlab.memorySettings" . | fromYaml | merge (dict) $fixed }}
{{- $reserved := list "peer" "advertise" "bootstrap" "cluster" "join" "max-version" "restore" }}
{{- range $key, $value := .Values.settings }}
  {{- if or (hasKey $fixed $key) (has $key $reserved) }}
    {{- fail (printf "settings.%s is the chart's to set. Remove it, and see values.yaml." $key) }}
  {{- end }}
  {{- $_ := set $all $key $value }}
{{- end }}
{{- range $key, $value := $all }}
{{ $key }} = {{ kindIs "float64" $value | ternary (int64 $value) $value }}
{{- end }}
{{- end }}
