# Rendered from deploy/helm/gramme with deploy/helm/manifests.yaml.
# The service for clients. Any ready node takes any request.
apiVersion: v1
kind: Service
metadata:
  name: gramme
  labels: {app.kubernetes.io/name: gramme}
spec:
  selector: {app.kubernetes.io/name: gramme}
  ports:
    - name: http
      port: 8080
      targetPort: http
      # A service mesh would take the name to mean plain HTTP.
      appProtocol: https
