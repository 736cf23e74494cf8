#!/usr/bin/env bash
# Fuzzes what reads foreign text, each part for as long as $FUZZTIME says (10m).
# Go keeps an input that fails in testdata/fuzz, and every go test runs it again.
# A part that fails does not stop the others.
#
#	internal/dev/fuzz.sh [NAME...]    such as reports/FuzzRead; without one, all
#	internal/dev/fuzz.sh --list       prints the names
set -euo pipefail
cd "$(dirname "$0")/../.."

fuzz() { # PACKAGE NAME
  # To make inputs smaller would take most of the time.
  go test "$1" -tags ci -vet=off -run '^$' -fuzz "^$2\$" -fuzztime "${FUZZTIME:-10m}" -fuzzminimizetime 1s | grep -v '^fuzz: elapsed'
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
