#!/usr/bin/env bash
# Sets the version of the server, the clients, the chart, the examples and the manual.
source "$(dirname "$0")/common.sh"
[[ $# -eq 1 && $1 =~ ^[0-9]+\.[0-9]+\.[0-9]+(-SNAPSHOT)?$ ]] || fail "Usage: .ci/release/set-version.sh X.Y.Z[-SNAPSHOT]"
cd "$root"

# A library may have the same version, so only the line after one of our own artifacts changes.
sed -i -E -e "s|<gramme.version>[^<]*|<gramme.version>$1|" \
  -e "/^ *<artifactId>[a-z-]*gramme[a-z-]*<\/artifactId>$/ { n; s|<version>$version<|<version>$1<| }" \
  pom.xml clients/{,*/,quarkus/*/}pom.xml examples/*/pom.xml src/test/applications/*/pom.xml \
  docs/develop/{java-client,quarkus,spring-boot}.md
sed -i "s|\"gramme $version\"|\"gramme $1\"|" src/main/java/dev/gramme/cli/Main.java
sed -i -E "s/^(version|appVersion): .*/\1: ${1%-SNAPSHOT}/" deploy/helm/gramme/Chart.yaml
sed -i -E "/\"name\": \"gramme-client\"/ { n; s|$version|$1| }" clients/typescript/package{,-lock}.json
sed -i "s/^version = .*/version = \"${1/-SNAPSHOT/.dev0}\"/" clients/python/pyproject.toml
