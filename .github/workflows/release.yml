# A tag builds the archives and the packages as a draft release. It is published once they run on all three systems.
name: release
on:
  push:
    tags: ["v*"]
permissions:
  contents: read
jobs:
  build:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - uses: actions/setup-go@v7
        with:
          go-version: stable
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: "25"
      - uses: goreleaser/goreleaser-action@v7
        with:
          version: "~> v2"
          args: release --clean
        env:
          GITHUB_TOKEN: ${{ github.token }}
      - run: |
          go run ./internal/dev/pack dist dist/simrun_*/simrun*
          cd dist
          sha256sum simrun-*.{whl,tgz,jar} >>checksums.txt
          gh release upload "$GITHUB_REF_NAME" --clobber simrun-* checksums.txt
        env:
          GH_TOKEN: ${{ github.token }}
      - uses: actions/upload-artifact@v7
        with:
          name: archives
          path: |
            dist/*.tar.gz
            dist/*.zip
            dist/simrun-*
  smoke:
    needs: build
    strategy:
      matrix:
        include:
          - {os: ubuntu-latest, unpack: tar -xf simrun_linux_amd64.tar.gz}
          - {os: macos-latest, unpack: tar -xf simrun_darwin_arm64.tar.gz}
          - {os: windows-latest, unpack: 7z x simrun_windows_amd64.zip}
    runs-on: ${{ matrix.os }}
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v7
        with:
          sparse-checkout: .ci # without the source, the playground must come from the archive
      - uses: actions/download-artifact@v8
        with:
          name: archives
          path: dist
      - run: cd dist && ${{ matrix.unpack }} && ../.ci/smoke .
        shell: bash
  publish:
    needs: smoke
    runs-on: ubuntu-latest
    timeout-minutes: 5
    permissions:
      contents: write
    steps:
      - run: gh release edit "$GITHUB_REF_NAME" --draft=false --repo "$GITHUB_REPOSITORY"
        env:
          GH_TOKEN: ${{ github.token }}
