# Runs Maven with a suitable JDK.
# shellcheck shell=bash disable=SC2154 # The launcher loads this file, and sets its variables.

# Maven's own libraries use features that newer JDKs warn about.
maven_for() {
  export JAVA_HOME="$1"
  read_java_version "$1"
  if [ "$java_version" -ge 24 ]; then
    export MAVEN_OPTS="--sun-misc-unsafe-memory-access=allow --enable-native-access=ALL-UNNAMED ${MAVEN_OPTS-}"
  fi
}

# Runs Maven in the checkout, and returns its status.
run_maven() {
  find_java jdk || no_java
  (
    maven_for "$JAVA_HOME"
    say "using Java $java_version ($JAVA_HOME)"
    cd "$root" && exec ./mvnw -B --no-transfer-progress "$@"
  )
}
