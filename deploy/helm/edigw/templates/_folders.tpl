{{- /* Fails if files that count as delivered or archived, or the receipt log, would vanish with the pod. */ -}}
{{- define "edigw.checkFolders" -}}
{{- $folders := dict }}
{{- range $setting := list "export_dir" "send_dir" "acknowledgement_dir" "hand_over_dir" "archive" "data_dir" }}
  {{- $folder := get ($.Values.settings | default dict) $setting }}
  {{- range $.Values.extraEnv }}
    {{- if eq .name (printf "EDIGW_%s" (upper $setting)) }}{{ $folder = .value }}{{ end }}
  {{- end }}
  {{- $folder = $folder | default "" | toString }}
  {{- /* An archive can also be a bucket, or the database. */}}
  {{- if and $folder (or (ne $setting "archive") (isAbs $folder)) }}{{ $_ := set $folders $setting $folder }}{{ end }}
{{- end }}

{{- $lasting := dict "data" (not .Values.volume.ephemeral) }}
{{- $onNode := dict }}
{{- range $volume := .Values.extraVolumes }}
  {{- $kinds := omit $volume "name" "emptyDir" "ephemeral" "configMap" "secret" "projected" "downwardAPI" "image" }}
  {{- range $kind, $source := $kinds }}
    {{- if and (kindIs "map" $source) (get $source "readOnly") }}{{ $_ := unset $kinds $kind }}{{ end }}
  {{- end }}
  {{- $_ := set $lasting $volume.name (not (empty $kinds)) }}
  {{- $_ = set $onNode $volume.name (hasKey $volume "hostPath") }}
{{- end }}
{{- $mounts := append (.Values.extraVolumeMounts | default list) (dict "name" "data" "mountPath" "/var/lib/edigw") }}
{{- $severalPods := and (eq .Values.database.mode "external") (gt (int .Values.replicas) 1) }}

{{- range $setting, $folder := $folders }}
  {{- $innermost := dict "name" "" "mountPath" "" }}
  {{- range $mounts }}
    {{- $contains := hasPrefix (printf "%s/" (clean .mountPath)) (printf "%s/" (clean (printf "/%s" $folder))) }}
    {{- if and $contains (gt (len .mountPath) (len $innermost.mountPath)) }}{{ $innermost = . }}{{ end }}
  {{- end }}
  {{- if or (not (get $lasting $innermost.name)) $innermost.readOnly }}
    {{- fail (printf "%s is %s, which is not on a writable volume that outlasts the pod, so its files would be lost. Mount a persistent volume there with extraVolumes and extraVolumeMounts." $setting $folder) }}
  {{- else if and $severalPods (eq $innermost.name "data") (ne $setting "data_dir") }}
    {{- fail (printf "%s is %s, but each pod has its own /var/lib/edigw. Mount a volume that all pods share with extraVolumes and extraVolumeMounts." $setting $folder) }}
  {{- else if and $severalPods (get $onNode $innermost.name) (ne $setting "data_dir") }}
    {{- fail (printf "%s is %s, which is on a hostPath volume, so each node has its own. Mount a volume that all pods share, or set replicas to 1." $setting $folder) }}
  {{- end }}
{{- end }}
{{- end }}
