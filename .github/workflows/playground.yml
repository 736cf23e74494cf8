# Builds the playground. A run that is started by hand also publishes it on GitHub Pages.
name: playground
on:
  push:
    branches: [main]
  workflow_dispatch:
concurrency:
  group: playground-${{ github.event_name }} # a push does not cancel a publication
  cancel-in-progress: true
permissions:
  contents: read
jobs:
  build:
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v7
        with:
          go-version: "1.27" # with its latest fixes
      - run: make playground
      - uses: actions/upload-pages-artifact@v5
        with:
          path: bin/playground
  publish:
    if: github.event_name == 'workflow_dispatch'
    needs: build
    runs-on: ubuntu-latest
    timeout-minutes: 15
    environment: github-pages
    permissions:
      pages: write
      id-token: write
    steps:
      - uses: actions/deploy-pages@v5
