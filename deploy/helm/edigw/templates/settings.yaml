apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "edigw.name" . }}
  labels:
    {{- include "edigw.labels" . | nindent 4 }}
data:
  edigw.yaml: |
    {{- with .Values.settings }}
    {{- toYaml . | nindent 4 }}
    {{- else }}
    # All settings have their defaults.
    {{- end }}
