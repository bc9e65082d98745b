#!/usr/bin/env bash
# Records the fixtures of the version below from a built checkout of it, and names that checkout's commit as the release
# in docs/internals/formats.md. It also removes "not released yet" from CHANGELOG.md.
#
#   git worktree add --detach ../released COMMIT && ../released/gramme --version     # builds it
#   src/test/resources/released/make.sh ../released
#
# If the checkout also has a native executable, the nodes and commands use it, which is much faster. The script needs
# the ports 24801 to 24814 of loopback, curl 7.75 or later, zip and unzip. It records no program: build.sh builds
# those from the release's commit, also the previous release, whose directory this script upgrades.
#
# The directories and backups of a release are kept permanently. Its other fixtures are needed only by the next release.
#
# Fixtures before 0.6.0 are named after the commit of their release. Each is from this script as of the next release,
# except that those of 8d6e875 are from commit 85476ebd, and those of 3c9524ec from commit 71917146.
set -Eeu -o pipefail
unset CDPATH

version=1.0.0
previous=0.9
released=$(cd "$1" && pwd)
fixtures=$(cd "$(dirname "$0")" && pwd)/$version
root=$(cd "$(dirname "$0")/../../../.." && pwd)
formats_page=$root/docs/internals/formats.md
commit=$(git -C "$released" rev-parse --short=8 HEAD)
work=$(mktemp -d)
out=$work/fixtures
mkdir "$out"
fail() { echo "make.sh: $*; the nodes' logs are in $work" >&2; exit 1; }
trap 'fail "line $LINENO failed, called from ${BASH_LINENO[*]}"' ERR

export LC_ALL=C.UTF-8
jdk=$("$released/gramme" jdk)
java=("$jdk/bin/java" -XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m -XX:+UseSerialGC -XX:MetaspaceSize=64m)
flags=(-Xmx256m -Dpicocli.usage.width=300)
gramme() { "${program[@]}" "$@"; }
use() {
  program=("$@")
  [ "$(gramme --version)" = "gramme $version" ] || fail "$* is not a build of version $version"
}
use "${java[@]}" "${flags[@]}" -jar "$released/target/quarkus-app/quarkus-run.jar"
if [ -x "$released/target/gramme-runner" ]; then use "$released/target/gramme-runner" "${flags[@]}"; fi
previous_jar=$(JAVA_HOME=$jdk "$root/src/test/resources/released/build.sh" $previous server)/quarkus-run.jar

unset "${!GRAMME_@}"
curl() { command curl ${GRAMME_KEY:+-H "Authorization: Bearer $(cat "$GRAMME_KEY")"} "$@"; }
# A busy machine makes requests fail. Each write has an idempotency key, so that a retry does not repeat it.
patiently=(-sSf --retry 120 --retry-delay 1)
new_id() { od -An -N8 -tx8 /dev/urandom | tr -d ' '; }
send() {
  if [[ $* != *Idempotency-Key* ]]; then set -- -H "Idempotency-Key: $(new_id)" "$@"; fi
  curl "${patiently[@]}" "$@"
}

# Runs a command until it succeeds.
await() {
  local deadline=$((SECONDS + 300))
  until "$@"; do
    [ "$SECONDS" -lt "$deadline" ] || fail "waited too long for: $*"
    sleep 0.3
  done
}

declare -A pid
stop_all() { for each in "${pid[@]}"; do kill -9 "$each" 2>/dev/null || true; done; }
trap stop_all EXIT

peers=(-- '')
replicas=1
sites=()
url() { echo "http://127.0.0.1:2480$1"; }

# start NUMBER FLAGS...
start() {
  local n=$1
  shift
  # shellcheck disable=SC2086
  "${program[@]}" server --node-id "n$n" --cluster released --partitions 8 --replicas "$replicas" --loops 1 \
    --data "$work/n$n" --dynamodb "${sites[@]}" --http "127.0.0.1:2480$n" --bridge "127.0.0.1:2481$n" \
    ${peers[$n]} "$@" >>"$work/n$n.out" 2>&1 &
  pid[$n]=$!
}
ready() { await command curl -sf -o /dev/null "$(url "$1")/q/health/ready"; }
stop() { kill "${pid[$1]}"; wait "${pid[$1]}" || true; unset "pid[$1]"; }
crash() { kill -9 "${pid[$1]}"; wait "${pid[$1]}" || true; unset "pid[$1]"; } 2>/dev/null
# answers NODE PATH STATUS
answers() { [ "$(curl -s -o /dev/null -w '%{http_code}' "$(url "$1")$2")" = "$3" ]; }
# shows NODE PATH TEXT
shows() { [[ $(curl -s "$(url "$1")$2") == *"$3"* ]]; }
# metric NAME OPERATOR NUMBER NODES...: compares the sum over these nodes
metric() {
  local n sum
  sum=$(for n in "${@:4}"; do curl -s "$(url "$n")/q/metrics"; done | awk "/^$1/"' { sum += $NF } END { print int(sum) }')
  test "$sum" "$2" "$3"
}

