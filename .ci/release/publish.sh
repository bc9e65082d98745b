#!/usr/bin/env bash
# Publishes a release from the directories that build.sh made, one for each architecture: the images that images.sh
# pushed under common tags, all files on GitHub, and the clients on Maven Central, npm and PyPI.
# docker and gh must be logged in. A registry without a token is skipped.
#
# CENTRAL_TOKEN        the Base64 of NAME:PASSWORD of a Central Portal user token
# SIGNING_KEY          the ASCII-armoured OpenPGP private key that signs the Java clients
# SIGNING_PASSPHRASE   its passphrase, if it has one
# PYPI_TOKEN           a PyPI API token for gramme-client
#
# npm gets no token, but trusts the workflow, whose job needs the permission "id-token: write". A person must publish the
# first version, and then name release.yml as the package's trusted publisher, with the permission to stage. Do that on
# the day of a release, because npm drops a new entry that stays unused for two days. The package is only staged:
# it becomes public when a maintainer approves it with "npm stage approve".
source "$(dirname "$0")/common.sh"

main() {
  [ $# -ge 3 ] || fail "Usage: .ci/release/publish.sh TAG IMAGE DIR..."
  check_tag "$1"
  require docker gh
  files=$work/files
  gather "${@:3}"
  [ -z "${CENTRAL_TOKEN-}" ] || sign_clients
  [ -z "${ACTIONS_ID_TOKEN_REQUEST_URL-}" ] || check_npm
  [ -z "${PYPI_TOKEN-}" ] || require twine

  join_images "${2,,}" native
  join_images "${2,,}" jvm
  gh release create "$1" "$files"/* --verify-tag --title "Gramme $version" \
    --notes "See docs/operate/deployment.md for which file to download, and read CHANGELOG.md before you upgrade."
  # These come last, because no registry takes a version twice.
  refused=()
  upload "Maven Central" CENTRAL_TOKEN upload_jars "Check CENTRAL_TOKEN"
  upload npm ACTIONS_ID_TOKEN_REQUEST_URL upload_npm_package \
    "Check that the package exists and still has this workflow as a trusted publisher that may stage"
  upload PyPI PYPI_TOKEN upload_wheel "Check PYPI_TOKEN"
  [ ${#refused[@]} -eq 0 ] || fail "${refused[@]}"
}

# Runs the function $3 if the variable $2 is set, and advises $4 if it fails. That does not keep the release from the
# other registries.
upload() {
  if [ -z "${!2-}" ]; then
    say "warning: $2 is not set, so nothing was sent to $1."
  elif ! "$3"; then
    refused+=("the upload to $1 failed. $4, and upload the file of the GitHub release by hand.")
  fi
}

# Each directory has the chart and the clients, which don't depend on the architecture.
gather() {
  local directory
  mkdir "$files"
  for directory in "$@"; do
    (cd "$directory" && sha256sum --check --quiet SHA256SUMS) || fail "$directory is damaged. Build it again."
    cp "$directory"/gramme{,_client}-"$version"-* "$files"
  done
  write_checksums "$files"
}

sign_clients() {
  local file
  require gpg curl zip unzip
  [ -n "${SIGNING_KEY-}" ] || fail "Maven Central requires signatures. Set SIGNING_KEY."
  export GNUPGHOME=$work/gnupg
  mkdir -m 700 "$GNUPGHOME"
  gpg --batch --quiet --import <<<"$SIGNING_KEY"
  unzip -q "$files/gramme-$version-clients.zip" -d "$work/clients"
  find "$work/clients" -name '*.jar' -o -name '*.pom' | while read -r file; do
    gpg --batch --pinentry-mode loopback --passphrase-fd 0 --armor --detach-sign "$file" <<<"${SIGNING_PASSPHRASE-}"
  done
  (cd "$work/clients" && zip -q -r -D "$work/signed.zip" dev)
}

join_images() {
  local tag=$1:$version-$2 archive parts=()
  for archive in "$files/gramme-$version-$2"-linux-*.tar.gz; do
    archive=${archive%.tar.gz}
    parts+=("$tag-${archive##*-}")
  done
  docker buildx imagetools create --tag "$tag" "${parts[@]}"
}

upload_jars() {
  local deployment
  deployment=$(curl --fail --silent --show-error --header @- --form "bundle=@$work/signed.zip" \
    "https://central.sonatype.com/api/v1/publisher/upload?name=gramme-$version&publishingType=AUTOMATIC" \
    <<<"Authorization: Bearer $CENTRAL_TOKEN") || return
  say "Maven Central is validating the deployment $deployment. Check its outcome in the Central Portal."
}

check_npm() {
  require npm
  printf '%s\n' 11.15.0 "$(npm --version)" | sort --version-sort --check=quiet ||
    fail "staged publishing needs npm 11.15.0 or later, not $(npm --version)."
}

upload_npm_package() {
  npm stage publish "$files/gramme-$version-client-npm.tgz" || return
  say "The npm package is staged, and not public yet. Find it with 'npm stage list', and run 'npm stage approve ID'."
}

upload_wheel() {
  TWINE_USERNAME=__token__ TWINE_PASSWORD=$PYPI_TOKEN twine upload --non-interactive "$files"/gramme_client-*.whl
}

main "$@"
