# Runs simrun's own tests. The workflow for projects that test a lock with simrun
# is examples/testing/ci/simrun.yml.
name: ci
on: [push, pull_request]
permissions:
  contents: read
jobs:
  test:
    runs-on: ubuntu-24.04 # has conda, which .ci/servers uses
    timeout-minutes: 50
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # package lock is tested beside its released versions
      - uses: actions/setup-go@v6
        with:
          go-version: "1.26" # with its latest fixes
      - uses: actions/setup-java@v5 # the runner has Maven
        with:
          distribution: temurin
          java-version: "17"
      - run: bash .ci/run
  smoke:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 25
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-go@v6
        with:
          go-version: stable
      - run: go build -o bin/ ./cmd/simrun && .ci/smoke bin
        shell: bash
