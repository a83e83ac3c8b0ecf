{{- $selector := dict "matchLabels" (include "raftlab.memberLabels" . | fromYaml) }}
{{- $sameNode := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" $selector }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "raftlab.name" . }}
  {{- include "raftlab.metadata" . | nindent 2 }}
spec:
  replicas: {{ .Values.members }}
  serviceName: {{ include "raftlab.name" . }}-members
  # OrderedReady would wait for the first member, which waits for the others.
  podManagementPolicy: Parallel
  minReadySeconds: {{ int .Values.minReadySeconds }}
  selector: {{ toJson $selector }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: {{ .Values.storage.size }}}}
        {{- with .Values.storage.class }}
        storageClassName: {{ quote . }}
        {{- end }}
  template:
    metadata:
      labels: {{- include "raftlab.memberLabels" . | nindent 8 }}
        {{- with .Values.podLabels }}{{ toYaml . | nindent 8 }}{{ end }}
      annotations:
        raftlab/settings: {{ include "raftlab.settings" . | quote }}
        {{- with .Values.podAnnotations }}{{ toYaml . | nindent 8 }}{{ end }}
    spec:
      {{- include "raftlab.pod" . | nindent 6 }}
      {{- if .Values.restore }}
        - name: backups
          {{- with .Values.backup.claim }}
          persistentVolumeClaim: {claimName: {{ quote . }}}
          {{- else }}
          emptyDir: {}
          {{- end }}
      initContainers:
        - name: restore
          {{- include "raftlab.container" . | nindent 10 }}
          command:
            - sh
            - -c
            - |
              trap 'exit 1' TERM
              echo "Waiting for {{ .Values.restore }} in /backups, which has:" && ls
              until [ -e ./{{ .Values.restore }} ]; do sleep 1; done
          workingDir: /backups
          # `inspect` verifies an upload here.
          resources: {requests: {cpu: 100m}, limits: {memory: {{ .Values.memory }}}}
          volumeMounts: [{name: backups, mountPath: /backups}]
      {{- end }}
      containers:
        - name: member
          {{- include "raftlab.container" . | nindent 10 }}
          command:
            - raftlab-server
            - serve
            - --settings=/etc/raftlab/raftlab.conf
            - --peer=$(POD_NAME).{{ include "raftlab.memberDomain" . }}:8001
          env:
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - name: RAFTLAB_BOOTSTRAP
              valueFrom: {configMapKeyRef: {name: {{ include "raftlab.name" . }}, key: bootstrap}}
          ports:
            - {name: client, containerPort: 7001}
            - {name: sentinel, containerPort: 26379}
            - {name: http, containerPort: 7101}
            - {name: peer, containerPort: 8001}
          # Services learn late that a pod stops, so its member serves on meanwhile.
          # The action `sleep` would need Kubernetes 1.30.
          lifecycle: {preStop: {exec: {command: [sleep, "5"]}}}
          # /livez passes while a member loads its data, however long that takes.
          livenessProbe:
            httpGet: {path: /livez, port: http}
            periodSeconds: 10
            timeoutSeconds: 8
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: http}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 3
          resources:
            requests: {cpu: {{ quote .Values.cpu }}, memory: {{ .Values.memory }}}
            limits: {memory: {{ .Values.memory }}}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: settings, mountPath: /etc/raftlab, readOnly: true}
            {{- if .Values.restore }}
            - {name: backups, mountPath: /backups, readOnly: true}
            {{- end }}
      # A member saves a snapshot before it stops. It has 10 minutes after the pause.
      terminationGracePeriodSeconds: 605
      affinity:
        podAntiAffinity:
          {{- if eq .Values.spread "required" }}
          requiredDuringSchedulingIgnoredDuringExecution: [{{ toJson $sameNode }}]
          {{- else }}
          preferredDuringSchedulingIgnoredDuringExecution:
            - {weight: 100, podAffinityTerm: {{ toJson $sameNode }}}
          {{- end }}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector: {{ toJson $selector }}
