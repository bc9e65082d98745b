#!/usr/bin/env bash
# Makes the fixtures in the directory 3c9524ec beside this script with the program of that commit:
#
#   git worktree add --detach ../released 3c9524ec && ../released/gramme --version     # builds it
#   src/test/resources/released/make.sh ../released
#
# This takes three minutes, and needs the ports 23601 to 23614 of loopback, git, curl 7.75 or later, zip and unzip.
# The fixtures of 8d6e875 are from the script in commit 85476ebd, those of 4312e567 from the one in 976330dd, those of
# 976330dd from the one in 70e39fcb, and those of 70e39fcb from the one in 3c9524ec.
set -eu
unset CDPATH

released=$(cd "$1" && pwd)
here=$(cd "$(dirname "$0")" && pwd)/3c9524ec
mkdir -p "$here"
work=$(mktemp -d)
export JAVA_HOME=$("$released/gramme" jdk)
export GRAMME_JAVA_OPTS="-Xmx256m -XX:TieredStopAtLevel=1"
gramme() { "$released/gramme" "$@"; }
export GRAMME_KEY=$work/admin.key
curl() { command curl -H "Authorization: Bearer $(cat "$GRAMME_KEY")" "$@"; }

declare -A pid
stop_all() { for each in "${pid[@]}"; do kill -9 "$each" 2>/dev/null || true; done; }
trap stop_all EXIT

members=n1=127.0.0.1:23611/east,n2=127.0.0.1:23612/west,n3=127.0.0.1:23613/north
peers=(-- "--members $members" "--members $members" "--members $members" "--seeds 127.0.0.1:23611 --zone east")
url() { echo "http://127.0.0.1:2360$1"; }

# start NUMBER FLAGS...
start() {
  local n=$1
  shift
  # shellcheck disable=SC2086
  "$released/gramme" server --node-id "n$n" --cluster released --partitions 8 --replicas 3 --loops 1 --data "$work/n$n" \
    --dynamodb --zone-round-trip 20ms --http "127.0.0.1:2360$n" --bridge "127.0.0.1:2361$n" ${peers[$n]} "$@" \
    >>"$work/n$n.out" 2>&1 &
  pid[$n]=$!
}
ready() { until command curl -sf -o /dev/null "$(url "$1")/q/health/ready"; do sleep 0.2; done; }
stop() { kill "${pid[$1]}"; wait "${pid[$1]}" || true; unset "pid[$1]"; }
crash() { kill -9 "${pid[$1]}"; wait "${pid[$1]}" || true; unset "pid[$1]"; }
metric() { curl -s "$(url "$1")/q/metrics" | sed -n "s/^$2[^ ]* //p" | awk '{ sum += $1 } END { print int(sum) }'; }

