# A hunt in 100 parts (docs/hunting.md). It needs the ConfigMap and the claim that are named below.
apiVersion: batch/v1
kind: Job
metadata:
  name: hunt
spec:
  completionMode: Indexed
  completions: 100
  parallelism: 10
  backoffLimitPerIndex: 3
  podFailurePolicy:
    rules:
      - action: FailJob  # a bad flag or folder: all would fail
        onExitCodes: {operator: In, values: [2]}
      - action: Ignore  # a drained node does not count as an attempt
        onPodConditions: [{type: DisruptionTarget, status: "True"}]
  template:
    spec:
      restartPolicy: Never
      terminationGracePeriodSeconds: 1  # an interrupted part starts again: there is nothing to save
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: hunt
          image: raftlab-grader  # as you have pushed it
          workingDir: /shared
          command: [sh, -c, 'exec sh /script/hunt-part.sh "$JOB_COMPLETION_INDEX"']
          resources:
            requests: {cpu: 8, memory: 4Gi}
            limits: {memory: 4Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: shared, mountPath: /shared}
            - {name: script, mountPath: /script}
      volumes:
        - name: shared
          persistentVolumeClaim: {claimName: hunt}
        - name: script
          configMap: {name: hunt}
