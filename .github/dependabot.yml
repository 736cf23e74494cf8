version: 2
updates:
  - package-ecosystem: gomod
    directories: ["/", "/examples/*"]
    schedule:
      interval: monthly
    groups:
      go:
        patterns: ["*"]
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
