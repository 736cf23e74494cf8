# Only dist, dist-local, generate, compare, nightly, lint-shims, bench-locks, test-playground and bench-playground need more than Go.
.PHONY: all build dist dist-local archive-files test generate compare nightly race lint lint-shims bench bench-locks report mutants fuzz playground test-playground bench-playground

all: build lint test

build:
	go build -o bin/simrun ./cmd/simrun

# Builds the archives and the packages for Linux, macOS and Windows in dist, with GoReleaser. It publishes nothing.
dist:
	goreleaser release --snapshot --clean
	go run ./internal/dev/pack dist dist/simrun_*/simrun*
	rm -rf .archive

# Builds the archive, the wheel, the npm package and the jar for this system in dist. It needs Git, tar and for the jar a JDK, but not GoReleaser.
dist-local: archive-files
	CGO_ENABLED=0 go build -trimpath -tags release -ldflags '-s -w' -o .archive/ ./cmd/simrun
	mkdir -p dist
	cd .archive && tar -czf "../dist/simrun_$$(go env GOOS)_$$(go env GOARCH).tar.gz" *
	rm -f dist/simrun-*
	go run ./internal/dev/pack dist .archive/simrun*
	rm -rf .archive

# Prepares both kinds of dist: the playground, which the build tag "release" puts into the program, and the other files.
archive-files:
	rm -rf .archive sim/internal/playground/site/bundle
	go run ./cmd/simrun play -out sim/internal/playground/site/bundle
	.ci/archive-files .archive

test:
	go test ./...

# Rewrites all generated files. ARGS='output tables' rewrites only these; the script lists its steps.
generate:
	internal/dev/generate.sh $(ARGS)

# Runs about 80 cases with this checkout and with AGAINST, a commit or a folder, and prints each difference.
# ARGS='-run fit-' runs only some.
compare:
	SIMRUN_PYTHON=$${SIMRUN_PYTHON:-$$(.ci/packages)} go run ./internal/dev/compare $(ARGS) $(AGAINST)

race:
	go test -race ./...

# Includes go vet, staticcheck and gofmt. LINTER=golangci-lint uses an installed linter.
LINTER ?= go run github.com/golangci/golangci-lint/v2/cmd/golangci-lint@v2.16.0
lint:
	$(LINTER) run

# Lints and type-checks the code in Python, Node and Java: the shims, the packages, the example locks and their wrong forms.
lint-shims:
	.ci/lint/run

# Runs tonight's share of the slow checks. ARGS='race mutants' runs only these parts, and ARGS=--full everything.
nightly:
	.ci/nightly $(ARGS)

# Measures what the harness costs compared with a bare loop of the same Redis
# commands, how fast a history is judged, how the cost of a run grows, and what whole
# tests cost. AGAINST=DIR times those tests in another checkout too.
bench:
	go test -tags ci -run TestHarnessAgainstBareLoop -v ./sim/internal/suites/bench -rounds 7 -seeds 20
	go test -run '^$$' -bench . -benchtime 3x ./internal/judge/check
	go test -tags ci -run '^$$' -bench Judge -benchtime 3x -cpu 1 ./sim/internal/suites/bench
	SIMRUN_NIGHTLY=small go test -tags ci -run TestGrowth -v ./sim/internal/suites/bench -growth
	internal/dev/speed.sh $(AGAINST)

# Measures the locks beside those that people use, on a redis-server that it
# starts. ARGS='-only watchdog,rueidislock -clients 1,8' measures some; -help lists all.
bench-locks:
	cd examples/peers && go run ./bench $(ARGS)

# Breaks the locks and the checkers one line at a time: each break must be caught.
mutants:
	go run ./internal/dev/mutants

# Fuzzes what reads foreign text, for FUZZTIME each. ARGS='reports/FuzzRead' fuzzes that alone.
fuzz:
	internal/dev/fuzz.sh $(ARGS)

# Runs every scenario and writes the report to results/latest/report.html.
report: build
	bin/simrun -scenario all

# Writes the playground to bin/playground, for any static web server.
playground: build
	bin/simrun play -out bin/playground

# Tests the site in Chromium and Node.
test-playground:
	go test -tags ci -vet=off -count=1 -timeout=30m ./sim/internal/playground/site -browser

# Measures the playground's download, its first verdict and each change, in Chromium.
bench-playground:
	go test -tags ci -count=1 -v -run TestSpeed ./sim/internal/playground/site -measure
