// Package examples holds the examples that "simrun new" writes, and those that reports quote.
package examples

import "embed"

// Starters has the adapters, the workers and the workflow, under their paths in this folder.
//
//go:embed testing/ci/simrun.yml testing/python/lock.py testing/java/Lock.java
//go:embed testing/node/lock.mjs testing/node/lock.cjs testing/node/lock.ts
//go:embed workers/python/redis_py.py workers/node/worker.js
//go:embed workers/java/Worker.java workers/java/current/Connect.java workers/java/pom.xml
var Starters embed.FS

// Forms has the source of package forms, which reports quote. Importing that package would link go-redis.
//
//go:embed forms/*.go
var Forms embed.FS
