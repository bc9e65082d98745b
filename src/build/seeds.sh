# ./gramme seeds [--first SEED] [--count NUMBER] [--scenario NAME] [--replay SEED] [--shrink SEED] [--branches]
# shellcheck shell=bash disable=SC2154 # The launcher loads this file, and sets its variables.
load maven

run_seeds() {
  local flags=(-ea -XX:+UseParallelGC -Xms1g -XX:FreqInlineSize=50
    -XX:+UseTransparentHugePages -XX:+IgnoreUnrecognizedVMOptions -Xlog:pagesize=off)
  # The optimising compiler takes minutes of CPU time, which only 100 seeds or more repay.
  local few=' --(replay[ =]|count[ =][0-9]{1,2} )'
  if [[ " $* " =~ $few ]]; then flags+=(-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m); fi
  find_java jdk || no_java
  compile_tests
  if [[ " $* " == *" --branches "* ]]; then
    local agent
    agent="$(tr : '\n' <"$root/target/test-libraries" | grep 'org\.jacoco\.agent.*-runtime\.jar$')"
    flags+=("-javaagent:$agent=output=none,includes=dev.gramme.model.*:dev.gramme.protocol.*")
    cd "$root" || exit
  fi
  exec "$JAVA_HOME/bin/java" "${flags[@]}" \
    -cp "$root/target/test-classes:$root/target/classes:$(cat "$root/target/test-libraries")" dev.gramme.sim.Campaign "$@"
}

# Compiles the tests if any source has changed, and writes their class path to target/test-libraries.
compile_tests() {
  local compiled="$root/target/.tests-compiled"
  if [ -f "$compiled" ] && [ -d "$root/target/test-classes" ] && ! sources_newer_than "$compiled" &&
    [ -z "$(find "$root/src/test" -newer "$compiled" | head -n 1)" ]; then
    return 0
  fi
  say "compiling the simulator ..."
  mkdir -p "$root/target"
  : >"$compiled.new"
  run_maven -q test-compile dependency:build-classpath -Dquick -Dmdep.outputFile=target/test-libraries >&2 ||
    fail "the build failed; Maven's messages are above."
  mv "$compiled.new" "$compiled"
}
