# Tests the lock on each change, and keeps the report. It builds simrun from source, and needs no Redis.
name: simrun
on: [push, pull_request]
permissions:
  contents: read
  # upload-sarif needs these two to show the findings in a pull request.
  actions: read
  security-events: write
jobs:
  lock:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    env:
      # Set both: the address from which you cloned simrun, and the commit to build.
      SIMRUN_REPOSITORY: ""
      SIMRUN_COMMIT: ""
    steps:
      - uses: actions/checkout@v7
      - name: Get simrun's source
        run: |
          git clone --quiet "${SIMRUN_REPOSITORY:?set it in this workflow}" .simrun
          git -C .simrun checkout --quiet --detach "${SIMRUN_COMMIT:?set it in this workflow}"
      - uses: actions/setup-go@v7
        with:
          go-version: "1.27" # with its latest fixes
          cache-dependency-path: .simrun/go.sum
      - run: GOWORK=off go install -C .simrun ./cmd/simrun
      - run: simrun test lock.yaml -out "$GITHUB_WORKSPACE/simrun-report"
      # The report has lines of your source, the names of your keys and the texts of errors.
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: simrun-report
          path: simrun-report
      # A private repository needs GitHub's code scanning for this step. Without it, remove the step.
      - uses: github/codeql-action/upload-sarif@v4
        if: always()
        with:
          sarif_file: simrun-report