# put NODE BUCKET/KEY VALUE CURL-FLAGS...: prints the context
put() {
  local to=$1 key=$2 value=$3
  shift 3
  curl -sf -o /dev/null -D - -X PUT --data-binary "$value" -H 'Content-Type: text/plain' "$@" "$(url "$to")/v1/kv/$key" |
    tr -d '\r' | sed -n 's/^gramme-context: //Ip'
}
delete() { curl -sf -X DELETE "$(url "$1")/v1/kv/$2"; }
bucket() { curl -sf -o /dev/null -X PUT -H 'Content-Type: application/json' -d "$3" "$(url "$1")/v1/buckets/$2"; }
patch() { curl -sf -X PATCH -H 'Content-Type: application/json' -d "$3" "${@:4}" "$(url "$1")/v1/kv/$2"; }
# dynamodb NODE OPERATION JSON
dynamodb() {
  command curl -sf -o /dev/null --aws-sigv4 aws:amz:local:dynamodb --user "$AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY" \
    -H 'Content-Type: application/x-amz-json-1.0' -H "X-Amz-Target: DynamoDB_20120810.$2" -d "$3" "$(url "$1")/"
}
# table NAME IS-ALWAYS-WRITABLE [MORE-FIELDS]
table() {
  dynamodb 1 CreateTable '{"TableName":"'"$1"'","BillingMode":"PAY_PER_REQUEST",'"${3-}"'
    "Tags":[{"Key":"gramme:always-writable","Value":"'"$2"'"}],
    "AttributeDefinitions":[{"AttributeName":"id","AttributeType":"S"},{"AttributeName":"nr","AttributeType":"N"},
      {"AttributeName":"city","AttributeType":"S"},{"AttributeName":"hits","AttributeType":"N"}],
    "KeySchema":[{"AttributeName":"id","KeyType":"HASH"},{"AttributeName":"nr","KeyType":"RANGE"}],
    "GlobalSecondaryIndexes":[{"IndexName":"by-city","KeySchema":[{"AttributeName":"city","KeyType":"HASH"}],
      "Projection":{"ProjectionType":"ALL"}},
      {"IndexName":"composite","Projection":{"ProjectionType":"ALL"},"KeySchema":[
        {"AttributeName":"city","KeyType":"HASH"},{"AttributeName":"nr","KeyType":"HASH"},
        {"AttributeName":"hits","KeyType":"RANGE"},{"AttributeName":"id","KeyType":"RANGE"}]}]}'
}
many() { printf "$1%.0s" $(seq "$2"); }

# write NAME NODE NODE: writes values of each kind, through both nodes, under keys with NAME in them
write() {
  local name=$1 a=$2 b=$3 context i
  for i in 1 2 3 4 5 6 7 8; do put "$a" "plain/$name-$i" "value $i of $name" >/dev/null; done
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
  curl -sf -X PATCH -H 'Gramme-Ttl: 315360000' "$(url "$b")/v1/kv/sessions/$name-renewed"
  put "$a" "newest/$name" "hidden" >/dev/null
  put "$b" "newest/$name" "shown" >/dev/null
  put "$a" "latest/$name" "beaten" >/dev/null
  put "$b" "latest/$name" "the last one wins" >/dev/null
  put "$a" "bytes/%00%FF%2F%25$name%0A" 'a key of any bytes' >/dev/null
  printf '\x00\x01\xfe\xff' | curl -sf -X PUT --data-binary @- "$(url "$b")/v1/kv/bytes/$name%E2%82%AC"
  put "$a" "bytes/$name-empty" '' >/dev/null
  put "$a" "bytes/$name-big" "$(many 'big ' 2000)" >/dev/null
  # The first node owns half of the partitions, so one key of a kind would not be enough.
  for i in 1 2 3; do
    write_document "$name-$i" "$a" "$b"
    write_strong_keys "$name-$i" "$a" "$b"
    write_records "$name-$i" "$a" "$b"
    write_items "$name-$i" "$a" "$b"
    write_streamed_keys "$name-$i" "$a" "$b"
    put "$b" "nearby/$name-$i" "with a local quorum" >/dev/null
  done
}

write_document() {
  local key=profiles/$1 a=$2 b=$3 context name
  patch "$a" "$key" '{"set":{"/name":"Ann"},"add":{"/items":["tea","milk"]},"increment":{"/visits":1}}'
  context=$(curl -sf -o /dev/null -D - "$(url "$a")/v1/kv/$key" | tr -d '\r' | sed -n 's/^gramme-context: //Ip')
  # Two clients have read the same document, and each writes it back with another name.
  for name in Anna Anne; do
    curl -sf -X PUT -H 'Content-Type: application/json' -H "Gramme-Context: $context" \
      -d '{"items":["tea","milk"],"name":"'$name'","visits":1}' "$(url "$a")/v1/kv/$key"
  done
  patch "$b" "$key" '{"add":{"/items":["jam"]},"discard":{"/items":["tea"]},"increment":{"/visits":2.5}}' \
    -H 'Idempotency-Key: counts once'
}

