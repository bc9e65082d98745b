# "helm test" writes a value through the service, with TLS and the first access key. It expires after a minute.
apiVersion: v1
kind: Pod
metadata:
  name: {{ include "gramme.name" . }}-test
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  restartPolicy: Never
  automountServiceAccountToken: false
  {{- include "gramme.pod" . | nindent 2 }}
  containers:
    - name: write
      {{- include "gramme.container" . | nindent 6 }}
      # On a busy host, a JVM needs more than the default timeout for its first request.
      args: [put, helm-test, probe, ok, --ttl, "60", --quorum, strict, --timeout, "30000"]
      env:
        - {name: GRAMME_URL, value: "https://{{ include "gramme.name" . }}:{{ .Values.ports.http }}"}
        - {name: GRAMME_CA, value: /etc/gramme/tls/ca.crt}
        - {name: GRAMME_KEY, value: /etc/gramme/tls/{{ include "gramme.clientKey" . }}}
      resources:
        requests: {cpu: 100m, memory: 256Mi}
        limits: {memory: 256Mi}
      volumeMounts:
        - {name: tmp, mountPath: /tmp}
        - {name: tls, mountPath: /etc/gramme/tls, readOnly: true}
