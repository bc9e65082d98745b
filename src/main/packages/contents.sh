#!/bin/sh
# contents.sh JAVA_HOME TARGET: gathers in TARGET/packages what the archive and the .deb hold besides the launcher: the
# native executable, if one was built, else the program with a Java runtime.
set -eu
java_home=$1 target=$2 contents=$2/packages

rm -rf "$contents"
mkdir -p "$contents"
touch "$target/package-time"
date -r "$target/package-time" +package.seconds=%s > "$target/package.properties"
# An executable of an earlier build may be older than the sources.
if [ -x "$target/gramme-runner" ] && [ -z "$(find src/main clients/java/src/main pom.xml -newer "$target/gramme-runner" | head -n 1)" ]; then
  cp "$target/gramme-runner" "$contents/"
else
  "$(dirname "$0")/runtime.sh" "$java_home" "$target/runtime"
  cp -r "$target/quarkus-app" "$contents/"
  cp -r "$target/runtime" "$contents/"
  # A start cache knows the times of its jars, so they have the one that the .deb gives all files.
  find "$contents" -exec touch -r "$target/package-time" {} +
  # One cache for this checkout and its tests, and one for the packages with their own runtime.
  "$(dirname "$0")/start-cache.sh" "$java_home" "$target/quarkus-app" &
  "$(dirname "$0")/start-cache.sh" "$contents/runtime" "$contents/quarkus-app"
  wait
fi

# As Debian calls it.
case $(uname -m) in
  x86_64) architecture=amd64 ;;
  aarch64) architecture=arm64 ;;
  *) architecture=$(uname -m) ;;
esac
echo "package.architecture=$architecture" >> "$target/package.properties"
