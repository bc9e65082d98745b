#!/usr/bin/env bash
# Records the methods that profiles of native nodes show, for runtime.graal.NativeCodeLayout: hot-methods.sh PERF.DATA...
# CONTRIBUTING.md says how to take the profiles.
set -euo pipefail
export LC_ALL=C
[ $# -gt 0 ] || { echo "usage: $0 PERF.DATA..." >&2; exit 2; }

methods=$(
  for profile in "$@"; do perf script -i "$profile" -F ip,sym; done |
    awk '{ print $2 }' |
    sed -En 's/[$][$]L[0-9a-f]+_/_/; s/^([^_]+)_[[:alnum:]]{22}$/\1 new/p; s/^([^_]+)_(.+)_[[:alnum:]]{22}$/\1 \2/p' |
    sort -u
)
[ -n "$methods" ] || { echo "the profiles name no methods: build with -H:-DeleteLocalSymbols" >&2; exit 1; }
awk 'BEGIN { printf "# Written by src/build/hot-methods.sh." }
  $1 != last { last = $1; printf "\n%s", $1 }
  { printf " %s", $2 }
  END { print "" }' <<<"$methods" >"$(dirname "$0")/../main/resources/dev/gramme/runtime/graal/hot-methods.txt"