write_strong_keys() {
  local key=accounts/$1 a=$2 b=$3
  put "$a" "$key" '{"seats":2}' -H 'If-None-Match: *' >/dev/null
  patch "$b" "$key" '{"if":{"/seats":{"atLeast":1}},"increment":{"/seats":-1}}' -H 'Idempotency-Key: sold once'
  put "$a" "$key-deleted" 'soon gone' >/dev/null
  delete "$b" "$key-deleted"
  # The value is stored outside the runs, and the log has only deltas for the refused write.
  put "$a" "$key-large" "$(many 'large ' 3000)" >/dev/null
  put "$b" "$key-large" refused -H 'If-None-Match: *' -H 'Idempotency-Key: refused' >/dev/null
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
  curl -sf -o /dev/null -H "Idempotency-Key: transfer of $1" "$(url "$b")/v1/transactions" -d '[
    {"op":"patch","bucket":"ledger","key":"'$1'-ann","json":{"increment":{"/sum":-5}}},
    {"op":"put","bucket":"ledger","key":"'$1'-bob","json":{"sum":5}}]'
  patch "$a" "posts/$1" '{"append":{"/tags":["tea","jam"]}}'
  patch "$b" "posts/$1" '{"append":{"/tags":["tea"]}}'
}

# start_transactions CLIENTS: each client keeps its own keys locked most of the time, through the third node
start_transactions() {
  local operations client i
  for client in $(seq "$1"); do
    operations=
    for i in $(seq 10); do operations+=',{"op":"put","bucket":"bank","key":"'$client-$i'","json":{"sum":1}}'; done
    while true; do curl -s -o /dev/null -d "[${operations#,}]" "$(url 3)/v1/transactions" || true; done &
    pid[client$client]=$!
  done
  until curl -sf -o /dev/null "$(url 1)/v1/kv/bank/$1-1"; do sleep 0.1; done
}
stop_transactions() { for client in $(seq "$1"); do crash "client$client"; done; }

# list DIRECTORY CLASS ARGUMENTS...: lists a copy of the directory, because opening changes it
list() {
  cp -r "$1" "$work/listed"
  "$JAVA_HOME/bin/java" -cp "$classes" "$2" "$work/listed" "${@:3}"
  rm -r "$work/listed"
}

# keep NAME DIRECTORY CLASS ARGUMENTS...: packs the directory, and lists it
keep() {
  rm -f "$here/$1.zip"
  (cd "$2" && zip -q -r -9 -X "$here/$1.zip" . -x lock '*.spare')
  list "${@:2}" >"$here/$1.txt"
}

# The listing classes as they were when these fixtures were added: later ones may need classes that the released program
# does not have.
mkdir "$work/classes" "$work/sources"
root=$(git -C "$here" rev-parse --show-toplevel)
added=$(git -C "$here" log --diff-filter=A --format=%h -1 -- killed.zip)
parent=tools
if [ -z "$(git -C "$root" ls-tree "${added:-HEAD}" src/test/java/dev/gramme/tools)" ]; then parent=cli; fi
for file in project/released/{Listing,Release}.java "$parent"/backup/{Archives,BackupListing}.java \
  protocol/codec/MessageListing.java; do
  path=src/test/java/dev/gramme/$file
  copy=$work/sources/${file##*/}
  if [ -n "$added" ]; then git -C "$root" show "$added:$path"; else cat "$root/$path"; fi >"$copy"
done
classes="$work/classes:$released/target/quarkus-app/app/gramme.jar:$released/target/quarkus-app/lib/main/*"
"$JAVA_HOME/bin/javac" -proc:none -d "$work/classes" -cp "$classes" "$work"/sources/*.java \
  "$released/src/test/java/dev/gramme/protocol/codec/RandomMessages.java"
"$JAVA_HOME/bin/java" -cp "$classes" dev.gramme.protocol.codec.MessageListing >"$here/messages.txt"

# Prints the help of a command and of those below it.
help() {
  local text below
  text=$(GRAMME_JAVA_OPTS="$GRAMME_JAVA_OPTS -Dpicocli.usage.width=300" gramme "$@" --help)
  printf '%s\n' "\$ gramme${*:+ $*} --help" "$text"
  for below in $(sed -n '/^Commands:/,/^$/s/^  \([a-z-]*\) .*/\1/p' <<<"$text"); do
    if [ "$below" != help ]; then help "$@" "$below"; fi
  done
}
help >"$here/help.txt"

