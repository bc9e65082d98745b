# ./gramme compare measures Gramme beside other stores, and prints the table of docs/reference/comparison.md.
# shellcheck shell=bash disable=SC2154 # The launcher loads this file, and sets its variables.
load experiments

COMPARE_USAGE='Usage: ./gramme compare [OPTION VALUE]...
  --systems LIST    the stores to measure (gramme,etcd,cassandra,valkey)
  --keys N          the number of keys (10000)
  --rate N          requests per second while latency is measured (300)
  --seconds S       how long reads and writes are each measured; latency takes three times as long (20)
  --warmup S        seconds of full load before measuring (15)
  --jvm-warmup S    the same for a store on the JVM (300)'

compare() {
  local settings=() systems=gramme,etcd,cassandra,valkey system
  while [ $# -gt 0 ]; do
    case $1 in
      --help) printf '%s\n' "$COMPARE_USAGE"; return ;;
      --systems) systems=${2-} ;;
      --keys | --rate | --seconds | --warmup | --jvm-warmup)
        [[ ${2-} =~ ^[1-9][0-9]{0,8}$ ]] || fail "'$1' needs a positive whole number." "$COMPARE_USAGE"
        settings+=("-Dgramme.compare.${1#--}=$2") ;;
      *) fail "'$1' is not expected." "$COMPARE_USAGE" ;;
    esac
    shift $(($# > 1 ? 2 : 1))
  done
  local known='(gramme|etcd|cassandra|valkey)'
  [[ $systems =~ ^$known(,$known)*$ ]] || fail "'--systems' can't be '$systems'." "$COMPARE_USAGE"
  [ -r /proc/stat ] || fail "the comparison needs Linux, where it reads memory and steal time from /proc."
  for system in ${systems//,/ }; do
    case $system in
      etcd) require_store etcd etcd 'Debian, Ubuntu:  sudo apt-get install etcd-server' ;;
      valkey) require_store valkey valkey-server 'Debian 13:       sudo apt-get install valkey-server' ;;
      cassandra) prepare_cassandra ;;
    esac
  done
  run_process_tests StoreComparison "-Dgramme.compare.systems=$systems" ${settings[@]+"${settings[@]}"}
}

# Takes the name of a system, its program, and how to install its package.
require_store() {
  command -v "$2" >/dev/null || fail "$2 is not on the PATH. Install it, or leave $1 out with --systems:" \
    "  $3" \
    "  conda-forge:     micromamba create -p DIR -c conda-forge $2, then add DIR/bin to the PATH"
}

# Adds Cassandra's JDK and libraries to the settings. Cassandra 5.0 runs on no JDK that Gramme runs on.
prepare_cassandra() {
  local home libraries="$root/target/cassandra-libraries"
  for home in ${CASSANDRA_JAVA_HOME:+"$CASSANDRA_JAVA_HOME"} /usr/lib/jvm/*; do
    read_java_version "$home"
    if [ "$java_version" = 17 ]; then break; fi
  done
  [ "$java_version" = 17 ] || fail "Cassandra needs Java 17. Install it, or leave cassandra out with --systems:" \
    "  Debian 12, Ubuntu:  sudo apt-get install openjdk-17-jre-headless" \
    "If it is not in /usr/lib/jvm, set CASSANDRA_JAVA_HOME to its directory."
  say "fetching Cassandra from Maven Central ..."
  run_maven -q -f src/build/cassandra-pom.xml dependency:build-classpath "-Dmdep.outputFile=$libraries" ||
    fail "Cassandra could not be fetched; Maven's messages are above."
  settings+=("-Dgramme.compare.cassandra-java=$home" "-Dgramme.compare.cassandra-libraries=$libraries")
}
