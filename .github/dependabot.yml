version: 2
updates:
  # The requirements of simrun's own module are its users' minimums, so they stay low.
  - package-ecosystem: gomod
    directories: ["/examples/*", "/examples/*/*"]
    schedule:
      interval: monthly
    groups:
      go:
        patterns: ["*"]
  - package-ecosystem: github-actions
    directories: [/, /.github/actions/setup]
    schedule:
      interval: monthly
