{{- if .Values.prometheus.enabled }}
{{- /* The operator names the job after the monitor. */}}
{{- $job := printf "{job=\"%s/%s\"}" .Release.Namespace .Release.Name }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ .Release.Name }}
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
  name: {{ .Release.Name }}
  {{- include "raftlab.metadata" . | nindent 2 }}
    {{- with .Values.prometheus.labels }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  groups:
    - name: raftlab
      rules:
        {{- range $name, $alert := .Files.Get "alerts.yaml" | fromYaml }}
        - alert: Raftlab{{ $name }}
          expr: {{ replace "{}" $job $alert.expr | quote }}
          for: 1m
          labels: {severity: {{ $alert.severity | default "warning" }}}
          annotations: {summary: {{ quote $alert.summary }}}
        {{- end }}
{{- end }}
