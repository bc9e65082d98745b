# A volume for backups, and a pod from which the tests send requests to the service.
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: gramme-backups}
spec:
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 1Gi}}
---
apiVersion: v1
kind: Pod
metadata: {name: client}
spec:
  terminationGracePeriodSeconds: 0
  securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
  containers:
    - name: client
      image: gramme:native
      imagePullPolicy: Never
      command: [sleep, infinity]
      securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
      env:
        - {name: GRAMME_CA, value: /secrets/ca.crt}
        - {name: GRAMME_KEY, value: /secrets/first.key}
      volumeMounts: [{name: secrets, mountPath: /secrets}]
  volumes:
    - name: secrets
      projected:
        sources: [{secret: {name: gramme-tls}}, {secret: {name: gramme-keys, optional: true}}]