# put NODE BUCKET/KEY VALUE CURL-FLAGS...: prints the context
put() {
  local to=$1 key=$2 value=$3
  shift 3
  send -o /dev/null -D - -X PUT --data-binary "$value" -H 'Content-Type: text/plain' "$@" "$(url "$to")/v1/kv/$key" |
    tr -d '\r' | sed -n 's/^gramme-context: //Ip'
}
# offer NODE BUCKET/KEY VALUE CURL-FLAGS...: a put that may fail
offer() { curl -s -o /dev/null -X PUT -d "$3" -H 'Content-Type: text/plain' "${@:4}" "$(url "$1")/v1/kv/$2"; }
delete() { send -X DELETE "$(url "$1")/v1/kv/$2"; }
bucket() { await curl -sSf -o /dev/null -X PUT -H 'Content-Type: application/json' -d "$3" "$(url "$1")/v1/buckets/$2"; }
patch() { send -X PATCH -H 'Content-Type: application/json' -d "$3" "${@:4}" "$(url "$1")/v1/kv/$2"; }
# dynamodb NODE OPERATION JSON
dynamodb() {
  await command curl -sSf -o /dev/null -H "amz-sdk-invocation-id: $(new_id)" \
    --aws-sigv4 aws:amz:local:dynamodb --user "$AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY" \
    -H 'Content-Type: application/x-amz-json-1.0' -H "X-Amz-Target: DynamoDB_20120810.$2" -d "$3" "$(url "$1")/"
}
# table NAME IS-ALWAYS-WRITABLE [MORE-FIELDS [PROJECTION]]
table() {
  dynamodb 1 CreateTable '{"TableName":"'"$1"'","BillingMode":"PAY_PER_REQUEST",'"${3-}"'
    "Tags":[{"Key":"gramme:always-writable","Value":"'"$2"'"}],
    "AttributeDefinitions":[{"AttributeName":"id","AttributeType":"S"},{"AttributeName":"nr","AttributeType":"N"},
      {"AttributeName":"city","AttributeType":"S"},{"AttributeName":"hits","AttributeType":"N"}],
    "KeySchema":[{"AttributeName":"id","KeyType":"HASH"},{"AttributeName":"nr","KeyType":"RANGE"}],
    "GlobalSecondaryIndexes":[{"IndexName":"by-city","KeySchema":[{"AttributeName":"city","KeyType":"HASH"}],
      "Projection":{"ProjectionType":"'"${4-ALL}"'"}},
      {"IndexName":"composite","Projection":{"ProjectionType":"ALL"},"KeySchema":[
        {"AttributeName":"city","KeyType":"HASH"},{"AttributeName":"nr","KeyType":"HASH"},
        {"AttributeName":"hits","KeyType":"RANGE"},{"AttributeName":"id","KeyType":"RANGE"}]}]}'
}
# partitions BUCKET/KEYS: prints the partition of each key in a pattern of curl's
partitions() { curl "${patiently[@]}" -w '\n' "$(url 1)/v1/explain/$1" | sed -nE 's/.*"partition": ?([0-9]+).*/\1/p'; }
many() { printf "$1%.0s" $(seq "$2"); }

