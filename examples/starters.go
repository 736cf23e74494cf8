// Package examples holds the examples that "simrun new" writes, and those that reports quote.
package examples

import "embed"

// Starters has the adapters, the workers, the scenario and the workflow, under their paths in this folder.
//
//go:embed ci/simrun.yml starter-scenario.yaml worker-python/redis_py.py worker-node/worker.js
//go:embed starter-go/lock_test.go python/lock.py node/lock.mjs node/lock.cjs node/lock.ts java/Lock.java starter-java/pom.xml
//go:embed worker-java/Worker.java worker-java/current/Connect.java worker-java/pom.xml
var Starters embed.FS

// Forms has the source of package forms, which reports quote. Importing that package would link go-redis.
//
//go:embed forms/*.go
var Forms embed.FS
