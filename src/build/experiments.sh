# Runs the long experiments on real clusters.
#
#   ./gramme torture [--minutes M] [--seed N]
#                          tries to make a cluster lose data, with real failures of nodes, disks and the network
#   ./gramme torture --soak [--minutes M] [--rate R]
#                          checks that space and cost level off under a constant load of sessions and queues
#   ./gramme paper         repeats figures of the Dynamo paper, and writes target/paper/paper.md
#   ./gramme sick [--seconds S] [--rate N] [--rows healthy,frozen,...] [--before EXECUTABLE]
#                          measures latency while one of six nodes is sick, and draws docs/figures/sick-node.svg
#   ./gramme pictures      takes the pictures of the console in docs/images again, and saves every page in target/pictures
#
# shellcheck shell=bash disable=SC2154 # The launcher loads this file, and sets its variables.
load jar

torture() {
  local settings=() class=TortureIT own_flag=--seed
  local usage='Usage: ./gramme torture [--minutes M] [--seed N], or ./gramme torture --soak [--minutes M] [--rate R]'
  case " $* " in *' --soak '*) class=Soak own_flag=--rate ;; esac
  while [ $# -gt 0 ]; do
    case $1 in
      --soak) shift ;;
      --minutes | "$own_flag")
        [ $# -gt 1 ] || fail "'$1' needs a value. $usage"
        settings+=("-Dgramme.torture.${1#--}=$2")
        shift 2 ;;
      *) fail "'$1' is not expected. $usage" ;;
    esac
  done
  run_process_tests "$class" ${settings[@]+"${settings[@]}"}
}

sick() {
  local settings=()
  while [ $# -gt 1 ]; do
    case $1 in
      --seconds | --rate | --rows) settings+=("-Dgramme.sick.${1#--}=$2") ;;
      --before)
        [ -f "$2" ] || fail "there is no executable or jar at $2."
        settings+=("-Dgramme.sick.before=$(cd "$(dirname "$2")" && pwd)/${2##*/}") ;;
      *) break ;;
    esac
    shift 2
  done
  [ $# -eq 0 ] || fail "'$1' is not expected." \
    "Usage: ./gramme sick [--seconds S] [--rate N] [--rows healthy,frozen,...] [--before EXECUTABLE]"
  # The C2 compiler would take the nodes' cores for the first minutes. A small young generation keeps pauses short.
  run_process_tests SickNodeMeasurement "-Dit.jvm=-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xms1g -Xmn24m -XX:+AlwaysPreTouch" \
    ${settings[@]+"${settings[@]}"}
}

pictures() { run_process_tests ConsolePictures "$@"; }

paper() { run_process_tests PaperPage "$@"; }

# Runs only the tests of this class. They start the native executable if it is newer than the jar, so the jar is built
# only if the sources have changed.
run_process_tests() {
  ensure_built
  run_maven test-compile failsafe:integration-test failsafe:verify -Dquick "-Dit.test=$1" "${@:2}"
}
