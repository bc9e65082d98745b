# ./gramme mutate [--survivors | --report] [--tests PACKAGE-OR-CLASS]... [--millis NUMBER] PACKAGE-OR-CLASS...
# docs/internals/testing.md describes it. src/build/mutate has the plugins for PIT.
# shellcheck shell=bash disable=SC2154 # The launcher loads this file, and sets its variables.
load seeds

MUTATE_USAGE='Usage: ./gramme mutate [--survivors | --report] [--tests PACKAGE-OR-CLASS]... [--millis NUMBER] PACKAGE-OR-CLASS...'

run_mutate() {
  local work=target/mutants survivors=false only_report=false millis=1000 sources='' tests=''
  cd "$root" || exit
  while [ $# -gt 0 ]; do
    case $1 in
      --survivors) survivors=true ;;
      --report) only_report=true ;;
      --tests) tests="$tests $(find_sources test "${2-}")"; shift ;;
      --millis) [[ ${2-} =~ ^[0-9]{1,9}$ ]] || fail "--millis needs a number."; millis=$((10#$2)); shift ;;
      -*) fail "'$1' is not expected. $MUTATE_USAGE" ;;
      *) sources="$sources $(find_sources main "$1")" ;;
    esac
    shift
  done
  [ -n "$sources" ] || fail "$MUTATE_USAGE"
  find_java jdk || no_java
  compile_tests
  compile_plugins
  $only_report || run_pit || fail "PIT failed; its messages are in $work/pit.log."
  # shellcheck disable=SC2086 # The paths have no spaces.
  "$JAVA_HOME/bin/java" -XX:TieredStopAtLevel=1 -cp "$pit" Report $sources
}

# Prints the source files under src/$1/java that $2 names: a package with its subpackages, or a class.
find_sources() {
  local path=${2#dev.gramme.} found
  path=${path//.//}
  found=$(cd "src/$1/java" && find dev -name '*.java' ! -name package-info.java \
    \( -path "dev/gramme/$path/*" -o -path "*/$path.java" \))
  [ -n "$found" ] || fail "src/$1/java has no package or class '$2'."
  printf '%s\n' "$found"
}

# Prints the classes of source files, with their nested classes, as PIT's patterns.
class_patterns() {
  # shellcheck disable=SC2016 # The dollar sign is part of the names of nested classes.
  printf '%s\n' "$@" | sed 's/\.java$//; s,/,.,g; s/.*/&,&$*/' | paste -s -d , -
}

# Sets pit to the class path of PIT and the plugins.
compile_plugins() {
  local plugins=src/build/mutate
  mkdir -p "$work"
  if [ ! "$work/libraries" -nt "$plugins/pom.xml" ]; then
    say "fetching PIT from Maven Central ..."
    rm -f "$work/libraries"
    run_maven -q -f "$plugins/pom.xml" dependency:build-classpath "-Dmdep.outputFile=$root/$work/libraries" >&2 ||
      fail "PIT could not be fetched; Maven's messages are above."
  fi
  pit="$root/$work/plugins:$root/$plugins:$(cat "$work/libraries")"
  "$JAVA_HOME/bin/javac" -J-XX:TieredStopAtLevel=1 -cp "$pit:$(cat target/test-libraries)" -proc:none -d "$work/plugins" "$plugins"/*.java
}

# Prints the tests of the layers that the sources are in. The tests of the protocol also test the model.
tests_of_layers() {
  local layer
  # shellcheck disable=SC2086
  for layer in $(printf '%s\n' $sources | cut -d / -f 3 | sed 's/^model$/model protocol/' | tr ' ' '\n' | sort -u); do
    find_sources test "$layer"
  done
}

run_pit() {
  local flags
  [ -n "$tests" ] || tests=$(tests_of_layers)
  # A run takes long, so it works on a copy that a build does not disturb.
  rm -rf "$work/classes" "$work/test-classes" "$work/tmp"
  cp -R target/classes target/test-classes "$work" || return
  mkdir "$work/tmp"
  {
    printf '%s\n' "$root/$work/test-classes" "$root/$work/classes" "$root/$work/plugins" "$root/src/build/mutate"
    tr : '\n' <target/test-libraries | grep -v /quarkus-junit
  } >"$work/class-path"
  flags="-ea -da:org.h2... -XX:+UseSerialGC -Xms256m -Xmx1g -XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m"
  flags="$flags -Djava.util.logging.manager=org.jboss.logmanager.LogManager -Djava.io.tmpdir=$work/tmp"
  flags="$flags -Djunit.jupiter.extensions.autodetection.enabled=true"
  flags="$flags -Djunit.jupiter.extensions.autodetection.include=QuickDiscovery"
  flags="$flags $(sed -n 's/.*<test.seeds>\(-D.*\)<.*/\1/p' pom.xml)"
  say "running the tests once, to see which lines they reach ..."
  # shellcheck disable=SC2046,SC2086
  "$JAVA_HOME/bin/java" -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp "$pit" \
    "-Dmutate.survivors=$survivors" "-Dmutate.millis=$millis" org.pitest.mutationtest.commandline.MutationCoverageReport \
    --classPathFile "$work/class-path" --mutableCodePaths "$root/$work/classes" --sourceDirs src/main/java \
    --targetClasses "$(class_patterns $sources)" --mutators REMOVE_CONDITIONALS,VOID_METHOD_CALLS,TRUE_RETURNS,FALSE_RETURNS \
    --excludedMethods toString,hashCode --avoidCallsTo org.jboss.logging,dev.gramme.model.version.Invariants \
    --targetTests "$(class_patterns $(printf '%s\n' $tests | grep 'Test\.java$'))" --excludedGroups slow,mostly-waits \
    --excludedTestClasses '*SimulationTest,*ModelTest,*ChaosTest,*MutantsTest,*CostTest,*ThroughputTest' \
    --jvmArgs "${flags// /,}" --threads 1 --timeoutConst 4000 --timeoutFactor 2 --failWhenNoMutations=false \
    --reportDir "$work" --outputFormats progress --verbosity NO_SPINNER 2>"$work/pit.log" |
    grep --line-buffered -E '^testing the mutants|: [0-9]+ of [0-9]+ killed$'
  return "${PIPESTATUS[0]}"
}
