#!/usr/bin/env bash
# Fuzzes what reads foreign text, each part for as long as $FUZZTIME says (10m).
# Go keeps an input that fails in testdata/fuzz, and every go test runs it again.
# A part that fails does not stop the others.
#
#	internal/dev/fuzz.sh [NAME...]    such as reports/FuzzRead; without one, all
#	internal/dev/fuzz.sh --list       prints the names
set -euo pipefail
cd "$(dirname "$0")/../.."

# Go 1.26 sometimes reports the end of -fuzztime as a failure: https://go.dev/issue/75804.
# An input that fails or hangs has a message of its own.
only_time_ended=$'--- FAIL: Fuzz[A-Za-z]* \\([0-9.]+s\\)\n    context deadline exceeded\nFAIL\n'

fuzz() { # PACKAGE NAME
  local said code=0
  # To make inputs smaller would take most of the time.
  said=$(go test "$1" -vet=off -run '^$' -fuzz "^$2\$" -fuzztime "${FUZZTIME:-10m}" -fuzzminimizetime 1s | grep -v '^fuzz: elapsed') || code=1
  if [[ $said =~ $only_time_ended ]]; then
    echo "ok: no input failed before the time ended"
    return
  fi
  echo "$said"
  return $code
}

failed=0
all=$(grep -r --include='*_test.go' '^func Fuzz' . | sed -E 's|^\./(.*)/[^/]*:func (Fuzz[A-Za-z]*).*|\1/\2|' | sort)
[ "${1:-}" != --list ] || { echo "$all"; exit; }
for name in ${*:-$all}; do
  grep -qxF "$name" <<<"$all" || { echo "fuzz.sh: there is no $name; there are:" $all >&2; exit 2; }
  package=./${name%/*} name=${name##*/}
  echo "$package $name"
  fuzz "$package" "$name" || failed=1
done
exit $failed
