#!/usr/bin/env bash
# Looks for anything that worked with the previous release and fails with this checkout, mainly by running that
# release's own tests, unchanged. docs/internals/testing.md describes the parts and what they need.
#
#   .ci/release/previous.sh [old-clients | new-clients | commands | backups | imports]...    the default is all
#
# IMPORTS    another directory of files to import, laid out like src/test/resources/released/imports
# TESTS      other process tests for the part "commands", in the syntax of -Dit.test
source "$(dirname "$0")/common.sh"
trap 'stop_nodes; rm -rf "$work"' EXIT
exec </dev/null

fixtures=$root/src/test/resources/released
out=$root/target/previous
read -r release commit < <(awk -v own="${version%.*}" \
  '$2 ~ /^[0-9]+[.][0-9]+$/ && $2 != own "" && $(NF - 1) ~ /^[0-9a-f]+$/ { print $2, $(NF - 1); exit }' \
  "$root/docs/internals/formats.md")
explained=$fixtures/explained.txt
# An absolute path, because earlier parts change the working directory.
samples=$(cd "${IMPORTS-$fixtures/imports}" && pwd)
nodes=()

# No program may find this machine's own cluster or AWS account. With CI set, a test that lacks a tool fails.
# SeaweedFS prefers these credentials to its own, so they are those of S3Server.
# shellcheck disable=SC2086
unset ${!GRAMME_@} ${!AWS_@}
export AWS_ACCESS_KEY_ID=dummy AWS_SECRET_ACCESS_KEY=dummy-secret AWS_ENDPOINT_URL=http://127.0.0.1:1
export AWS_CONFIG_FILE=/dev/null AWS_SHARED_CREDENTIALS_FILE=/dev/null AWS_EC2_METADATA_DISABLED=true CI=true
JAVA_HOME=$("$root/gramme" jdk)
export JAVA_HOME PATH=$out/bin:$PATH

maven() { "$root/mvnw" -q -B --no-transfer-progress -Dquick -Dquarkus.analytics.disabled=true "$@"; }

# Installs both versions with their launchers, and bin/gramme, which is the new version for nodes and the old one for
# every other command. Like a native executable, it takes flags for the JVM before the command.
install_programs() {
  local age
  (cd "$root" && maven package -DskipTests)
  rm -rf "$out"/{old,new,bin}
  mkdir -p "$out"/{old,new,bin}
  cp -R "$("$fixtures/build.sh" "$release" server)" "$out/old/quarkus-app"
  cp -R "$root/target/quarkus-app" "$root/gramme" "$out/new"
  git -C "$root" archive "$commit" gramme | tar -x -C "$out/old"
  for age in old new; do "$root/src/main/packages/start-cache.sh" "$JAVA_HOME" "$out/$age/quarkus-app" --quick; done
  echo '127.0.0.1 localhost' >"$out/hosts"
  cat >"$out/bin/gramme" <<SCRIPT
#!/usr/bin/env bash
export GRAMME_JAVA_OPTS="-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m -Djdk.net.hosts.file=$out/hosts"
while [[ \${1-} == -[DX]* ]]; do GRAMME_JAVA_OPTS+=" \$1"; shift; done
if [ "\${1-}" = server ]; then exec "$out/new/gramme" "\$@"; else exec "$out/old/gramme" "\$@"; fi
SCRIPT
  chmod +x "$out/bin/gramme"
}

compile_release() {
  [ ! -d "$out/$commit" ] || return 0
  mkdir "$work/sources"
  git -C "$root" archive "$commit" | tar -x -C "$work/sources"
  (cd "$work/sources" && maven test-compile)
  mv "$work/sources" "$out/$commit"
}

# Enters a copy of the compiled release, with bin/gramme as its native executable and as its launcher, which the
# Quarkus extension's tests start.
enter_release() {
  cp -a "$out/$commit" "$out/$part/sources"
  cd "$out/$part/sources"
  cp "$out/bin/gramme" target/gramme-runner
  cp "$out/bin/gramme" gramme
}

