# Builds target/quarkus-app if the sources have changed.
# shellcheck shell=bash disable=SC2154 # The launcher loads this file, and sets its variables.
load maven

is_stale() {
  local jar="$root/target/quarkus-app/quarkus-run.jar"
  [ ! -f "$jar" ] || sources_newer_than "$jar"
}

ensure_built() {
  is_stale || return 0
  find_java jdk || no_java
  mkdir -p "$root/target"
  lock
  # Another launcher may have built while this one waited.
  if is_stale; then build; fi
  unlock
}

build() {
  local started="$root/target/.build-started" began=$SECONDS
  if [ -f "$root/target/quarkus-app/quarkus-run.jar" ]; then
    say "sources have changed; building ..."
  else
    say "building for the first time; Maven downloads what it needs, which can take minutes ..."
  fi
  : > "$started"
  if ! (cd "$root" && maven_for "$JAVA_HOME" &&
    ./mvnw -q -B -Dstyle.color=never package -DskipTests -Dquick </dev/null >&2); then
    fail "the build failed; Maven's messages are above."
  fi
  # Sets the build's time to its start, so that an edit during the build makes it stale.
  touch -r "$started" "$root/target/quarkus-app/quarkus-run.jar"
  say "built in $((SECONDS - began)) s."
}

# Allows one build at a time. The kernel releases a flock when its process ends. Without flock (macOS), a directory with
# the builder's process id is the lock, and a lock whose process is gone is removed.
lock() {
  if command -v flock >/dev/null 2>&1; then
    exec 9>"$root/target/.build.lock"
    flock -n 9 || { say "another launcher is building; waiting for it ..."; flock 9; }
    return
  fi
  local dir="$root/target/.build.lock.d" owner
  until mkdir "$dir" 2>/dev/null; do
    owner=$(cat "$dir/owner" 2>/dev/null || true)
    if [ -n "$owner" ] && ! kill -0 "$owner" 2>/dev/null; then rm -rf "$dir"; else sleep 1; fi
  done
  echo $$ > "$dir/owner"
  trap 'rm -rf "$root/target/.build.lock.d"' EXIT
}

unlock() {
  if command -v flock >/dev/null 2>&1; then
    exec 9>&-
  else
    rm -rf "$root/target/.build.lock.d"
    trap - EXIT
  fi
}
