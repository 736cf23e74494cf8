version: 2
updates:
  - package-ecosystem: gomod
    directories: [/, "/examples/*", "/examples/*/*"]
    schedule:
      interval: monthly
    groups:
      go:
        patterns: ["*"]
  - package-ecosystem: github-actions
    directories: [/, /.github/actions/setup]
    schedule:
      interval: monthly
