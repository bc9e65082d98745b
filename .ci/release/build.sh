#!/usr/bin/env bash
# Builds a release of the current commit for this machine's architecture, and publishes nothing. It works in a fresh copy
# of the commit, so neither earlier builds nor untracked files can get into the release.
source "$(dirname "$0")/common.sh"

USAGE="Usage: ./gramme release DIR [--executable FILE] [--url URL] [--image NAME]
  DIR                a new or empty directory for the release
  --executable FILE  a native executable of this commit, instead of building one with GraalVM
  --url URL          the repository's public address, which Maven Central and npm require in the clients
  --image NAME       the image that the chart installs by default, without a tag"

main() {
  read_arguments "$@"
  check_prerequisites
  JAVA_HOME=$("$root/gramme" jdk)
  SOURCE_DATE_EPOCH=$(git -C "$root" log -1 --format=%ct)
  export JAVA_HOME SOURCE_DATE_EPOCH
  files=$work/files
  mkdir -p "$output" "$files" "$work/sources"
  git -C "$root" archive HEAD | tar -x -C "$work/sources"
  cd "$work/sources"

  say "building the chart and the clients ..."
  .ci/release/wheel.sh "$files"
  .ci/release/chart.sh "$files" "$image"
  .ci/release/clients.sh "$files" "$url"
  .ci/release/npm.sh "$files" "$url"
  build_server
  write_checksums "$files"
  mv "$files"/* "$output"
  say "built version $version in $output:"
  ls "$output"
}

read_arguments() {
  output='' executable='' url='' image=''
  while [ $# -gt 0 ]; do
    case $1 in --executable | --url | --image) [ -n "${2-}" ] || fail "$1 needs a value." "$USAGE" ;; esac
    case $1 in
      -h | --help) echo "$USAGE"; exit ;;
      --executable) executable=$(realpath -m "$2"); shift ;;
      --url) url=$2; shift ;;
      --image) image=$2; shift ;;
      *)
        [[ $1 != -* && -z $output ]] || fail "'$1' is not expected." "$USAGE"
        output=$(realpath -m "$1") ;;
    esac
    shift
  done
  [ -n "$output" ] || fail "name a directory for the release." "$USAGE"
}

check_prerequisites() {
  [ -z "$(ls -A "$output" 2>/dev/null)" ] || fail "$output is not empty. Name a new directory."
  if [ -n "$executable" ]; then
    [ "$("$executable" --version 2>/dev/null)" = "gramme $version" ] ||
      fail "$executable is not Gramme $version for this machine. Build it with ./gramme native."
    check_patches "$executable"
  elif [ ! -x "${GRAALVM_HOME-}/bin/native-image" ] && ! command -v native-image >/dev/null; then
    fail "found no native-image. Set GRAALVM_HOME to GraalVM or Mandrel, or give --executable."
  fi
  require git dpkg-deb readelf helm jq zip unzip npm
  git -C "$root" diff --quiet HEAD || fail "a release is built from a commit. Commit or stash your changes."
}

# With an unknown GraalVM, the build only warns, and the executable is slower.
check_patches() {
  local missing
  require jq
  missing=$("$1" version --json | jq -r '.missingPatches // [] | join(", ")')
  [ -z "$missing" ] ||
    fail "$1 lacks the patches $missing. Build it with a GraalVM that docs/operate/deployment.md names."
}

build_server() {
  local platform sbom notices
  platform=linux-$(architecture_of "$JAVA_HOME/bin/java")
  sbom=$files/gramme-$version-$platform.cdx.json
  notices=$files/gramme-$version-$platform-notices.txt

  say "building the JVM packages ..."
  ./mvnw -q -B package cyclonedx:makeBom -Dmaven.test.skip -Dquick
  # The texts of the licences are for the notices. In the SBOM, each library would repeat them.
  jq 'del(.components[].licenses[]?.license.text)' target/bom.json >"$sbom"
  .ci/release/notices.sh target/bom.json target/quarkus-app/lib >"$notices"
  .ci/release/package.sh jvm target/quarkus-app "$notices" "$files"

  say "building the native packages ..."
  [ -n "$executable" ] || ./gramme native -Dmaven.test.skip
  check_patches "${executable:-target/gramme-runner}"
  .ci/release/package.sh native "${executable:-target/gramme-runner}" "$notices" "$files"
}

main "$@"
