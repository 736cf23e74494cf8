# Runs simrun's own tests. The workflow for projects that test a lock with simrun is examples/testing/ci/simrun.yml.
name: ci
on:
  push:
    branches: [main] # other branches run as pull requests
  pull_request:
  workflow_dispatch:
concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true
permissions:
  contents: read
jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 60 # above the timeout of go test, which names the test that hangs
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # package lock is tested beside its released versions
      - uses: ./.github/actions/setup
      - run: .ci/run
  smoke:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 40
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v7
        with:
          go-version: stable
      - run: go build -o bin/ ./cmd/simrun && .ci/smoke bin
      - run: go test -vet=off -count=1 -run '^TestRelease$' ./examples/walk
