{{- if not (or .Values.passwordSecret (lookup "v1" "Secret" .Release.Namespace .Release.Name)) }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ .Release.Name }}
  {{- include "raftlab.metadata" . | nindent 2 }}
  annotations:
    # A hook is no part of the release, so a rollback brings no former password back.
    helm.sh/hook: pre-install,pre-upgrade
data:
  password: {{ randAlphaNum 40 | b64enc }}
{{- end }}
