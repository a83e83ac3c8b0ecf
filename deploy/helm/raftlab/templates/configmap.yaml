{{- $peers := list }}
{{- $domain := include "raftlab.memberDomain" . }}
{{- range until (int .Values.members) }}
  {{- $peers = append $peers (printf "%s-%d.%s:8001" (include "raftlab.name" $) . $domain) }}
{{- end }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "raftlab.name" . }}
  {{- include "raftlab.metadata" . | nindent 2 }}
data:
  # Outside the pod template, so that scaling restarts no member.
  bootstrap: {{ join "," $peers | quote }}