# Runs tests with Maven. Their reports decide the result, so that an explained failure does not count.
run_tests() { maven -Dmaven.test.failure.ignore -Dmaven.test.redirectTestOutputToFile "$@"; }

# Replaces the path $1 with that of the checkout $2.
take() { rm -rf "$1" && cp -a "$2/$1" "$1"; }

old-clients() {
  enter_release
  test_clients "$out/$commit"
}

new-clients() {
  local tests name
  enter_release
  rm -rf clients
  git -C "$root" ls-files -z clients pom.xml | tar -c -C "$root" --null -T - | tar -x
  for tests in clients/cases.json clients/{python/tests,typescript/test,spring/src/test,quarkus/*/src/test}; do
    take "$tests" "$out/$commit"
  done
  # The package has swapped the names under which it installs Keyv 5 and 6 for its tests.
  sed -i 's/from "keyv"/from "keyv5"/; s/from "keyv6"/from "keyv"/' clients/typescript/test/*.ts
  # Their style is not under test.
  (cd clients/typescript && npm pkg set scripts.lint=true)
  # The changelog says that the Express store's `all` gives only an array, so this program no longer compiles.
  rm src/test/resources/released/typescript/0.6.0.ts
  # Each of these two suites has one result, so their explained tests must not run.
  while read -r name; do
    sed -i "s|^test(\"$name|test.skip(\"$name|; s|^def $name|def skipped_$name|" \
      clients/typescript/test/*.ts clients/python/tests/*.py
  done < <(sed -n "s/^$release $part //p" "$explained")
  take target/classes/dev/gramme/client "$root"
  test_clients "$root"
}

# Runs the release's tests of all clients. $1 is the checkout with the Java client to test.
test_clients() {
  # The release's commit lacks its own fixtures, which the excluded tests need. This checkout has the same tests.
  run_tests failsafe:{integration-test,verify} \
    '-Dit.test=TypeScriptClientIT,PythonClientIT,!*#a_program_for_a_released*'
  run_tests -f clients package -Dmaven.javadoc.skip
  # The Java client's tests run their node in their own JVM, so they get the classes and libraries of the new one.
  cp "$root/pom.xml" .
  take target/classes "$root"
  take target/classes/dev/gramme/client "$1"
  (cd "$root" && tar -c target/test-classes/dev/gramme/{http/RestServer,runtime/InProcessNode}*.class) | tar -x
  # shellcheck disable=SC2016 # Maven expands this property.
  run_tests surefire:test '-Dtest=dev/gramme/http/client/*Test,!ReleasedApplicationTest' '-Dselected.jvm=${short.jvm}' \
    "-Dmaven.test.additionalClasspath=$root/target/test-classes"
}

commands() {
  local tests=SmokeIT,FreshClusterIT,TlsIT,GrowAndShrinkIT,BulkCopyIT,RecordsIT,IndexesIT,RepairIT,LostPartitionsIT
  tests+=,BackupIT,UndoIT,S3BackupIT,DisasterIT,LiveMigrationIT
  enter_release
  run_tests failsafe:{integration-test,verify} "-Dit.test=${TESTS-$tests}" \
    '-Dit.jvm=-XX:TieredStopAtLevel=1 -XX:+UseSerialGC'
}

# Starts a node of the version $1, old or new, with any further flags, and sets GRAMME_URL.
start_node() {
  local log=$work/node-$RANDOM.log
  "$out/$1/gramme" server --dev --http 127.0.0.1:0 "${@:2}" >"$log" 2>&1 &
  nodes+=($!)
  until GRAMME_URL=$(grep -so 'ready at http://.*' "$log" | cut -d ' ' -f 3); do
    kill -0 "${nodes[-1]}" || fail "the $1 node did not start:" "$(cat "$log")"
    sleep 0.1
  done
  export GRAMME_URL
}

stop_nodes() {
  [ ${#nodes[@]} -eq 0 ] || { kill "${nodes[@]}" && wait "${nodes[@]}"; } || true
  nodes=()
}

# Starts an empty node of the version $1 in a cluster whose version has not risen, as during an upgrade.
start_unraised_node() {
  local data
  data=$(mktemp -d "$work/data-XXXX")
  start_node old --data "$data"
  [ "$1" = old ] || { stop_nodes && start_node new --data "$data"; }
}

# Runs Samples.java with the command line of the version $1.
in_version() {
  local sources=$root libraries=$out/$1/quarkus-app/lib
  [ "$1" = new ] || sources=$out/$commit
  "$JAVA_HOME/bin/java" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC \
    -cp "$sources/target/classes:$sources/target/test-classes:$libraries/main/*:$libraries/boot/*" \
    "$fixtures/Samples.java" "${@:2}"
}

# Each version backs up a node of the other, and the new one also its own. Both restore that, into nodes of both.
backups() {
  local pair maker source restorer target
  for pair in 'old new' 'new old' 'new new'; do
    read -r maker source <<<"$pair"
    start_unraised_node "$source"
    in_version "$source" import "$fixtures/imports" "$work/imported"
    in_version "$source" export "$fixtures/imports" "$out/$part/$maker-$source"
    "$out/$maker/gramme" backup --to "$work/$maker-$source"
    stop_nodes
    for restorer in old new; do
      for target in old new; do
        start_unraised_node "$target"
        "$out/$restorer/gramme" restore --from "$work/$maker-$source"
        in_version "$source" export "$fixtures/imports" "$out/$part/$maker-$source-$restorer-$target"
        stop_nodes
        compare "$maker-$source" "$maker-$source-$restorer-$target"
      done
    done
  done
}

imports() {
  local age
  for age in old new; do
    start_node "$age"
    in_version "$age" import "$samples" "$out/$part/$age"
    in_version "$age" export "$samples" "$out/$part/$age"
    stop_nodes
  done
  compare old new
}

# Compares two directories with results of Samples.java, and lists each result. The wording of messages may differ.
compare() {
  local name
  grep -rq --include '*.result' '^{' "$out/$part/$1" || fail "$out/$part/$1 has no exported data to compare."
  while read -r name; do
    if cmp -s "$out/$part/$1/$name" "$out/$part/$2/$name"; then echo "passed $2/$name"; else echo "FAILED $2/$name"; fi
  done < <(cd "$out/$part/$1" && find . -name '*.result' | cut -c 3- | sort) >>"$out/$part/results"
}

# Lists the results in the reports of JUnit.
list_tests() {
  find "$out/$part" -name 'TEST-*.xml' -exec cat {} + | awk -F '"' '
    /<testcase /        { if (name) print result, name; result = "passed"; sub(/.*[.]/, "", $4); name = $4 "#" $2 }
    /^ *<(failure|error)[ >]/ { result = "FAILED" }
    /^ *<skipped/       { result = "skipped" }
    END                 { if (name) print result, name }' >>"$out/$part/results"
}

[ $# -gt 0 ] || set -- old-clients new-clients commands backups imports
for part in "$@"; do
  [[ $part =~ ^(old-clients|new-clients|commands|backups|imports)$ ]] || fail "there is no part '$part'."
done
say "comparing this checkout with release $release ($commit)"
install_programs
compile_release
status=0
for part in "$@"; do
  rm -rf "${out:?}/$part"
  mkdir "$out/$part"
  say "$part: the log is $out/$part/log"
  "$part" >"$out/$part/log" 2>&1
  unset GRAMME_URL
  list_tests
  [ -s "$out/$part/results" ] || fail "$part: nothing has run."
  say "$part:$(cut -d ' ' -f 1 "$out/$part/results" | sort | uniq -c | tr -s ' \n' ' ')"
  if grep ^FAILED "$out/$part/results" | grep -vFf <(sed -n "s/^$release $part //p" "$explained"); then status=1; fi
done
[ "$status" -eq 0 ] || fail "fix these differences, or give their reasons in $explained."
