{{- if (.Values.restore).from -}}
{{- $restore := .Values.restore -}}
{{- if not (or (hasPrefix "s3://" $restore.from) .Values.backup.existingClaim) -}}
{{- fail "restore.from is a directory, so backup.existingClaim must name the volume for it" -}}
{{- end -}}
{{- $args := concat (list "restore" (printf "--from=%s" $restore.from)) ($restore.args | default list) -}}
# Never runs by itself. Start a restore with: kubectl create job NAME --from=cronjob/THIS
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ include "gramme.name" . | trunc 44 | trimSuffix "-" }}-restore
  labels: {{ include "gramme.labels" . }}
spec:
  suspend: true
  # February 31st, in case somebody resumes it.
  schedule: "0 0 31 2 *"
  jobTemplate:
    spec:
      backoffLimit: 2
      template: {{- include "gramme.archivePod" (list . $args) | nindent 8 }}
{{- end }}
