# The service for clients. Any ready node takes any request.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "gramme.name" . }}
  labels: {{ include "gramme.labels" . }}
  {{- with (.Values.service).annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- with (.Values.service).type }}
  type: {{ . }}
  {{- end }}
  {{- with (.Values.service).loadBalancerSourceRanges }}
  loadBalancerSourceRanges: {{- toYaml . | nindent 4 }}
  {{- end }}
  selector: {{ include "gramme.labels" . }}
  ports:
    - name: http
      port: {{ .Values.ports.http }}
      targetPort: http
      # A service mesh would take the name to mean plain HTTP.
      appProtocol: https
