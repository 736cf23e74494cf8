# Runs the costly tests, and all tests with larger sizes, other seeds and other versions. Each part of .ci/nightly is a job.
name: nightly
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
concurrency:
  group: nightly-${{ github.ref }}
  cancel-in-progress: true
permissions:
  contents: read
jobs:
  parts:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      date: ${{ steps.list.outputs.date }}
      all: ${{ steps.list.outputs.all }}
      newest: ${{ steps.list.outputs.newest }}
    steps:
      - uses: actions/checkout@v7
      - id: list
        run: |
          all=$(.ci/nightly --list)
          newest=$(.ci/nightly --list versions-newest)
          printf 'date=%s\nall=%s\nnewest=%s\n' "$(date -u +%F)" "$all" "$newest" >>"$GITHUB_OUTPUT"
  nightly:
    needs: parts
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.parts.outputs.all) }}
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # package lock is tested beside its released versions
      - uses: ./.github/actions/setup
      - run: .ci/nightly --date ${{ needs.parts.outputs.date }} ${{ matrix.part }}
        env:
          FUZZTIME: 2m
  newest-go:
    needs: parts
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.parts.outputs.newest) }}
    runs-on: ubuntu-latest
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - uses: ./.github/actions/setup
        with:
          go: stable
      - run: .ci/nightly --date ${{ needs.parts.outputs.date }} ${{ matrix.part }}
