# Values that charts commonly take.
enabled: true
podLabels: {team: shop}
service: {type: NodePort, annotations: {example.net/internal: "true"}}
serviceAccount: {annotations: {example.net/role: store}}
affinity:
  nodeAffinity:
    preferredDuringSchedulingIgnoredDuringExecution:
      - {weight: 1, preference: {matchExpressions: [{key: ssd, operator: Exists}]}}
extraEnv: [{name: TZ, value: UTC}]
extraVolumes: [{name: scratch, emptyDir: {}}]
networkPolicyPeers: [{ipBlock: {cidr: 10.2.0.0/16}}]