# write NAME NODE NODE: writes values of each kind, through both nodes, under keys with NAME in them
write() {
  local name=$1 a=$2 b=$3 context i
  for i in 1 2 3 4 5 6 7 8; do put "$a" "plain/$name-$i" "value $i of $name" >/dev/null; done
  for i in 1 2 3 4; do put "$a" "converted/$name-$i" strong >/dev/null; done
  for i in 1 2 3 4; do
    put "$a" "carts/$name-$i" milk -H "Idempotency-Key: first of $name-$i" >/dev/null
    put "$b" "carts/$name-$i" bread >/dev/null
    put "$a" "carts/$name-$i" 'honey & jam' -H 'Gramme-Meta-Shelf: 7' >/dev/null
  done
  context=$(put "$a" "carts/$name-merged" one -H 'Idempotency-Key: replaced')
  put "$b" "carts/$name-merged" two -H "Gramme-Context: $context" >/dev/null
  put "$a" "plain/$name-deleted" "soon gone" >/dev/null
  delete "$b" "plain/$name-deleted"
  put "$a" "carts/$name-half-deleted" "seen" >/dev/null
  delete "$b" "carts/$name-half-deleted"
  put "$a" "carts/$name-half-deleted" "beside a delete" >/dev/null
  for i in 1 2 3 4; do put "$a" "sessions/$name-over-$i" "for a second" -H 'Gramme-Ttl: 1' >/dev/null; done
  put "$a" "sessions/$name-long" "for ten years" -H 'Gramme-Ttl: 315360000' >/dev/null
  put "$a" "sessions/$name-never" "for good" -H 'Gramme-Ttl: never' >/dev/null
  put "$a" "sessions/$name-of-bucket" "for as long as the bucket says" >/dev/null
  put "$a" "sessions/$name-renewed" "for an hour, and then for ten years" -H 'Gramme-Ttl: 3600' >/dev/null
  curl "${patiently[@]}" -X PATCH -H 'Gramme-Ttl: 315360000' "$(url "$b")/v1/kv/sessions/$name-renewed"
  put "$a" "newest/$name" "hidden" >/dev/null
  put "$b" "newest/$name" "shown" >/dev/null
  put "$a" "latest/$name" "beaten" >/dev/null
  put "$b" "latest/$name" "the last one wins" >/dev/null
  put "$a" "bytes/%00%FF%2F%25$name%0A" 'a key of any bytes' >/dev/null
  printf '\x00\x01\xfe\xff' | send -X PUT --data-binary @- "$(url "$b")/v1/kv/bytes/$name%E2%82%AC"
  put "$a" "bytes/$name-empty" '' >/dev/null
  put "$a" "bytes/$name-big" "$(many 'big ' 2000)" >/dev/null
  # The first node owns half of the partitions, so one key of a kind would not be enough.
  for i in 1 2 3; do
    write_document "$name-$i" "$a" "$b"
    write_strong_keys "$name-$i" "$a" "$b"
    write_records "$name-$i" "$a" "$b"
    write_items "$name-$i" "$a" "$b"
    write_streamed_keys "$name-$i" "$a" "$b"
    write_resent "$name-$i" "$a" "$b"
    write_board "$name-$i" "$a" "$b"
    write_events "$name-$i" "$a"
    put "$a" "claims/$name-$i" "only once" -H 'If-None-Match: *' >/dev/null
    put "$b" "nearby/$name-$i" "with a local quorum" >/dev/null
  done
}

write_document() {
  local key=profiles/$1 a=$2 b=$3 context name
  patch "$a" "$key" '{"set":{"/name":"Ann"},"add":{"/items":["tea","milk"]},"increment":{"/visits":1}}'
  context=$(send -o /dev/null -D - "$(url "$a")/v1/kv/$key" | tr -d '\r' | sed -n 's/^gramme-context: //Ip')
  # Two clients have read the same document, and each writes it back with another name.
  for name in Anna Anne; do
    send -X PUT -H 'Content-Type: application/json' -H "Gramme-Context: $context" \
      -d '{"items":["tea","milk"],"name":"'$name'","visits":1}' "$(url "$a")/v1/kv/$key"
  done
  patch "$b" "$key" '{"add":{"/items":["jam"]},"discard":{"/items":["tea"]},"increment":{"/visits":2.5}}' \
    -H 'Idempotency-Key: counts once'
}

# A document with nested objects, a set of objects, a list with a repeated element, and each rule of expiry.
write_board() {
  local key=boards/$1 a=$2 b=$3 rule
  send -X PUT -H 'Content-Type: application/json' -H 'Gramme-Ttl: 300000000' "$(url "$a")/v1/kv/$key" \
    -d '{"owner":{"name":"Ann"},"cards":[{"id":1,"done":false},{"id":2,"done":true}],"votes":[1,1,2],"draft":true}'
  for rule in '' '; extend' '; set'; do
    patch "$b" "$key" '{"append":{"/log":[{"by":"Bob"}]}}' -H "Gramme-Ttl: 310000000$rule"
  done
  patch "$a" "$key" '{"add":{"/cards":[{"id":3}]},"remove":["/draft"]}'
}

# As text, these times would sort in the opposite order.
index_of_times='{"indexes":{"time":["/kind","/at"]}}'
write_events() {
  local i=0 time
  for time in 13:30:00+02:00 12:30:00.5Z 08:30:00-05:00; do
    put "$2" "events/$1-$((++i))" '{"kind":"login","at":"2027-03-01T'$time'"}' >/dev/null
  done
}