# A secured ring of four nodes in three sites, of which the fourth has joined later, and purged tombstones.
for n in 1 2 3; do start $n --collect-after 2; done
for n in 1 2 3; do ready $n; done
gramme key init --data "$work/n1" --out "$GRAMME_KEY"
for n in 2 3; do until curl -sf -o /dev/null "$(url $n)/v1/keys"; do sleep 0.2; done; done
for name in shop removed; do
  gramme key add $name --bucket 'carts,team-*,orders/ann-*' --right read,write --requests-per-second 500 --url "$(url 2)" >/dev/null
done
signing=$(gramme key add tables --right read,write,admin --bucket '*' --dynamodb --url "$(url 1)")
eval "$(grep '^AWS_' <<<"$signing")"
gramme key rotate shop --url "$(url 1)" >/dev/null
gramme key remove removed --url "$(url 3)"
bucket 1 latest '{"conflictPolicy":"last-write-wins","w":3}'
bucket 2 sessions '{"ttlSeconds":300000000}'
bucket 3 newest '{"resolve":"latest"}'
bucket 1 profiles '{"conflictPolicy":"merge"}'
bucket 2 accounts '{"consistency":"strong"}'
bucket 3 orders '{"records":true,"indexes":{"city":["/city","/total"]}}'
bucket 1 bank '{"consistency":"strong"}'
bucket 2 ledger '{"consistency":"strong","changes":"history","shards":4}'
bucket 3 posts '{"conflictPolicy":"merge","changes":"keys","indexes":{"tag":["/tags/~*"]}}'
bucket 1 nearby '{"quorum":"local"}'
bucket 1 ended '{"changes":"keys","w":3}'
table stock false '"StreamSpecification":{"StreamEnabled":true,"StreamViewType":"NEW_AND_OLD_IMAGES"},'
table visits true
start 4 --collect-after 2
until gramme cluster commit --yes --watch --url "$(url 1)"; do sleep 0.5; done
ready 4
for i in 1 2 3 4 5 6 7 8; do put 1 "plain/forgotten-$i" gone >/dev/null; delete 2 "plain/forgotten-$i"; done
until [ $(($(metric 1 gramme_collection_keys) + $(metric 2 gramme_collection_keys) + $(metric 3 gramme_collection_keys) + $(metric 4 gramme_collection_keys))) -ge 8 ]; do sleep 0.5; done
# These values can't be compressed, so their files are compacted once they are deleted. The other files keep their runs.
for i in 1 2 3; do head -c 1000000 /dev/urandom | put 1 "bulk/$i" @- >/dev/null; done
for i in $(seq 16); do put 1 "latest/overwritten-$i" "in an older run" >/dev/null; done

