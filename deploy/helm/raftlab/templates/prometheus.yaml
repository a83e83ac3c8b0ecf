{{- if .Values.prometheus.enabled }}
{{- $name := include "raftlab.name" . }}
{{- $hours := .Values.backup.maxAgeHours | default 26 | int | toString }}
{{- $set := printf "{namespace=%q,statefulset=%q}" .Release.Namespace $name }}
{{- /* The operator names the job after the monitor. */}}
{{- $job := printf "{job=\"%s/%s\"}" .Release.Namespace $name }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ $name }}
  {{- include "raftlab.metadata" . | nindent 2 }}
    {{- with .Values.prometheus.labels }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  selector:
    matchLabels: {{- include "raftlab.memberLabels" . | nindent 6 }}
  podMetricsEndpoints: [{port: http}]
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $name }}
  {{- include "raftlab.metadata" . | nindent 2 }}
    {{- with .Values.prometheus.labels }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  groups:
    - name: raftlab
      rules:
        {{- range $title, $alert := .Files.Get "alerts.yaml" | fromYaml }}
        - alert: Raftlab{{ $title }}
          expr: {{ $alert.expr | replace "{}" $job | replace "{set}" $set
            | replace "{hours}" $hours | quote }}
          for: {{ $alert.for | default "1m" }}
          labels: {severity: {{ $alert.severity | default "warning" }}}
          annotations: {summary: {{ quote $alert.summary }}}
        {{- end }}
{{- end }}
