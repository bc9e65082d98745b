# The values from which the files in deploy/kubernetes are rendered. After a change of the chart, run:
#   ./mvnw test -Dtest=HelmChartTest -Dwrite=true
pods: 5
# Existing volumes belong to this user. It suits the native image too.
image: {tag: jvm, user: 185}
tls: {existingSecret: gramme-tls}
keys: {existingSecret: gramme-tls}
