# Rendered from deploy/helm/gramme with deploy/helm/manifests.yaml.
# The names by which nodes reach each other, such as gramme-0.gramme-nodes. They are published before a pod is ready,
# because nodes must find each other to become ready, and while it terminates, because it may be handing off its data.
apiVersion: v1
kind: Service
metadata:
  name: gramme-nodes
  labels: {app.kubernetes.io/name: gramme}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: gramme}
  ports:
    - name: bridge
      port: 7800
      targetPort: bridge
      appProtocol: tcp
    # Clients that know the ring connect to single nodes.
    - name: http
      port: 8080
      targetPort: http
      appProtocol: https
