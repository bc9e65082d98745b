{{/*
The pod of a backup or a restore. It takes a list of the chart's context and the command's arguments.
It does not get the chart's labels, because the services would select it.
*/}}
{{- define "gramme.archivePod" -}}
{{- $args := last . -}}
{{- with first . -}}
{{- $backup := .Values.backup -}}
spec:
  restartPolicy: Never
  automountServiceAccountToken: false
  {{- with $backup.serviceAccountName }}
  serviceAccountName: {{ quote . }}
  {{- end }}
  {{- include "gramme.pod" . | nindent 2 }}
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
    - name: {{ first $args }}
      {{- include "gramme.container" . | nindent 6 }}
      args:
        {{- range $args }}
        - {{ quote . }}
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
      resources: {{- toYaml $backup.resources | nindent 8 }}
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
{{- end -}}
{{- end -}}
