{{- $peers := list }}
{{- $domain := include "raftlab.memberDomain" . }}
{{- range until (int .Values.members) }}
  {{- $peers = append $peers (printf "%s-%d.%s:8001" $.Release.Name . $domain) }}
{{- end }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}
  {{- include "raftlab.metadata" . | nindent 2 }}
data:
  raftlab.conf: |
    bootstrap = {{ join "," $peers }}
    {{- include "raftlab.settings" . | trim | nindent 4 }}
