{{- if get (.Values.serviceAccount | default dict) "create" }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "raftlab.serviceAccount" . | quote }}
  {{- include "raftlab.metadata" . | nindent 2 }}
  {{- with .Values.serviceAccount.annotations }}
  annotations: {{ toJson . }}
  {{- end }}
automountServiceAccountToken: false
{{- end }}
