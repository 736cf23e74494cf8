#!/usr/bin/env bash
# Times each command, and whole tests of some locks. It needs an idle Linux machine, whose CPU time it counts, and Python, Node and Java.
#
#	internal/dev/speed.sh [CHECKOUT...]    this checkout and the others, in turn
#	CASES='poller@300 expiry'              chooses some cases; a number is a lease in seconds, or a command's size
#	PATIENCE=10m                           stops Redisson, whose pings take hours in redisson@43200
set -euo pipefail
checkouts=()
for checkout in "$(dirname "$0")/../.." "$@"; do checkouts+=("$(realpath "$checkout")"); done
here=${checkouts[0]} locks=sim/internal/suites/bench/testdata/locks redsync=examples/peers/testdata/oldredsync
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$here"
python=$(.ci/packages) # it also installs the packages for Node
SIMRUN_PYTHON=${SIMRUN_PYTHON:-$python}
export SIMRUN_PYTHON SIMRUN_COST_FILE=$work/cost

# Older checkouts refuse an adapter that accepts "library".
mkdir "$work/redisson"
cp examples/testing/java/pom.xml "$work/redisson"
declared='"lease", Duration.ofSeconds(Long.parseLong(System.getenv("BENCH_LEASE")))'
sed 's/, "library")/), '"$declared/" examples/testing/java/PlainRedisson.java >"$work/redisson/PlainRedisson.java"

build() {
  local checkout=$1 bin=$2
  printf '{"Replace": {"%s": "%s", "%s": "%s"}}' {"$checkout","$here"}/$locks/locks_test.go {"$checkout","$here"}/$redsync/lock_test.go >"$work/overlay.json"
  go build -C "$checkout" -o "$bin/simrun" ./cmd/simrun
  go test -C "$checkout" -vet=off -c -o "$bin/gotest" ./examples/gotest
  go test -C "$checkout" -vet=off -c -o "$bin/locks" -overlay "$work/overlay.json" "./$locks"
  go test -C "$checkout/examples/peers" -vet=off -c -o "$bin/redsync" -overlay "$work/overlay.json" "./${redsync#*/peers/}"
  (cd "$bin" && go mod init example.com/shop && ./simrun new go) >/dev/null 2>&1
  go mod edit -C "$bin/locktest" -replace "github.com/lockchaos/simrun=$checkout"
  go test -C "$bin/locktest" -mod=mod -vet=off -c -o "$bin/starter"
}

# Older checkouts have no test in stages.
test_lock() { # LOCK FLAG...
  if ./simrun test -h 2>/dev/null | grep -q stages; then ./simrun test "$@"; else ./simrun all -strategy "$@"; fi
}

starter() { # FILE FLAG...
  local folder=$work/starter-$1
  if [ ! -d "$folder" ]; then
    "$work/0/simrun" new "$1" -out "$folder/"
    ln -s "$here/examples/testing/node/node_modules" "$folder"
    cp -n "$here/examples/testing/java/pom.xml" "$folder" || true
  fi
  test_lock "$folder/$1" "${@:2}"
}

play() { # CASE CHECKOUT
  export BENCH_LEASE=0
  [[ $1 != *@* ]] || BENCH_LEASE=${1#*@}
  case ${1%@*} in
  TestLock) ./gotest -test.run '^TestLock$' ;;
  broken-go) ./gotest -test.run '^TestHasty$' -broken ;;
  broken-*) starter "${1#*-}" -max-work 1m ;; # the starters do not renew
  go-starter) ./starter ;;
  lock.py | lock.mjs | Lock.java) starter "$1" ;;
  spec) sed "s/^lease:.*/lease: ${BENCH_LEASE}s/" "$here/$locks/../renews.yaml" >lock.yaml && test_lock lock.yaml ;;
  subscriber) ./locks -test.run TestSubscriber ;;
  poller) ./locks -test.run TestPoller ;;
  processes) (cd "$2/$locks" && "$OLDPWD/locks" -test.run TestPoller -simrun.processes) ;;
  short-wait) ./simrun all -strategy "$here/$locks/../short_wait.py" ;;
  lock-out) ./locks -test.run TestLockOut ;;
  UsedOnce | Rename) ./locks -test.run "^Test$1\$" ;;
  OldRedsync) ./redsync ;;
  redis-py) ./simrun all -strategy "$here/examples/testing/python/libraries/redis_py.py" ;;
  redlock) ./simrun all -strategy "$here/examples/testing/node/libraries/redlock.mjs" ;;
  spring) ./simrun all -strategy "$here/examples/testing/java/SoundSpring.java" ;;
  redisson) timeout "${PATIENCE:-10m}" ./simrun all -strategy "$work/redisson/PlainRedisson.java" ;;
  expiry) ./simrun -scenario expiry ;;
  *) play_command "${1%@*}" "${1#*@}" ;;
  esac
}