write_strong_keys() {
  local key=accounts/$1 a=$2 b=$3
  put "$a" "$key" '{"seats":2}' -H 'If-None-Match: *' >/dev/null
  patch "$b" "$key" '{"if":{"/seats":{"atLeast":1}},"increment":{"/seats":-1}}' -H 'Idempotency-Key: sold once'
  put "$a" "$key-deleted" 'soon gone' >/dev/null
  delete "$b" "$key-deleted"
  # The value is stored outside the runs, and the log has only deltas for the refused write.
  put "$a" "$key-large" "$(many 'large ' 3000)" >/dev/null
  offer "$b" "$key-large" refused -H 'If-None-Match: *' -H 'Idempotency-Key: refused'
  put "$a" "$key-lease" worker -H 'If-None-Match: *' -H 'Gramme-Ttl: 315360000' >/dev/null
}

# The bucket has an index, in which the second record moves and the third one is deleted.
write_records() {
  local key=orders/$1 a=$2 b=$3 day
  for day in 01 02 03; do put "$a" "$key/2026-01-$day" '{"city":"Rome","total":'"1$day"'}' >/dev/null; done
  delete "$b" "$key/2026-01-02"
  put "$b" "$key/2026-01-02" '{"city":"Oslo","total":102}' >/dev/null
  delete "$b" "$key/2026-01-03"
}

write_items() {
  local key='"id":{"S":"'$1'"},"nr":{"N":"7"}' a=$2 b=$3 table
  for table in stock visits; do
    dynamodb "$a" PutItem '{"TableName":"'$table'","Item":{'"$key"',"city":{"S":"Rome"},"hits":{"N":"1"},
      "tags":{"SS":["a"]},"raw":{"B":"AP8="},"more":{"M":{"list":{"L":[{"BOOL":true},{"NULL":true}]}}}}}'
    dynamodb "$b" UpdateItem '{"TableName":"'$table'","Key":{'"$key"'},"UpdateExpression":"ADD hits :two, tags :b",
      "ExpressionAttributeValues":{":two":{"N":"2"},":b":{"SS":["b"]}}}'
  done
}

# A transaction in a bucket with a history, and a list in a bucket with a stream of keys and an index over arrays.
write_streamed_keys() {
  local a=$2 b=$3
  put "$a" "ledger/$1-ann" '{"sum":100}' >/dev/null
  send -o /dev/null -H "Idempotency-Key: transfer of $1" "$(url "$b")/v1/transactions" -d '[
    {"op":"patch","bucket":"ledger","key":"'$1'-ann","json":{"increment":{"/sum":-5}}},
    {"op":"put","bucket":"ledger","key":"'$1'-bob","json":{"sum":5}}]'
  patch "$a" "posts/$1" '{"append":{"/tags":["tea","jam"]}}'
  patch "$b" "posts/$1" '{"append":{"/tags":["tea"]}}'
}

# Writes that their client has hedged: two puts, of which the second replaces the first, and two changes of a document.
write_resent() {
  local context n
  context=$(put "$2" "resent/$1" first -H "$(second_attempt)")
  put "$3" "resent/$1" second -H "$(second_attempt)" -H "Gramme-Context: $context" >/dev/null
  for n in "$2" "$3"; do patch "$n" "counters/$1" '{"increment":{"/visits":1}}' -H "$(second_attempt)"; done
}
second_attempt() {
  local millis
  millis=$(date +%s%3N)
  echo "Gramme-Attempt: $millis $((millis + 1)) $((millis + 60000))"
}

# queue KEY OPERATION COUNT [MORE-FIELDS]: puts or deletes the first records of a key, in one batch
queue() {
  local i
  [ "$(for i in $(seq -w "$3"); do
    echo '{"op":"'"$2"'","bucket":"queues","key":"'"$1"'","sort":"'"$i"'"'"${4-}"'}'
  done | curl -s --data-binary @- "$(url 1)/v1/batch?w=3" | grep -c '^{"status":204')" = "$3" ]
}

# start_transactions CLIENTS: each client keeps its own keys locked most of the time, through the third node
start_transactions() {
  local operations client i
  for client in $(seq "$1"); do
    operations=
    for i in $(seq 10); do operations+=',{"op":"put","bucket":"bank","key":"'$client-$i'","json":{"sum":1}}'; done
    command curl -s -H "Authorization: Bearer $(cat "$GRAMME_KEY")" -d "[${operations#,}]" \
      "$(url 3)/v1/transactions#[1-1000000]" >/dev/null &
    pid[client$client]=$!
    sleep 0.2 # so that they are at different steps
  done
  await answers 1 "/v1/kv/bank/$1-1" 200
}
stop_transactions() { for client in $(seq "$1"); do crash "client$client"; done; }

