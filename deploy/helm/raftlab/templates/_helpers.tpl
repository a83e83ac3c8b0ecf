{{/* Selectors and claims cannot change, so these labels have no version. */}}
{{- define "raftlab.labels" -}}
app.kubernetes.io/name: raftlab
app.kubernetes.io/instance: {{ include "raftlab.name" . | quote }}
{{- end }}

{{- define "raftlab.memberLabels" -}}
{{ include "raftlab.labels" . }}
app.kubernetes.io/component: member
{{- end }}

{{- define "raftlab.metadata" -}}
namespace: {{ .Release.Namespace | quote }}
labels: {{- include "raftlab.labels" . | nindent 2 }}
{{- end }}

{{- define "raftlab.clientHost" -}}
{{ include "raftlab.name" . }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "raftlab.memberDomain" -}}
{{ include "raftlab.name" . }}-members.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "raftlab.passwordSecret" -}}
{{ .Values.passwordSecret | default (include "raftlab.name" .) }}
{{- end }}

{{/*
Empty without an admin password. `helm template` sees no Secret, so it would replace a generated
one at each render. Whoever avoids that by naming passwordSecret gets none unasked.
*/}}
{{- define "raftlab.adminPasswordSecret" -}}
{{- $generated := print (include "raftlab.name" .) "-admin-password" }}
{{- $isWanted := not .Values.passwordSecret }}
{{- range list .Values.passwordSecret $generated | compact }}
  {{- if lookup "v1" "Secret" $.Release.Namespace . }}{{ $isWanted = true }}{{ end }}
{{- end }}
{{- if hasKey (.Values.settings | default dict) "admin-password-file" }}
  {{- $isWanted = false }}
{{- end }}
{{- if kindIs "bool" .Values.adminPassword }}{{ $isWanted = .Values.adminPassword }}{{ end }}
{{- .Values.adminPasswordSecret | default (ternary $generated "" $isWanted) }}
{{- end }}

{{/* Empty for the namespace's default. After --reuse-values, serviceAccount may be missing. */}}
{{- define "raftlab.serviceAccount" -}}
{{- with .Values.serviceAccount -}}
{{ .name | default (.create | default false | ternary (include "raftlab.name" $) "") }}
{{- end }}
{{- end }}

{{- define "raftlab.mib" -}}
{{ mul (regexFind "[0-9]+" .) (get (dict "M" 1 "G" 1024 "T" 1048576) (regexFind "[MGT]" .)) }}
{{- end }}

{{/* What the pods of members and of backups share. It ends within the list of volumes. */}}
{{- define "raftlab.pod" -}}
automountServiceAccountToken: false
{{- with include "raftlab.serviceAccount" . }}
serviceAccountName: {{ quote . }}
{{- end }}
{{- with .Values.priorityClassName }}
priorityClassName: {{ quote . }}
{{- end }}
# A service named raftlab would set variables that look like the server's own.
enableServiceLinks: false
securityContext: {{ toJson .Values.podSecurityContext }}
nodeSelector: {{ toJson .Values.nodeSelector }}
tolerations: {{ toJson .Values.tolerations }}
{{- with .Values.image.pullSecrets | default list | compact }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
volumes:
  - name: settings
    projected:
      defaultMode: 0440
      sources:
        - downwardAPI:
            items:
              - path: raftlab.conf
                fieldRef: {fieldPath: "metadata.annotations['raftlab/settings']"}
        - secret:
            name: {{ include "raftlab.passwordSecret" . | quote }}
            items: [{key: password, path: password}]
        {{- with include "raftlab.adminPasswordSecret" . }}
        - secret:
            name: {{ quote . }}
            items: [{key: password, path: admin-password}]
        {{- end }}
        {{- with .Values.tlsSecret }}
        - secret:
            name: {{ quote . }}
            items:
              - {key: tls.crt, path: tls.crt}
              - {key: tls.key, path: tls.key}
              - {key: ca.crt, path: ca.crt}
        {{- end }}
{{- end }}

{{- define "raftlab.container" -}}
{{- $hint := "Take the image of a release, or build and push one, and set image.repository." }}
{{- $repository := required $hint .Values.image.repository -}}
image: "{{ $repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end }}
