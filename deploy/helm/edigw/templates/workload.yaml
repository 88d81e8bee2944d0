{{- if eq .Values.database.mode "external" }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "edigw.name" . }}
  labels:
    {{- include "edigw.labels" . | nindent 4 }}
spec:
  replicas: {{ .Values.replicas }}
  {{- /* Replace one pod at a time, starting the new one first; see docs/operations/upgrade.md. */}}
  strategy:
    type: RollingUpdate
    rollingUpdate: {maxSurge: 1, maxUnavailable: 0}
  selector:
    matchLabels:
      {{- include "edigw.selector" . | nindent 6 }}
  template:
    {{- include "edigw.pod" . | nindent 4 }}
{{- else }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "edigw.name" . }}
  labels:
    {{- include "edigw.labels" . | nindent 4 }}
spec:
  replicas: 1
  serviceName: {{ include "edigw.name" . }}
  selector:
    matchLabels:
      {{- include "edigw.selector" . | nindent 6 }}
  template:
    {{- include "edigw.pod" . | nindent 4 }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.volume.storageClass }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests: {storage: {{ .Values.volume.size }}}
{{- end }}