# list DIRECTORY CLASS ARGUMENTS...: lists a copy of the directory, because opening changes it
list() {
  cp -r "$1" "$work/listed"
  "${java[@]}" -cp "$classes" "$2" "$work/listed" "${@:3}"
  rm -r "$work/listed"
}

# keep NAME DIRECTORY CLASS ARGUMENTS...: packs the directory, and lists it
keep() {
  rm -f "$out/$1.zip"
  (cd "$2" && zip -q -r -9 -X "$out/$1.zip" . -x lock ballast '*.spare')
  list "${@:2}" >"$out/$1.txt"
}

# keep_files NAME DIRECTORY: lists what only the files themselves show
keep_files() { list "$2" dev.gramme.project.released.FileListing n1 >"$out/$1-files.txt"; }

# holds NAME PATTERN...: checks that the list has a line for each pattern
holds() {
  local pattern
  for pattern in "${@:2}"; do grep -q -- "$pattern" "$out/$1.txt" || fail "$1.txt has no line with '$pattern'"; done
}

# The listing classes come from the release too: later ones may need classes that its program does not have.
tests=$released/src/test/java
app=$released/target/quarkus-app
classes="$work/classes:$app/app/gramme.jar:$app/lib/main/*:$app/lib/boot/*"
"$jdk/bin/javac" -J-XX:TieredStopAtLevel=1 -proc:none -d "$work/classes" -cp "$classes" -sourcepath "$tests" \
  "$tests"/dev/gramme/{tools/backup/BackupListing,protocol/codec/MessageListing,project/released/{Client,File}Listing}.java
directory_listing=(dev.gramme.project.released.Listing n1)
backup_listing=dev.gramme.tools.backup.BackupListing
"${java[@]}" -cp "$classes" dev.gramme.protocol.codec.MessageListing >"$out/messages.txt"
"${java[@]}" -cp "$classes" dev.gramme.project.released.ClientListing >"$out/client.txt"
# The links that the release's files show, and those of its doctor, which has one for each section of the alerts page.
{
  git -C "$released" grep -ohE 'docs/[a-z/-]+\.md(#[a-z0-9-]+)?' -- deploy src/main/packages
  sed -n 's/^### //p' "$released/docs/alerts.md" | tr 'A-Z ' 'a-z-' | sed 's|^|docs/alerts.md#|'
} | sort -u >"$out/links.txt"

# Prints the help of a command and of those below it.
help() {
  local text below
  text=$(gramme "$@" --help)
  printf '%s\n' "\$ gramme${*:+ $*} --help" "$text"
  for below in $(sed -n '/^Commands:/,/^$/s/^  \([a-z-]*\) .*/\1/p' <<<"$text"); do
    if [ "$below" != help ]; then help "$@" "$below"; fi
  done
}
help >"$out/help.txt"

# A single node of the previous release is upgraded, which makes it create its cluster key, and holds the version.
start_previous() {
  local program=("${java[@]}" "${flags[@]}" -jar "$previous_jar")
  start "$@"
}
start_previous 1
ready 1
bucket 1 events "$index_of_times"
write_events old 1
await shows 1 '/v1/kv/events?index=time&equals=login' old-3
stop 1
start 1
ready 1
await gramme cluster hold-version --url "$(url 1)"
stop 1
keep held "$work/n1" "${directory_listing[@]}"
holds held '^version held'

# Once the version has risen, the index is rebuilt. The node is killed as soon as its catalogue says so.
start 1
ready 1
cp "$work/n1/buckets" "$work/buckets"
gramme cluster raise-version --url "$(url 1)" &>/dev/null || true &
raising=$!
is_rebuilding() { ! cmp -s "$work/n1/buckets" "$work/buckets"; }
await is_rebuilding
crash 1
wait $raising
keep rebuilding "$work/n1" "${directory_listing[@]}"
holds rebuilding '^version V1_0' '^index time .* order=REBUIL'

# An erasure sets a watermark, and leaves files with the clean mark.
start 1 --collect-after 2
ready 1
write_events new 1
delete 1 events/old-1
await gramme erase --url "$(url 1)"
stop 1
keep erased "$work/n1" "${directory_listing[@]}"
keep_files erased "$work/n1"
holds erased '^erased before=[1-9]' '^index time .* order=INSTANTS'
holds erased-files '^cluster key ' '^clean file '
rm -r "$work/n1"

