{{- include "edigw.checkFolders" . }}
{{- $external := eq .Values.database.mode "external" }}
{{- if and .Values.volume.ephemeral (not $external) }}
{{- fail "volume.ephemeral would delete the embedded database with its pod. Remove it, or set database.mode to external." }}
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "edigw.name" . }}
  labels:
    {{- include "edigw.labels" . | nindent 4 }}
spec:
  replicas: {{ ternary .Values.replicas 1 $external }}
  serviceName: {{ include "edigw.name" . }}
  {{- /* The default policy waits for a failing pod, even with the upgrade that repairs it. A rollout still replaces one pod at a time. */}}
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      {{- include "edigw.selector" . | nindent 6 }}
  template:
    {{- include "edigw.pod" . | nindent 4 }}
  {{- if not .Values.volume.ephemeral }}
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
