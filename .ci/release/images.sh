#!/usr/bin/env bash
# Builds the images IMAGE:VERSION-KIND-ARCHITECTURE from the archives in DIR, and checks that they start. With the
# release's Git tag, it also pushes them; publish.sh then joins the architectures.
source "$(dirname "$0")/common.sh"
[ $# -ge 2 ] || fail "Usage: .ci/release/images.sh DIR IMAGE [TAG]"
[ $# -eq 2 ] || check_tag "$3"
require docker dpkg
architecture=$(dpkg --print-architecture)

for kind in native jvm; do
  image=${2,,}:$version-$kind-$architecture context=$work/$kind
  # The Dockerfiles expect the layout of a checkout.
  mkdir -p "$context/target" "$context/src/main"
  cp -r "$root"/src/main/{docker,packages} "$context/src/main"
  tar -xf "$1/gramme-$version-$kind-linux-$architecture.tar.gz" -C "$context/target" --strip-components 1
  cp "$root/src/main/docker/Dockerfile.$kind" "$context/Dockerfile"
  echo 'COPY target/LICENSE target/THIRD-PARTY-NOTICES.txt /licenses/' >>"$context/Dockerfile"

  docker build --tag "$image" "$context"
  docker run --rm "$image" --version
  [ $# -eq 2 ] || docker push "$image"
done
