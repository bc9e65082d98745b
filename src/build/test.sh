# ./gramme test [--core | --all | --simulator | --native] [flags for Maven]
# docs/internals/testing.md describes the suites.
# shellcheck shell=bash disable=SC2154 # The launcher loads this file, and sets its variables.
load native
load test-summary

run_tests() {
  local status=0
  case ${1-} in
    --core | --all | --simulator | --native | '' | -[!-]*) ;;
    *) fail "'$1' is not expected. Usage: ./gramme test [--core | --all | --simulator | --native] [flags for Maven]" ;;
  esac
  rm -rf "$root/target/surefire-reports" "$root/target/failsafe-reports"
  case ${1-} in
    --core) run_core_tests "${@:2}" || status=$? ;;
    --all) run_maven verify -Pall "${@:2}" || status=$? ;;
    --simulator) run_maven test-compile surefire:test@simulator-test -Pall -Dquick "${@:2}" || status=$? ;;
    --native)
      ensure_native || fail "the native build failed; Maven's messages are above."
      run_maven test-compile failsafe:integration-test failsafe:verify -Pall -Dquick -Dgramme.it.native=true "${@:2}" ||
        status=$? ;;
    *) run_short_tests "$@" || status=$? ;;
  esac
  print_summary "$status"
  return "$status"
}

# Tests that -Dtest selects would run with all their seeds, so this restores the settings of the short suite.
run_core_tests() {
  # shellcheck disable=SC2016 # Maven expands these properties.
  run_maven test -Dquick '-Dtest=dev/gramme/model/**/*Test,dev/gramme/protocol/**/*Test,SimulationTest' \
    '-Dselected.jvm=${short.jvm} ${test.seeds}' -DexcludedGroups=slow -DforkCount=2 "$@"
}

run_short_tests() {
  if [ $# -eq 0 ]; then
    run_maven package -DskipTests -Dquick && run_compiled_tests
  else
    run_maven verify -Dquick "$@"
  fi
}

# Many tests wait for sockets and disks, so two groups of them run at the same time.
run_compiled_tests() {
  local units status=0
  say "the tests' own output goes to target/surefire-reports and target/failsafe-reports."
  # The two builds may need the same download.
  local flags=(-Daether.syncContext.named.factory=file-lock -Daether.syncContext.named.nameMapper=file-gav)
  # Tests break nodes on purpose, whose errors would bury the progress and the failures.
  flags+=(-Dmaven.test.redirectTestOutputToFile=true)
  run_maven "${flags[@]}" surefire:test@default-test &
  units=$!
  rm -f "$root/target/quarkus-app/gramme.jvm"
  ensure_start_cache
  run_maven "${flags[@]}" surefire:test@rest-test surefire:test@simulator-test \
    failsafe:integration-test failsafe:verify || status=$?
  wait "$units" || status=$?
  return "$status"
}
