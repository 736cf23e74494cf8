name: setup
description: Installs what .ci/run and .ci/nightly do not install themselves.
inputs:
  go:
    description: The version of Go.
    default: "1.27"
  part:
    description: The job's part. Each has its own cache, because they build different packages.
    required: true
runs:
  using: composite
  steps:
    - uses: actions/setup-go@v6
      id: go
      with:
        go-version: ${{ inputs.go }}
        check-latest: true # or govulncheck reports the standard library
        cache: false
    - uses: actions/cache@v5
      if: github.workflow == 'ci' # the night's caches would displace these
      with:
        path: |
          ~/.cache/go-build
          ~/go/pkg/mod
          ~/.m2/repository
        key: ${{ inputs.part }}-${{ steps.go.outputs.go-version }}-${{ hashFiles('**/go.sum', '**/pom.xml', 'Makefile') }}
    - run: go clean -testcache # Go does not know which files the tests' child processes read
      shell: bash
    - uses: actions/setup-java@v5
      with:
        distribution: temurin
        java-version: "25"
    - uses: actions/setup-python@v6
      with:
        python-version: "3.15"
    - uses: actions/setup-node@v6
      with:
        node-version: "26"
    - uses: mamba-org/setup-micromamba@v3
      with:
        init-shell: none