# A secured ring of four nodes in three sites, of which the fourth has joined later, and purged tombstones.
export GRAMME_KEY=$work/admin.key GRAMME_CLUSTER_KEY_FILE=$work/cluster.key
(umask 077 && head -c 32 /dev/urandom >"$GRAMME_CLUSTER_KEY_FILE")
members=n1=127.0.0.1:24811/east,n2=127.0.0.1:24812/west,n3=127.0.0.1:24813/north
peers=(-- "--members $members" "--members $members" "--members $members" "--seeds 127.0.0.1:24811 --zone east")
replicas=3
sites=(--zone-round-trip 20ms)
for n in 1 2 3; do start $n --collect-after 2; done
for n in 1 2 3; do ready $n; done
gramme key init --data "$work/n1" --out "$GRAMME_KEY"
for n in 2 3; do await answers $n /v1/keys 200; done
for name in shop removed; do
  gramme key add $name --bucket 'carts,team-*,orders/ann-*' --right read,write --requests-per-second 500 --url "$(url 2)" >/dev/null
done
signing=$(gramme key add tables --right read,write,admin --bucket '*' --dynamodb --url "$(url 1)")
eval "$(grep '^AWS_' <<<"$signing")"
await shows 1 /v1/keys '"shop"'
await shows 3 /v1/keys '"removed"'
gramme key add worker --bucket orders,carts --right read --bucket stats --right read,write --url "$(url 1)" >/dev/null
gramme key grant worker --bucket 'reports-*' --right write --url "$(url 1)"
gramme key rotate shop --url "$(url 1)" >/dev/null
gramme key remove removed --url "$(url 3)"
bucket 1 latest '{"conflictPolicy":"last-write-wins","w":3}'
bucket 2 sessions '{"ttlSeconds":300000000}'
bucket 3 newest '{"resolve":"latest"}'
bucket 1 profiles '{"conflictPolicy":"merge"}'
bucket 1 counters '{"conflictPolicy":"merge"}'
bucket 2 accounts '{"consistency":"strong"}'
bucket 3 orders '{"records":true,"indexes":{"city":["/city","/total"]}}'
bucket 1 bank '{"consistency":"strong"}'
bucket 2 ledger '{"consistency":"strong","changes":"history","shards":4}'
bucket 3 posts '{"conflictPolicy":"merge","changes":"keys","indexes":{"tag":["/tags/~*"]}}'
bucket 1 boards '{"conflictPolicy":"merge"}'
bucket 2 events "$index_of_times"
bucket 1 nearby '{"quorum":"local"}'
bucket 1 strict '{"quorum":"strict"}'
for quorum in strict sloppy; do bucket 1 relaxed '{"quorum":"'$quorum'","w":3}'; done
bucket 1 queues '{"records":true,"conflictPolicy":"last-write-wins"}'
bucket 1 ended '{"changes":"keys","w":3}'
table stock false '"StreamSpecification":{"StreamEnabled":true,"StreamViewType":"NEW_AND_OLD_IMAGES"},'
table visits true
table articles false '' KEYS_ONLY
start 4 --collect-after 2
await shows 1 /v1/cluster/plan '"n4"'
await gramme cluster commit --yes --watch --url "$(url 1)"
ready 4
for i in 1 2 3 4 5 6 7 8; do put 1 "plain/forgotten-$i" gone >/dev/null; delete 2 "plain/forgotten-$i"; done
await metric gramme_collection_keys -ge 8 1 2 3 4
for i in 1 2 3 4 5 6 7 8; do put 1 "dropped/$i" gone >/dev/null; done
gramme bucket drop dropped --yes --url "$(url 1)"
# These values can't be compressed, so their files are compacted once they are deleted. The other files keep their runs.
for i in 1 2 3; do head -c 1000000 /dev/urandom | put 1 "bulk/$i" @- >/dev/null; done
for i in $(seq 16); do put 1 "latest/overwritten-$i" "in an older run" >/dev/null; done

# While a member is down, expired values become stubs but are not purged.
stop 4
for i in 1 2 3 4 5 6 7 8; do put 1 "sessions/stub-$i?w=3" "$(many 'expired ' 50)" -H 'Gramme-Ttl: 1' >/dev/null; done
await metric gramme_value_reclaimed -ge 1 1
await metric gramme_value_reclaimed -ge 16 2 3

