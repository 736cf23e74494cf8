#!/usr/bin/env bash
# Rewrites the generated files. Read the diff afterwards.
#
#	internal/dev/generate.sh [STEP...]    without a step, all of them
set -euo pipefail
cd "$(dirname "$0")/../.."

# Later steps read what earlier ones write. Those from known on take minutes each.
steps=(schemas histories causes output tables known hashes pictures manual redis)

update() { go test -tags "${TAGS-ci}" -vet=off -count=1 -timeout=60m "$@" -update; }

schemas() { update ./scenarios ./reports/results ./internal/judge/check; }

# The histories of new recorded cases. To record a case again, remove its history first.
histories() { update ./sim/internal/suites/matrix -run TestRecordAgain; }

# The hits and near misses beside each defect and limit.
causes() { update ./internal/judge/cause -run 'TestRecorded$'; }

hashes() { SIMRUN_NIGHTLY='' update ./sim/internal/suites/library -run TestLibraryHolds; }

# The stored results, and the golden files of all that simrun prints.
output() {
  SIMRUN_NIGHTLY=small update ./sim/internal/cli -run 'Stored.*Current'
  TAGS='' update ./reports ./internal/report/{junit,picture,wording}
  SIMRUN_NIGHTLY=small update ./sim/internal/gotest ./sim/simtest
  SIMRUN_NIGHTLY=small update ./sim/internal/cli -run 'TestScripts|TestCurves|TestDiagram'
}

tables() { update ./sim/internal/cli -run TestTables; }

# The first seed of each violation of each reference lock.
known() { update ./sim/internal/suites/library -run TestKnownBreaches; }

pictures() { SIMRUN_NIGHTLY=full update ./sim/internal/cli -run TestPicturesOfTheDocs; }

# The output that the manual quotes. It needs redis-server, Python and Node.
manual() {
  SIMRUN_PYTHON=$(.ci/packages) SIMRUN_NIGHTLY=full update ./sim/internal/suites/manual -run TestCommands
  SIMRUN_NIGHTLY=full update ./examples/studies/redlock -run TestClaims
}

# The command tables, the transcripts and the list of differences. It installs the real servers.
redis() {
  SIMRUN_SERVERS=$(.ci/servers)
  export SIMRUN_SERVERS
  SIMRUN_NIGHTLY=full update ./sim/internal/suites/redisconformance -run TestCommandTables
  SIMRUN_NIGHTLY=full update ./sim/internal/suites/redisconformance
}

for step in "$@"; do
  [[ " ${steps[*]} " == *" $step "* ]] || { echo "generate: no step \"$step\"; choose from: ${steps[*]}" >&2; exit 2; }
done
[ $# -gt 0 ] || set -- "${steps[@]}"
for step in "$@"; do
  "$step"
done
