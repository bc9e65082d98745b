#!/usr/bin/env bash
# Prints the third-party notices: the libraries of a CycloneDX SBOM, the licence and notice files in their jars, and the
# texts of their licences. Fails if a library declares no licence.
source "$(dirname "$0")/common.sh"
[ $# -eq 2 ] || fail "Usage: .ci/release/notices.sh SBOM DIRECTORY_OF_JARS"
sbom=$1

unlicensed=$(jq -r '.components[] | select(.licenses | length == 0) | .purl' "$sbom")
[ -z "$unlicensed" ] || fail "these libraries declare no licence, so they can't be shipped:" "$unlicensed"

cat <<END
Third-party software in Gramme $version

The JVM packages include a runtime from OpenJDK, whose notices are in runtime/legal. The native executable includes parts
of OpenJDK and GraalVM. Both are licensed under the GNU General Public License, version 2, with the Classpath Exception.
Their sources are at https://github.com/openjdk and https://github.com/oracle/graal.

Gramme uses the following libraries. Their sources are at the addresses below and on Maven Central.

END
jq -r '.components | sort_by(.purl)[] | "\(.group):\(.name):\(.version)",
  "    " + ([.licenses[] | .expression // .license.id // .license.name] | join("; ")),
  "    " + first(.externalReferences[]? | select(.type == "website" or .type == "vcs") | .url)' "$sbom"

# Prints standard input under the heading $1, or a reference if the same text was printed before.
declare -A printed
print_once() {
  local text digest
  text=$(tr -d '\r')
  digest=$(sha256sum <<<"$text")
  printf '\n==== %s ====\n\n%s\n' "$1" "${printed[$digest]-$text}"
  printed[$digest]=${printed[$digest]-"The same text as $1."}
}

shopt -s globstar lastpipe
for jar in "$2"/**/*.jar; do
  unzip -Z1 "$jar" | sed -nE '/(licen[cs]e|notice|copying)([^/.]*|[^/]*[.](txt|md))$/Ip' | while read -r entry; do
    unzip -p "$jar" "$entry" | print_once "$entry in ${jar##*/}"
  done
  # Bouncy Castle ships its licence as a program.
  if [[ $jar == *bcprov* ]]; then
    "$("$root/gramme" jdk)/bin/java" -cp "$jar" org.bouncycastle.LICENSE | print_once "Bouncy Castle Licence"
  fi
done

jq -r '[.components[].licenses[].license | select(.text)] | unique_by(.id)[] |
  "\n==== \(.id) ====\n\n\(.text.content | @base64d)"' "$sbom"
