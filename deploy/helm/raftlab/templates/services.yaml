apiVersion: v1
kind: Service
metadata:
  name: {{ include "raftlab.name" . }}
  {{- include "raftlab.metadata" . | nindent 2 }}
spec:
  selector: {{- include "raftlab.memberLabels" . | nindent 4 }}
  ports:
    - {name: client, port: 7001, targetPort: client}
    - {name: sentinel, port: 26379, targetPort: sentinel}
    - {name: http, port: 7101, targetPort: http}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "raftlab.name" . }}-members
  {{- include "raftlab.metadata" . | nindent 2 }}
spec:
  clusterIP: None
  # No member is ready before it has found the others.
  publishNotReadyAddresses: true
  selector: {{- include "raftlab.memberLabels" . | nindent 4 }}
  ports:
    - {name: client, port: 7001, targetPort: client}
    - {name: sentinel, port: 26379, targetPort: sentinel}
    - {name: peer, port: 8001, targetPort: peer}
