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
    --all) run_all_tests "${@:2}" || status=$? ;;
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

run_all_tests() {
  # The short suite compiles the tests without Error Prone, and Maven would consider those classes up to date.
  [[ " $*" == *' -Dquick'* ]] || rm -rf "$root/target/test-classes"
  run_maven verify -Pall "$@"
}

# The compiler and the formatter each use one core, so they run at the same time.
run_short_tests() {
  local format status=0
  run_maven -q spotless:check "$@" &
  format=$!
  if [ $# -eq 0 ]; then
    run_maven process-test-classes -Dspotless.check.skip && run_compiled_tests || status=$?
  else
    run_maven verify -Dstart-cache.skip -Dspotless.check.skip "$@" || status=$?
  fi
  wait "$format" || { status=$?; say "the format check failed; './mvnw spotless:apply' formats the sources."; }
  return "$status"
}

# Many tests wait for sockets and disks, so the unit tests run at the same time as the others.
run_compiled_tests() {
  local units status=0
  # The two builds may need the same download.
  local locks=(-Daether.syncContext.named.factory=file-lock -Daether.syncContext.named.nameMapper=file-gav)
  run_maven "${locks[@]}" surefire:test@default-test &
  units=$!
  run_maven "${locks[@]}" surefire:test@rest-test surefire:test@simulator-test jar:jar quarkus:build \
    failsafe:integration-test failsafe:verify || status=$?
  wait "$units" || status=$?
  return "$status"
}
