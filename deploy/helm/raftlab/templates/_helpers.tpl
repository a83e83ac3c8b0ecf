{{/* Selectors and claims cannot change, so these labels have no version. */}}
{{- define "raftlab.labels" -}}
app.kubernetes.io/name: raftlab
app.kubernetes.io/instance: {{ .Release.Name | quote }}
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
{{ .Release.Name }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "raftlab.memberDomain" -}}
{{ .Release.Name }}-members.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "raftlab.mib" -}}
{{ mul (regexFind "[0-9]+" .) (get (dict "M" 1 "G" 1024 "T" 1048576) (regexFind "[MGT]" .)) }}
{{- end }}

{{/* What the pods of members and of backups share. It ends within the list of volumes. */}}
{{- define "raftlab.pod" -}}
automountServiceAccountToken: false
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
            name: {{ .Values.passwordSecret | default .Release.Name | quote }}
            items: [{key: password, path: password}]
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
{{- $hint := "No image is published. Build and push the Dockerfile's, and set image.repository." }}
{{- $repository := required $hint .Values.image.repository -}}
image: "{{ $repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end }}
