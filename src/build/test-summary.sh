# Summarises Maven's test reports.
# shellcheck shell=bash disable=SC2154 # The launcher loads this file, and sets its variables.

# Prints the slowest classes, the totals of Maven's test reports and the classes that failed. $1 is Maven's exit status.
print_summary() {
  local verdict=PASSED
  [ "$1" -eq 0 ] || verdict=FAILED
  echo
  print_slowest
  summarize 'in one JVM' "$root/target/surefire-reports"
  summarize 'with real processes' "$root/target/failsafe-reports"
  printf '%s in %d min %02d s\n' "$verdict" $((SECONDS / 60)) $((SECONDS % 60))
}

# Prints a line for each class with a report in these directories: seconds, name, tests, failed, skipped.
read_reports() {
  find "$@" -name 'TEST-*.xml' -exec grep -h -m 1 '<testsuite ' {} + 2>/dev/null | awk '
    function field(name) {
      match($0, " " name "=\"[^\"]*")
      return substr($0, RSTART + length(name) + 3, RLENGTH - length(name) - 3)
    }
    { print int(field("time")), field("name"), field("tests"), field("failures") + field("errors"), field("skipped") }'
}

print_slowest() {
  read_reports "$root"/target/{surefire,failsafe}-reports | sort -rn | awk '
    NR == 1 { print "Slowest classes:" }
    NR <= 20 { printf "%5d s  %s\n", $1, $2 }'
}

summarize() {
  [ -d "$2" ] || return 0
  read_reports "$2" | awk -v kind="$1" '
    $4 > 0 { classes = classes "  failed: " $2 "\n" }
    { tests += $3; failed += $4; skipped += $5 }
    END { printf "Tests %s: %d passed, %d failed, %d skipped\n%s", kind, tests - failed - skipped, failed, skipped, classes }'
}
