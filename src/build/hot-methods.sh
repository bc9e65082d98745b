#!/usr/bin/env bash
# Records the methods that profiles of native nodes show, for runtime.graal.NativeCodeLayout: hot-methods.sh PERF.DATA...
# CONTRIBUTING.md says how to take the profiles.
set -euo pipefail
export LC_ALL=C
[ $# -gt 0 ] || { echo "usage: $0 PERF.DATA..." >&2; exit 2; }

# perf prints a stack for each sample, the running method first. A symbol ends with a hash of the method's signature.
methods=$(
  for profile in "$@"; do perf script -i "$profile" -F ip,sym; done |
    awk 'NF == 0 { depth = 0; next }
      { samples[$2] += depth++ == 0 ? 1 : 0.1 }
      END { for (symbol in samples) if (samples[symbol] >= 6) print symbol }' |
    sed -En '/_[[:alnum:]]{22}$/p' | sort
)
[ -n "$methods" ] || { echo "the profiles name no methods: build with -H:-DeleteLocalSymbols" >&2; exit 1; }
printf '%s\n' "$methods" >"$(dirname "$0")/../main/resources/dev/gramme/runtime/graal/hot-methods.txt"
