apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "raftlab.name" . }}
  {{- include "raftlab.metadata" . | nindent 2 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "raftlab.memberLabels" . | nindent 6 }}
{{- if .Values.networkPolicy }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "raftlab.name" . }}
  {{- include "raftlab.metadata" . | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{- include "raftlab.memberLabels" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: 7001}, {port: 26379}, {port: 7101}]
    - ports: [{port: 8001}]
      from:
        - podSelector:
            matchLabels: {{- include "raftlab.memberLabels" . | nindent 14 }}
{{- end }}
