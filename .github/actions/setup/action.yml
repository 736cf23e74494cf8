name: setup
description: Installs what .ci/run and .ci/nightly do not install themselves.
inputs:
  go:
    description: The version of Go.
    default: "1.27"
runs:
  using: composite
  steps:
    - uses: actions/setup-go@v7
      id: go
      with:
        go-version: ${{ inputs.go }}
        check-latest: true # or govulncheck reports the standard library
        cache: false
    - uses: actions/cache@v6
      if: github.workflow == 'ci' # the night's caches would displace these
      with:
        path: |
          ~/.cache/go-build
          ~/go/pkg/mod
          ~/.m2/repository
        key: ci-${{ steps.go.outputs.go-version }}-${{ hashFiles('**/go.sum', '**/pom.xml', 'Makefile') }}
    - uses: actions/setup-java@v6
      with:
        distribution: temurin
        java-version: "25"
    - uses: actions/setup-python@v7
      with:
        python-version: "3.15"
    - uses: actions/setup-node@v7
      with:
        node-version: "26"
    - uses: mamba-org/setup-micromamba@v3
      with:
        init-shell: none