# After this restart everything is in the partitions' files. From here on no tombstones are purged.
for n in 1 2 3; do stop $n; done
for n in 1 2 3 4; do start $n --collect-after 0; done
for n in 1 2 3 4; do ready $n; done
for n in 1 2; do await answers $n '/v1/kv/orders?index=city&equals=Rome' 200; done
for n in 1 2; do await answers $n /v1/kv/accounts/none 404; done
gramme delete bulk --all --yes --url "$(url 2)"
# These keys are deleted before their bucket becomes strong, so their next writes keep a pre-consensus history.
for key in converted/{early,late}-{1..4}; do put 1 "$key?w=3" plain >/dev/null; delete 1 "$key?w=3"; done
bucket 1 converted '{"consistency":"strong"}'
write early 1 2
for i in 1 2 3 4; do put 1 "sessions/future-stub-$i" "$(many 'not expired ' 50)" >/dev/null; done
# This item is so large that its index entry gets a projection.
dynamodb 1 PutItem '{"TableName":"articles",
  "Item":{"id":{"S":"a"},"nr":{"N":"1"},"city":{"S":"Rome"},"text":{"S":"'"$(many 'long ' 500)"'"}}}'
# The first node owns this document, which is so large that later changes are logged as deltas.
patch 1 'counters/large?w=3' '{"set":{"/text":"'"$(many 'large ' 1000)"'"}}'
# The first node owns this key. Its run records so many tombstones as a stretch.
await queue mail put 301 ',"text":"job"'
await queue mail delete 300
neighbours=$(partitions 'noise/[1-600]' | grep -nx "$(partitions queues/mail)" | cut -d : -f 1)
for i in $(seq 16); do put 1 "latest/overwritten-$i" "in a newer run" >/dev/null; done
bucket 1 ended '{"changes":"none","w":0}'
put 1 "bytes/large" "$(many 'so large that a backup reads only what has changed beside it ' 2000)" >/dev/null
sleep 2 # until the second of "for a second" is over
await metric gramme_index_debts -eq 0 1 2 3 4

# Both locations get chains of increments, which add some states and replace others.
printf %s 'a key for fixtures, not a secret' | base64 >"$work/backup.key"
chmod 600 "$work/backup.key"
for round in 1 2 3; do
  for i in $(seq 16); do put 1 "latest/between-backups-$i" "change $round" >/dev/null; done
  await gramme backup --to "$work/backup" --url "$(url 1)"
  await gramme backup --to "$work/encrypted" --consistent --encryption-key-file "$work/backup.key" --url "$(url 1)"
done
keep encrypted "$work/encrypted" $backup_listing "$work/backup.key"
# A snapshot would wait for the transactions to end.
back_up_locks() {
  local status=0
  start_transactions 4
  gramme backup --to "$work/backup" --no-snapshot --url "$(url 1)" || status=$?
  stop_transactions 4
  [ "$status" = 0 ] && keep backup "$work/backup" $backup_listing && grep -q ' | locked ' "$out/backup.txt"
}
await back_up_locks
curl -sf "$(url 1)/q/openapi" >"$out/openapi.yaml"
curl -sf "$(url 1)/q/metrics" | grep '^gramme_' | grep -v '_bucket{.*le="[0-9]' | sort >"$out/metrics.txt"

# After another clean shutdown, and when the files are compacted, all that follows is in the log only, with hints for the
# fourth node, and at last for the third. Without these two, a background delete has to wait, and so do the updates of
# index entries that both of them own. So do the changes of such shards, and the locks of transactions with such records.
stop 1
start 1 --collect-after 0
ready 1
is_compacted() { [ "$(du -sk "$work/n1/partitions" | cut -f 1)" -lt 900 ]; }
await is_compacted
crash 4
write late 1 2
# The next run in the queue's partition gets pages of digests and of traits, because only zip compresses these values.
head -c 5000 /dev/urandom >"$work/noise"
for i in $neighbours; do put 1 "noise/$i" "@$work/noise" >/dev/null; done
# The second of two large siblings is logged as a delta.
for i in 1 2 3 4 5 6 7 8; do
  for item in milk bread; do put 1 "carts/large-$i" "$(many "$item " 1000)" >/dev/null; done
done
start_transactions 16
crash 3
stop_transactions 16
for i in $(seq 32); do put 1 "orders/pending-$i/2026-02-01" '{"city":"City '$i'","total":1}' >/dev/null; done
send -o /dev/null -X DELETE "$(url 1)/v1/kv/plain?prefix=late"
await shows 1 /v1/deletes/plain waitingFor
for i in $(seq 16); do offer 1 "ledger/unpublished-$i" '{"sum":1}'; done
for i in $(seq 16); do patch 1 "posts/unannounced-$i" '{"set":{"/title":"News"}}'; done
for n in 1 2; do patch $n counters/large '{"increment":{"/visits":1}}'; done
crash 1
keep killed "$work/n1" "${directory_listing[@]}"
keep_files killed "$work/n1"
# The crash may leave no lock behind. The node may own no item of a table, whose bucket has a new name each time.
by_chance=(' | locked ' '^dynamodb.stock' '^dynamodb.visits')
if ! (holds killed "${by_chance[@]}") 2>/dev/null && [ "${ATTEMPT:=1}" -lt 3 ]; then
  echo "make.sh: by chance, the first node has no lock, or no item of a table; starting over" >&2
  crash 2
  rm -r "$work"
  ATTEMPT=$((ATTEMPT + 1)) exec "$0" "$@"
