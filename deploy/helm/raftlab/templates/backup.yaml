{{- if .Values.backup.schedule }}
{{- $name := include "raftlab.name" . }}
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ $name }}-backup
  {{- include "raftlab.metadata" . | nindent 2 }}
spec:
  schedule: {{ quote .Values.backup.schedule }}
  # With Forbid, one job that hangs would prevent all later backups.
  concurrencyPolicy: Replace
  jobTemplate:
    spec:
      template:
        metadata:
          labels: {{- include "raftlab.labels" . | nindent 12 }}
            app.kubernetes.io/component: backup
            {{- with .Values.podLabels }}{{ toYaml . | nindent 12 }}{{ end }}
          annotations:
            raftlab/settings: {{ include "raftlab.settings" . | quote }}
        spec:
          restartPolicy: Never
          {{- include "raftlab.pod" . | nindent 10 }}
            - name: backups
              persistentVolumeClaim: {claimName: {{ quote .Values.backup.claim }}}
          containers:
            - name: backup
              {{- include "raftlab.container" . | nindent 14 }}
              command:
                - sh
                - -ec
                - |
                  # Left by killed jobs. A recent one may be another job's.
                  find . -maxdepth 1 -name 'raftlab-backup-*.tmp' -mmin +60 -delete
                  trap 'kill $!; wait; exit 1' TERM
                  raftlab-server admin --settings /etc/raftlab/raftlab.conf \
                    --server {{ include "raftlab.clientHost" . }}:7001 \
                    backup "{{ $name }}-$(date -u +%Y%m%dT%H%M%SZ).backup" &
                  wait $!
                  ls {{ $name }}-????????T??????Z.backup |
                    head -n -{{ int .Values.backup.keep }} | xargs -r rm -v
              workingDir: /backups
              resources: {requests: {cpu: 100m}, limits: {memory: 256Mi}}
              volumeMounts:
                - {name: backups, mountPath: /backups}
                - {name: settings, mountPath: /etc/raftlab, readOnly: true}
{{- end }}
