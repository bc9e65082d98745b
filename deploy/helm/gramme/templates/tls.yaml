{{- $name := include "gramme.name" . -}}
{{- $names := include "gramme.dnsNames" . -}}
{{- if and .Values.tls.existingSecret .Values.tls.certManager.issuerRef -}}
{{- fail "tls.existingSecret and tls.certManager.issuerRef are both set: choose one" -}}

{{- else if .Values.tls.certManager.issuerRef -}}
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $name }}
  labels: {{ include "gramme.labels" . }}
spec:
  secretName: {{ include "gramme.tlsSecret" . }}
  issuerRef: {{ toJson .Values.tls.certManager.issuerRef }}
  commonName: {{ $name }}
  dnsNames: {{ splitList "," $names | toJson }}
  ipAddresses: [127.0.0.1]
  uris: ["gramme://{{ .Values.cluster.name }}/node"]
  usages: [digital signature, server auth, client auth]
  privateKey: {algorithm: ECDSA, size: 256, encoding: PKCS8}

{{- else if not .Values.tls.existingSecret -}}
{{- include "gramme.requireLookups" . -}}
{{- /* Helm can't put a URI into a certificate, so a DNS name marks it as that of a node. */ -}}
{{- $names = printf "%s,%s.node.gramme.invalid" $names .Values.cluster.name -}}
{{- $days := 3650 -}}

{{- $ca := dict -}}
{{- with lookup "v1" "Secret" .Release.Namespace (printf "%s-ca" $name) -}}
{{- $ca = buildCustomCert (index .data "tls.crt") (index .data "tls.key") -}}
{{- else -}}
{{- $ca = genCAWithKey (printf "%s CA" $name) $days (genPrivateKey "ecdsa") -}}
{{- end -}}

{{- $certificate := dict -}}
{{- $kept := lookup "v1" "Secret" .Release.Namespace (include "gramme.tlsSecret" .) -}}
{{- $hasSameNames := eq (dig "metadata" "annotations" "gramme.dev/names" "" $kept) $names -}}
{{- if and $kept (ne (dig "data" "ca.crt" "" $kept) (b64enc $ca.Cert)) -}}
{{- $problem := printf "the secret %s is not from the CA in the secret %s-ca" $kept.metadata.name $name -}}
{{- fail (print $problem ": name it in tls.existingSecret to keep it, or delete it to change the CA") -}}
{{- else if $hasSameNames -}}
{{- $certificate = buildCustomCert (index $kept.data "tls.crt") (index $kept.data "tls.key") -}}
{{- else -}}
{{- $dnsNames := splitList "," $names | compact -}}
{{- $certificate = genSignedCertWithKey $name (list "127.0.0.1") $dnsNames $days $ca (genPrivateKey "ecdsa") -}}
{{- end -}}
# No pod mounts the CA's key. The chart needs it to issue a certificate with other names.
apiVersion: v1
kind: Secret
type: kubernetes.io/tls
metadata:
  name: {{ $name }}-ca
  labels: {{ include "gramme.labels" . }}
  annotations: {helm.sh/resource-policy: keep}
data:
  tls.crt: {{ b64enc $ca.Cert }}
  tls.key: {{ b64enc $ca.Key }}
---
apiVersion: v1
kind: Secret
type: kubernetes.io/tls
metadata:
  name: {{ include "gramme.tlsSecret" . }}
  labels: {{ include "gramme.labels" . }}
  annotations:
    helm.sh/resource-policy: keep
    gramme.dev/names: {{ quote $names }}
data:
  tls.crt: {{ b64enc $certificate.Cert }}
  tls.key: {{ b64enc $certificate.Key }}
  ca.crt: {{ b64enc $ca.Cert }}
{{- end }}