# report, check and diff read the results of run, and merge those of shards, at the same size.
play_command() { # NAME SIZE
  case $1 in
  run) ./simrun core -seeds "$2" -out "run-$2" ;;
  report) ./simrun report "run-$2" ;;
  check) ./simrun check "run-$2"/*/*/history.jsonl ;;
  diff) ./simrun diff "run-$2" "run-$2" ;;
  shards) ./simrun core -seeds "$2" -shard 1/2 -out "shards-$2" && ./simrun core -seeds "$2" -shard 2/2 -out "shards-$2" ;;
  merge) ./simrun merge "shards-$2" ;;
  live) ./simrun partition -strategy guarded -mode live -seeds "$2" ;;
  explore) ./simrun explore -strategy watchdog -runs "$2" ;;
  shrink) ./simrun new gc-pause -out "$2.yaml" && sed -i "s/^clients:.*/clients: $2/" "$2.yaml" && ./simrun shrink "$2.yaml" -strategy watchdog -out "small-$2.yaml" ;;
  risk) ./simrun risk -work 5s -every 24h -pause 1s..20s -seeds "$2" ;;
  margin) ./simrun margin gc-pause -strategy watchdog -vary pause.for -lease "$2s" ;;
  curves) ./simrun curves expiry -seeds "$2" ;;
  core) ./simrun curves core -lease "$2s" -work "20ms..$(($2 * 2 / 3))s" -cap "$(($2 * 2))s" -out "core-$2" ;;
  choose) ./simrun choose -work "20ms..$2s" -thresholds "pause=3s,outage=3s,wait=15s,hang=$(($2 + 15))s" -out "choose-$2" ;;
  *) echo "speed: no case $1" >&2 && return 2 ;;
  esac
}

# The interpreters' forks are nobody's children, so the shell's own times would miss them.
clocks() { awk -v wall="$EPOCHREALTIME" '/^cpu /{printf "%.2f %s\n", ($2+$3+$4+$7+$8)/100, wall}' /proc/stat; }

# An older checkout writes none.
counts() { awk '{r+=$1; c+=$2; s+=$3} END{if (NR) printf "%5d runs %7d commands %5d client starts", r, c, s}' "$SIMRUN_COST_FILE"; }

for i in "${!checkouts[@]}"; do build "${checkouts[i]}" "$work/$i"; done
commands=({run,report,check,diff,shards,merge}@{5,100} live@{1,8} explore@{100,2000} shrink@{3,12} risk@{20,400} margin@{10,300} curves@{5,50} core@{6,60} choose@{2,60})
tests=(broken-{go,lock.py,lock.mjs,Lock.java} go-starter lock.py lock.mjs Lock.java TestLock UsedOnce Rename OldRedsync)
# The other cases of play run only by name, so that these take less than half an hour.
cases=(expiry "${commands[@]}" "${tests[@]}" {spec,subscriber}@{30,300} processes@300)
for name in ${CASES:-${cases[*]}}; do
  for i in "${!checkouts[@]}"; do
    : >"$SIMRUN_COST_FILE"
    before=$(clocks) code=0
    (cd "$work/$i" && play "$name" "${checkouts[i]}" >output 2>&1) || code=$?
    [ "$code" != 124 ] || { echo "$name was stopped unfinished in ${checkouts[i]}:" && code=0; }
    [ "$code" -le 1 ] || { cat "$work/$i/output" >&2; exit "$code"; }
    echo "$before $(clocks)" | awk -v name="$name" -v counts="$(counts)" -v where="${checkouts[i]}" \
      '{printf "%-16s %6.1f s of CPU %6.1f s of wall time %48s  %s\n", name, $3-$1, $4-$2, counts, where}'
  done
done