fi
start 1 --collect-after 0
ready 1
stop 1
crash 2
keep closed "$work/n1" "${directory_listing[@]}"

# The storage notices a missing file when it is opened, and remembers that its partition is damaged. It also
# remembers that the other partitions were only copied.
cp -r "$work/n1" "$work/copy"
files=("$work"/copy/partitions/*.mv)
rm "${files[0]}"
"${java[@]}" -cp "$classes" "${directory_listing[0]}" "$work/copy" n1 >/dev/null
keep damaged "$work/copy" "${directory_listing[@]}"

# A new cluster evicts a member automatically, on the proposal of the first node. It has no sites, because a site's only
# owner of a key can't be evicted.
rm -r "$work"/n[1-4]
sites=()
for n in 1 2 3 4; do
  peers[n]="--members $members,n4=127.0.0.1:24814/east"
  start $n --evict-after 15s
done
for n in 1 2 3 4; do ready $n; done
bucket 1 strict '{"quorum":"strict"}'
await metric gramme_partitions_lacking -eq 0 1 2 3 4
crash 4
for n in 1 2 3; do await metric gramme_ring_version -eq 2 $n; done
stop 1
for n in 2 3; do crash $n; done
keep evicted "$work/n1" "${directory_listing[@]}"

git -C "$released" archive -9 -o "$out/deployment.zip" "$commit" \
  .ci/release .dockerignore LICENSE deploy gramme pom.xml src/main/docker src/main/packages

holds killed '^pending update #orders.*pending-'
holds killed "${by_chance[@]}" '^hints for n3' '^hints for n4' '^resent/late' '^converted/late.* past='
holds killed '^counters/large .*"visits":2}'
holds killed-files '^delta of carts/large-' '^delta of counters/large'
holds killed '^pending update #changes.*unannounced-.* value=[^ ]'
holds closed '^version V1_0' '^erased .* started=[1-9]' '^drop of dropped .* DONE' '^index time .* order=INSTANTS'
holds closed '^cluster ' '^queues/mail/301 ' '^noise/' '^format of n2'
holds closed '^bucket strict .* quorum=strict' '^bucket orders .* check='
holds evicted '^ring 2 ' '^evicted n4 .* automatic=true'
holds messages '^AbsenceRequest ' '^FatalError ' '^EvictionQuestion ' '^EvictionAnswer ' '^ReplicaPut ' '^Sync '
holds messages '^StoragePoll ' '^LinkProbe ' '^LinkProbeReply ' '^Ack ' '^CoordinatePut ' '^VersionReport ' '^Hinted '
holds backup '^#dynamodb.articles.* value=[^ ]' '^bucket .*"quorum":"strict"'
holds damaged '^damaged partition'
holds encrypted '^access key .* signs='
for name in closed encrypted; do holds $name '^access key .* worker .* and .* and '; done
for name in backup encrypted; do holds $name '^setup ' '^grant worker .* and .* and ' '^partition .*\[.*,.*,.*]'; done
for name in killed closed backup encrypted; do
  holds $name type=gramme/stub ' | resent .* replaced=true' ' | resent .* replaced=false'
  holds $name '^converted/.* | plain past=' '^counters/.* | resent '
  holds $name '^#conditions/' '^profiles/.* format=3 ' '^boards/.* format=3 ' '^#events#time' ';since=[1-9]'
  holds $name '^#/.* value=[0-9]*+[0-9a-f]' # a marker that covers other partitions
done
unzip -qt "$out/closed.zip" marks buckets.copy
unzip -qt "$out/evicted.zip" automatic-change

rm -rf "$fixtures"
mv "$out" "$fixtures"
sed -i -E "s/^([|] ${version%.0} ([|] [0-9]+ )+[|]) [a-z0-9 ]+ [|]$/\1 $commit |/" "$formats_page"
sed -i '/^This version is not released yet[.]$/,+1 d' "$root/CHANGELOG.md"
grep -q "| $commit |" "$formats_page" || fail "the fixtures are recorded, but formats.md has no place for $commit"
rm -r "$work"
