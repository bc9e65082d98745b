apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "gramme.name" . }}
  labels: {{ include "gramme.labels" . }}
  {{- with (.Values.serviceAccount).annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
---
# The nodes may read the size of their own StatefulSet, and nothing else.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ include "gramme.name" . }}
  labels: {{ include "gramme.labels" . }}
rules:
  - apiGroups: [apps]
    resources: [statefulsets/scale]
    resourceNames: [{{ include "gramme.name" . }}]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ include "gramme.name" . }}
  labels: {{ include "gramme.labels" . }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ include "gramme.name" . }}}
subjects:
  - {kind: ServiceAccount, name: {{ include "gramme.name" . }}}
