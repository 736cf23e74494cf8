# What golangci-lint checks, in tests too. `make lint` runs it.
version: "2"
run:
  build-tags: [ci]
linters:
  default: none
  enable:
    - bodyclose
    - copyloopvar
    - errcheck
    - errorlint      # errors are wrapped with %w and compared with errors.Is
    - govet
    - ineffassign
    - misspell
    - nolintlint
    - staticcheck
    - unconvert
    - unused
    - usestdlibvars
    - wastedassign
  settings:
    errcheck:
      # Errors that nobody can act on: of writing to a terminal, and of closing what
      # was only read or has already failed.
      exclude-functions:
        - fmt.Fprint
        - fmt.Fprintf
        - fmt.Fprintln
        - os.Unsetenv
        - (io.Closer).Close
        - (*os.File).Close
        - (*text/tabwriter.Writer).Flush
        - (*github.com/redis/go-redis/v9.Client).Close
    staticcheck:
      # Naming a promoted field by its whole path is a matter of taste.
      checks: ["all", "-ST*", "-QF*"]
  exclusions:
    generated: strict
    rules:
      # A test may drop the error of a Close or a Write that cannot matter to it,
      # and may demand an error that is not wrapped.
      - path: _test\.go
        linters: [errcheck, errorlint]
      # Toxiproxy draws from the process-wide generator; see the godebug line in go.mod.
      - path: sim/internal/world/virtual/run\.go
        linters: [staticcheck]
        text: SA1019
issues:
  max-issues-per-linter: 0
  max-same-issues: 0
formatters:
  enable:
    - gofmt
    - goimports
  settings:
    goimports:
      local-prefixes:
        - github.com/lockchaos/simrun
