# Copy this file to .github/workflows of your project. Eight machines run a share of the
# seeds each, and one more puts them together. Replace ./cmd/simrun with the program that
# registers your lock.
name: simrun
on:
  schedule:
    - cron: "17 3 * * *"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  shard:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    strategy:
      matrix:
        shard: [1, 2, 3, 4, 5, 6, 7, 8]
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v7
        with:
          go-version: "1.27" # with its latest fixes
      - run: go build -o bin/simrun ./cmd/simrun
      - run: bin/simrun -scenario all -seeds 1000 -shard ${{ matrix.shard }}/${{ strategy.job-total }} -out shards
      - uses: actions/upload-artifact@v7
        with:
          name: shard-${{ matrix.shard }}
          path: shards
  merge:
    needs: shard
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v7
        with:
          go-version: "1.27" # with its latest fixes
      - run: go build -o bin/simrun ./cmd/simrun
      - uses: actions/download-artifact@v8
        with:
          pattern: shard-*
          path: shards
      - run: bin/simrun merge -out simrun-report shards
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: simrun-report
          path: simrun-report
