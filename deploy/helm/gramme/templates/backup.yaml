{{- if (.Values.backup).to -}}
{{- $backup := .Values.backup -}}
{{- if not (or (hasPrefix "s3://" $backup.to) $backup.existingClaim) -}}
{{- fail "backup.to is a directory, so backup.existingClaim must name the volume for it" -}}
{{- end -}}
# The pods do not get the chart's labels, because the services would select them.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ include "gramme.name" . | trunc 45 }}-backup
  labels: {{ include "gramme.labels" . }}
spec:
  schedule: {{ quote $backup.schedule }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 2
      {{- with $backup.deadlineSeconds | int64 }}
      activeDeadlineSeconds: {{ . }}
      {{- end }}
      template:
        spec:
          restartPolicy: Never
          automountServiceAccountToken: false
          {{- with $backup.serviceAccountName }}
          serviceAccountName: {{ quote . }}
          {{- end }}
          {{- include "gramme.pod" . | nindent 10 }}
            {{- with $backup.existingClaim }}
            - {name: backups, persistentVolumeClaim: {claimName: {{ quote . }}}}
            {{- end }}
            {{- with $backup.caSecret }}
            - {name: store-ca, secret: {secretName: {{ quote . }}, items: [{key: ca.crt, path: ca.crt}]}}
            {{- end }}
            {{- with $backup.encryptionKeySecret }}
            - {name: encryption, secret: {secretName: {{ quote . }}, defaultMode: 0440}}
            {{- end }}
          containers:
            - name: backup
              {{- include "gramme.container" . | nindent 14 }}
              args:
                - backup
                - {{ printf "--to=%s" $backup.to | quote }}
                - --keep={{ $backup.keep }}
                - --overdue-after={{ $backup.overdueAfter }}
                {{- if $backup.consistent }}
                - --consistent
                {{- end }}
                {{- if $backup.encryptionKeySecret }}
                - --encryption-key-file=/etc/gramme/encryption/key
                {{- end }}
              env:
                - {name: GRAMME_URL, value: "https://{{ include "gramme.name" . }}:{{ .Values.ports.http }}"}
                - {name: GRAMME_CA, value: /etc/gramme/tls/ca.crt}
                - {name: GRAMME_KEY, value: /etc/gramme/tls/{{ include "gramme.clientKey" . }}}
                {{- if $backup.caSecret }}
                - {name: AWS_CA_BUNDLE, value: /etc/gramme/store-ca/ca.crt}
                {{- end }}
                {{- with $backup.httpsProxy }}
                - {name: HTTPS_PROXY, value: {{ quote . }}}
                {{- end }}
              {{- with $backup.envSecret }}
              envFrom: [{secretRef: {name: {{ quote . }}}}]
              {{- end }}
              resources: {{- toYaml $backup.resources | nindent 16 }}
              volumeMounts:
                - {name: tmp, mountPath: /tmp}
                - {name: tls, mountPath: /etc/gramme/tls, readOnly: true}
                {{- if $backup.caSecret }}
                - {name: store-ca, mountPath: /etc/gramme/store-ca, readOnly: true}
                {{- end }}
                {{- if $backup.existingClaim }}
                - {name: backups, mountPath: /backups}
                {{- end }}
                {{- if $backup.encryptionKeySecret }}
                - {name: encryption, mountPath: /etc/gramme/encryption, readOnly: true}
                {{- end }}
{{- end }}
