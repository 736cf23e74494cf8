// Package examples holds the examples that "simrun new" writes.
package examples

import "embed"

// Starters has the workers and the workflow, under their paths in this folder.
//
//go:embed ci/simrun.yml worker-python/redis_py.py worker-node/worker.js
//go:embed worker-java/Worker.java worker-java/current/Connect.java worker-java/pom.xml
var Starters embed.FS
