{{- if not .Values.keys.existingSecret -}}
{{- include "gramme.requireLookups" . -}}
{{- $kept := lookup "v1" "Secret" .Release.Namespace (include "gramme.keysSecret" .) -}}
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "gramme.keysSecret" . }}
  labels: {{ include "gramme.labels" . }}
  # The volumes outlive the release, so their keys do too.
  annotations: {helm.sh/resource-policy: keep}
data:
  cluster.key: {{ dig "data" "cluster.key" (randAlphaNum 64 | b64enc) $kept }}
  first.key: {{ dig "data" "first.key" (randAlphaNum 64 | b64enc) $kept }}
{{- end }}
