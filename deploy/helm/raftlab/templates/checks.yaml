{{- /* The rules that values.schema.json cannot state with a clear message. */}}
{{- $name := include "raftlab.name" . }}
{{- $members := int .Values.members }}

{{- /* It names a service, and with "-backup" a CronJob, whose limit is 52. */}}
{{- if not (regexMatch "^[a-z][a-z0-9-]{0,44}$" $name) }}
  {{- $rule := "must begin with a letter, with no dot and up to 45 characters" }}
  {{- fail (printf "The name %s %s. Rename the release, or set fullnameOverride." $name $rule) }}
{{- end }}

{{- if and .Values.backup.schedule (not .Values.backup.claim) }}
  {{- fail "backup.schedule needs a volume for the files. Set backup.claim." }}
{{- end }}

{{- if eq (include "raftlab.adminPasswordSecret" .) (include "raftlab.passwordSecret" .) }}
  {{- fail "The two passwords must differ. Give adminPasswordSecret a secret of its own." }}
{{- end }}

{{- range include "raftlab.memberLabels" . | fromYaml | keys }}
  {{- if hasKey ($.Values.podLabels | default dict) . }}
    {{- fail (printf "podLabels: the chart selects its pods by %s. Remove it." .) }}
  {{- end }}
{{- end }}

{{- $disk := .Values.storage.size }}
{{- if lt (include "raftlab.mib" $disk | int) (include "raftlab.mib" .Values.memory | int) }}
  {{- fail (printf "storage.size: %s is less than memory. Give at least as much." $disk) }}
{{- end }}

{{- /* Most volumes attach to one node at a time. */}}
{{- if and .Values.restore (ne $members 1) }}
  {{- fail "restore needs members=1. When that member is ready, clear restore and raise members." }}
{{- end }}

{{- $present := lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- range untilStep $members (dig "spec" "replicas" 0 $present | int) 1 }}
  {{- $pod := printf "%s-%d" $name . }}
  {{- range lookup "v1" "Pod" $.Release.Namespace $pod | dig "status" "conditions" list }}
    {{- if and (eq .type "Ready") (eq .status "True") }}
      {{- fail (printf "members: %s still votes. First take it out with `admin remove`." $pod) }}
    {{- end }}
  {{- end }}
{{- end }}
