{{- $client := include "raftlab.passwordSecret" . }}
{{- $admin := include "raftlab.adminPasswordSecret" . }}
{{- $given := list .Values.passwordSecret .Values.adminPasswordSecret }}
{{- range list $client $admin | compact }}
{{- if not (or (has . $given) (lookup "v1" "Secret" $.Release.Namespace .)) }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ . }}
  {{- include "raftlab.metadata" $ | nindent 2 }}
  annotations:
    # A hook is no part of the release, so a rollback brings no former password back.
    helm.sh/hook: pre-install,pre-upgrade
data:
  password: {{ randAlphaNum 40 | b64enc }}
{{- end }}
{{- end }}
