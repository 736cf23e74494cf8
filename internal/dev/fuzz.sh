#!/usr/bin/env bash
# Fuzzes what reads foreign text, each part for as long as $FUZZTIME says (10m).
# Go keeps an input that fails in testdata/fuzz, and every go test runs it again.
#
#	internal/dev/fuzz.sh [NAME...]    such as reports/FuzzRead; without one, all
set -euo pipefail
cd "$(dirname "$0")/../.."

all=$(grep -r --include='*_test.go' '^func Fuzz' . | sed -E 's|^\./(.*)/[^/]*:func (Fuzz[A-Za-z]*).*|\1/\2|' | sort)
for name in ${*:-$all}; do
  grep -qxF "$name" <<<"$all" || { echo "fuzz.sh: there is no $name; there are:" $all >&2; exit 2; }
  package=./${name%/*} name=${name##*/}
  echo "$package $name"
  # To make inputs smaller would take most of the time.
  go test "$package" -run '^$' -fuzz "^$name\$" -fuzztime "${FUZZTIME:-10m}" -fuzzminimizetime 1s | grep -v '^fuzz: elapsed'
done
