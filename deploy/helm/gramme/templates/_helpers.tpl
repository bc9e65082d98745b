{{/* The name of the StatefulSet and of the service for clients. Kubernetes limits the former to 52 characters. */}}
{{- define "gramme.name" -}}
{{- ternary .Release.Name (printf "%s-gramme" .Release.Name) (contains "gramme" .Release.Name) | trunc 52 | trimSuffix "-" -}}
{{- end -}}

{{/* Also the selector of the StatefulSet, which can't change in an existing installation. */}}
{{- define "gramme.labels" -}}
{app.kubernetes.io/name: {{ include "gramme.name" . }}}
{{- end -}}

{{- define "gramme.tlsSecret" -}}
{{- .Values.tls.existingSecret | default (printf "%s-tls" (include "gramme.name" .)) -}}
{{- end -}}

{{- define "gramme.keysSecret" -}}
{{- .Values.keys.existingSecret | default (printf "%s-keys" (include "gramme.name" .)) -}}
{{- end -}}

{{- define "gramme.clientKey" -}}
{{- .Values.keys.clientKey | default "first.key" -}}
{{- end -}}

{{/* Without an API server, every lookup is empty, even that of a list. Secrets in use would then seem to be missing. */}}
{{- define "gramme.requireLookups" -}}
{{- if not (or .Values.generateSecretsOffline (lookup "v1" "Secret" .Release.Namespace "")) -}}
{{- $problem := "helm template and Argo CD can't see the secrets in use, and would replace them with each rendering" -}}
{{- $remedy := "set keys.existingSecret and tls.existingSecret (see docs/operate/kubernetes.md), or use --dry-run=server" -}}
{{- fail (printf "%s: %s. For a single rendering, set generateSecretsOffline=true" $problem $remedy) -}}
{{- end -}}
{{- end -}}

{{/* The DNS names of the service and the pods, from this namespace and from others, separated by commas. */}}
{{- define "gramme.dnsNames" -}}
{{- $name := include "gramme.name" . -}}
{{- $namespace := .Release.Namespace -}}
{{- range $host := list $name (printf "*.%s-nodes" $name) -}}
{{ $host }},{{ $host }}.{{ $namespace }},{{ $host }}.{{ $namespace }}.svc,{{ $host }}.{{ $namespace }}.svc.{{ $.Values.tls.clusterDomain }},
{{- end -}}
{{- prepend .Values.tls.extraNames "localhost" | join "," -}}
{{- end -}}

{{/* With gramme.container, this meets the "restricted" Pod Security Standard. */}}
{{- define "gramme.pod" -}}
# Service links would add variables such as GRAMME_PORT, which look like settings of the program.
enableServiceLinks: false
securityContext:
  runAsNonRoot: true
  {{- with .Values.image.user }}
  runAsUser: {{ int64 . }}
  runAsGroup: {{ int64 . }}
  fsGroup: {{ int64 . }}
  {{- end }}
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
{{- with .Values.priorityClassName }}
priorityClassName: {{ quote . }}
{{- end }}
{{- with .Values.nodeSelector }}
nodeSelector: {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .Values.tolerations }}
tolerations: {{- toYaml . | nindent 2 }}
{{- end }}
volumes:
  - name: tmp
    emptyDir: {}
  # The certificate, its CA, the cluster key and the first access key. Kubernetes keeps the files up to date.
  - name: tls
    {{- if eq (include "gramme.tlsSecret" .) (include "gramme.keysSecret" .) }}
    secret:
      secretName: {{ include "gramme.tlsSecret" . }}
    {{- else }}
    projected:
      sources:
        - secret:
            name: {{ include "gramme.tlsSecret" . }}
            items: [{key: tls.crt, path: tls.crt}, {key: tls.key, path: tls.key}, {key: ca.crt, path: ca.crt}]
        - secret:
            name: {{ include "gramme.keysSecret" . }}
            items:
              {{- $clusterKeys := .Values.keys.clusterKeys | default (list "cluster.key") }}
              {{- range concat $clusterKeys (list "first.key" (include "gramme.clientKey" .)) | uniq }}
              - {key: {{ quote . }}, path: {{ quote . }}}
              {{- end }}
    {{- end }}
      defaultMode: 0440
{{- end -}}

{{- define "gramme.container" -}}
image: "{{ .Values.image.repository }}:{{ .Values.image.tag }}"
imagePullPolicy: {{ .Values.image.pullPolicy }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end -}}
