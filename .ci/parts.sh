# shellcheck shell=bash
# What .ci/run and .ci/nightly share: they install programs, and run and time their parts.

script=${0##*/}
skipped=77 # the exit code of a part that could not check anything

# Without inlining in go-redis, it and each package that reaches its client compile in about half the time.
GOFLAGS="$(go env GOFLAGS) -gcflags=github.com/redis/go-redis/v9=-l"
export GOFLAGS

need_browser() { command -v google-chrome >/dev/null || .ci/install chromium:chromium; }

need_programs() {
  need_browser
  .ci/install make:make redis-server:redis-server
  SIMRUN_PYTHON=$(.ci/packages)
  SIMRUN_SERVERS=$(.ci/servers)
  SIMRUN_GRADLE=$(.ci/gradle)
  export SIMRUN_PYTHON SIMRUN_SERVERS SIMRUN_GRADLE
}

# Prints the busy seconds of all cores, on Linux. The shell's own count lacks the interpreters, which end after their parents.
cpu_seconds() {
  [ ! -r /proc/stat ] || awk -v hz="$(getconf CLK_TCK)" '$1 == "cpu" { printf "%.0f", ($2 + $3 + $4 + $7 + $8) / hz }' /proc/stat
}

# Runs each part, also after a failure, and exits. The part KIND-NAME calls the function KIND with NAME.
run_parts() { # COMMAND_TO_REPEAT PART...
  local part cpu status took line summary='' code=0
  set +e # a part that fails ends only its subshell
  for part in "${@:2}"; do
    SECONDS=0 cpu=$(cpu_seconds)
    (set -e; "${part%%-*}" "${part#*-}") # not in a condition, where bash would ignore -e
    status=$?
    took="${SECONDS}s${cpu:+, $(($(cpu_seconds) - cpu))s of CPU time on this machine}"
    case $status in
    0) line="ok $part ($took)" ;;
    "$skipped") line="SKIPPED $part; it checked nothing" ;;
    *) line="FAIL $part ($took); repeat it with: $1 $part" code=1 ;;
    esac
    echo "$script: $line"
    summary+=$'\n'"  $line"
  done
  [ $# -le 2 ] || echo "$script: all parts:$summary"
  exit $code
}
