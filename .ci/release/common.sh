# Sourced by the other scripts of this directory.
# shellcheck shell=bash disable=SC2034
set -euo pipefail
unset CDPATH
export LC_ALL=C.UTF-8
umask 022

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
version=$(sed -n 's|^  <version>\(.*\)</version>$|\1|p' "$root/pom.xml")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

say() { printf 'release: %s\n' "$@" >&2; }

fail() { say "$@"; exit 4; }

require() {
  local program
  for program in "$@"; do
    command -v "$program" >/dev/null || fail "found no $program. CONTRIBUTING.md lists what a release needs."
  done
}

# Prints Debian's name for the architecture of the ELF file $1.
architecture_of() {
  case $(readelf --file-header "$1" 2>/dev/null | grep Machine:) in
    *X86-64) echo amd64 ;;
    *AArch64) echo arm64 ;;
    *) fail "$1 is not a Linux executable for x86-64 or 64-bit Arm." ;;
  esac
}

# Fails unless the Git tag $1 names the version of the sources, and that is no snapshot.
check_tag() {
  [[ $1 == "v$version" && $version != *-SNAPSHOT ]] ||
    fail "can't publish version $version as $1. Run .ci/release/set-version.sh X.Y.Z, commit, and tag that commit vX.Y.Z."
}

write_checksums() { (cd "$1" && sha256sum gramme[-_]* >SHA256SUMS); }
