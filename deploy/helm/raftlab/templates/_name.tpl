{{/* Not empty if a cluster of this name exists, or its first volume, which outlives it. */}}
{{- define "raftlab.exists" -}}
{{- $set := lookup "apps/v1" "StatefulSet" .namespace .name }}
{{- $claim := lookup "v1" "PersistentVolumeClaim" .namespace (printf "data-%s-0" .name) }}
{{- range list $set $claim }}
  {{- if eq (dig "metadata" "labels" "app.kubernetes.io/name" "" .) "raftlab" }}yes{{ end }}
{{- end }}
{{- end }}

{{/*
A dependency adds its path to the release's name. Unlike .Chart.Name, that also tells apart the
dependencies of two sibling charts: app/charts/shop/charts/ALIAS/templates gives RELEASE-shop-ALIAS.
*/}}
{{- define "raftlab.defaultName" -}}
{{- $name := .Release.Name }}
{{- range .Template.BasePath | dir | splitList "/charts/" | rest }}
  {{- $name = printf "%s-%s" $name (regexReplaceAll "[^a-z0-9]" (lower .) "-") }}
{{- end }}
{{- /* Chart 0.14.0 gave a dependency the release's name. Another would leave its data behind. */}}
{{- if ne $name .Release.Name }}
  {{- if include "raftlab.exists" (dict "namespace" .Release.Namespace "name" .Release.Name) }}
    {{- if not (include "raftlab.exists" (dict "namespace" .Release.Namespace "name" $name)) }}
      {{- $name = .Release.Name }}
    {{- end }}
  {{- end }}
{{- end }}
{{- $name }}
{{- end }}

{{/*
The name of the objects, and the label that selects their pods. All charts of a release share
.Release, so a note there saves lookups, and shows two instances that would take the same name.
*/}}
{{- define "raftlab.name" -}}
{{- $names := .Release.raftlabNames | default dict }}
{{- $_ := set .Release "raftlabNames" $names }}
{{- if not (hasKey $names .Template.BasePath) }}
  {{- $name := .Values.fullnameOverride | default (include "raftlab.defaultName" .) }}
  {{- if has $name (values $names) }}
    {{- fail (printf "Two instances are named %s. Set fullnameOverride for the new one." $name) }}
  {{- end }}
  {{- $_ := set $names .Template.BasePath $name }}
{{- end }}
{{- get $names .Template.BasePath }}
{{- end }}