# After this restart everything is in the partitions' files. From here on no tombstones are purged.
for n in 1 2 3 4; do stop $n; done
for n in 1 2 3 4; do start $n --collect-after 0; done
for n in 1 2 3 4; do ready $n; done
for n in 1 2; do until curl -sf -o /dev/null "$(url $n)/v1/kv/orders?index=city&equals=Rome"; do sleep 0.2; done; done
for n in 1 2; do until [ "$(curl -s -o /dev/null -w '%{http_code}' "$(url $n)/v1/kv/accounts/none")" = 404 ]; do sleep 0.2; done; done
gramme delete bulk --all --yes --url "$(url 2)"
write early 1 2
for i in $(seq 16); do put 1 "latest/overwritten-$i" "in a newer run" >/dev/null; done
bucket 1 ended '{"changes":"none","w":0}'
put 1 "bytes/large" "$(many 'so large that a backup reads only what has changed beside it ' 2000)" >/dev/null
sleep 2 # until the second of "for a second" is over
for n in 1 2 3 4; do until [ "$(metric $n gramme_index_debts)" = 0 ]; do sleep 0.2; done; done
gramme backup --to "$work/backup" --url "$(url 1)"
for i in $(seq 16); do put 1 "plain/between-backups-$i" "a change" >/dev/null; done
printf %s 'a key for fixtures, not a secret' | base64 >"$work/backup.key"
chmod 600 "$work/backup.key"
gramme backup --to "$work/encrypted" --consistent --encryption-key-file "$work/backup.key" --url "$(url 1)"
keep encrypted "$work/encrypted" "dev.gramme.$parent.backup.BackupListing" "$work/backup.key"
start_transactions 4
gramme backup --to "$work/backup" --url "$(url 1)"
stop_transactions 4
ls "$work/backup"/*/*.changes
curl -s "$(url 1)/q/openapi" >"$here/openapi.yaml"
curl -s "$(url 1)/q/metrics" | grep '^gramme_' | grep -v '_bucket{.*le="[0-9]' | sort >"$here/metrics.txt"
keep backup "$work/backup" "dev.gramme.$parent.backup.BackupListing"
grep -q ' | locked ' "$here/backup.txt"

# After another clean shutdown, and when the files are compacted, all that follows is in the log only, with hints for the
# fourth node, and at last for the third. Without these two, a background delete has to wait, and so do the updates of
# index entries that both of them own. So do the changes of such shards, and the locks of transactions with such records.
stop 1
start 1 --collect-after 0
ready 1
until [ "$(du -sk "$work/n1/partitions" | cut -f 1)" -lt 900 ]; do sleep 0.5; done
crash 4
write late 1 2
start_transactions 16
crash 3
stop_transactions 16
for i in 1 2 3 4 5 6 7 8; do put 1 "orders/pending-$i/2026-02-01" '{"city":"City '$i'","total":1}' >/dev/null; done
curl -sf -o /dev/null -X DELETE "$(url 1)/v1/kv/plain?prefix=late"
until curl -sf "$(url 1)/v1/deletes/plain" | grep waitingFor; do sleep 0.5; done
for i in $(seq 16); do put 1 "ledger/unpublished-$i" '{"sum":1}' >/dev/null; done
crash 1
keep killed "$work/n1" dev.gramme.project.released.Listing n1
grep -q '^pending update' "$here/killed.txt"
grep -q ' | locked ' "$here/killed.txt"
start 1 --collect-after 0
ready 1
stop 1
keep closed "$work/n1" dev.gramme.project.released.Listing n1

# The program itself, without its libraries, which each build has, and without the pages that show its API.
mkdir "$work/program"
cd "$released/target/quarkus-app"
cp -r quarkus-run.jar app quarkus "$work/program"
ls lib/*/*.jar | grep -v -e '-native-' -e '[.]native-' >"$work/program/libraries.txt"
cd "$work/program"
zip -q -d quarkus/generated-bytecode.jar 'META-INF/io.smallrye_smallrye-open-api-ui__jar/*'
# Many small classes pack better if their jars are not compressed.
for jar in app/*.jar quarkus/*.jar; do
  unzip -q "$jar" -d "$work/unpacked"
  rm "$jar"
  (cd "$work/unpacked" && zip -q -0 -r -X "$work/program/$jar" .)
  rm -r "$work/unpacked"
done
rm -f "$here/program.zip"
zip -q -r -9 -X "$here/program.zip" .
cd "$here"
rm -r "$work"
