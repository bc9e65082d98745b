#!/usr/bin/env bash
# Builds the Java client and its integrations as a bundle for Maven Central: a zipped Maven repository with POMs,
# jars, sources, Javadoc and checksums. publish.sh adds the signatures.
source "$(dirname "$0")/common.sh"
[ $# -ge 1 ] || fail "Usage: .ci/release/clients.sh DIR [URL]"
bundle=$(realpath "$1")/gramme-$version-clients.zip url=${2-}

tar -c -C "$root" --exclude target --exclude typescript --exclude python clients LICENSE gramme mvnw .mvn | tar -x -C "$work"
cd "$work"
if [ -n "$url" ]; then
  [[ $url =~ ^https://[A-Za-z0-9._~:/-]+$ ]] || fail "'$url' is not the https:// address of a repository."
  sed -i "s|<!-- .ci/release/clients.sh adds .* -->|<url>$url</url>\\
  <scm child.scm.url.inherit.append.path=\"false\" child.scm.connection.inherit.append.path=\"false\">\\
    <url>$url</url>\\
    <connection>scm:git:$url</connection>\\
  </scm>|" clients/pom.xml
else
  say "warning: without --url, the clients' POMs name no repository, and Maven Central would reject them."
fi
./mvnw -q -B -f clients deploy -Prelease -Dmaven.test.skip -Dmaven.install.skip \
  "-DaltDeploymentRepository=bundle::file://$work/bundle"

# Maven Central keeps its own metadata, but a snapshot can't be resolved without it.
[[ $version == *-SNAPSHOT ]] || find bundle -name 'maven-metadata.xml*' -delete
cd bundle
zip -q -r -D "$bundle" dev
