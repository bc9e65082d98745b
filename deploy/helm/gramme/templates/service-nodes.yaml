# The names by which nodes reach each other, such as gramme-0.gramme-nodes. They are published before a pod is ready,
# because nodes must find each other to become ready, and while it terminates, because it may be handing off its data.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "gramme.name" . }}-nodes
  labels: {{ include "gramme.labels" . }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{ include "gramme.labels" . }}
  ports:
    - name: bridge
      port: {{ .Values.ports.bridge }}
      targetPort: bridge
      appProtocol: tcp
    # Clients that know the ring connect to single nodes.
    - name: http
      port: {{ .Values.ports.http }}
      targetPort: http
      appProtocol: https
