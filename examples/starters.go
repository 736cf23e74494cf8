// Package examples holds the examples that "simrun new" writes, and those that reports quote.
package examples

import (
	"embed"
	"path"
	"strings"
)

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

// sources has the right uses of libraries and the sound locks. The folder peers is another module, so its files
// have copies.
//
//go:embed testing/python/sound.py testing/python/sound_asyncio.py testing/python/libraries/right_redis_py.py
//go:embed testing/node/sound.mjs testing/node/libraries/right-redlock.mjs
//go:embed testing/java/SoundJedis.java testing/java/src/main/java/example testing/java/libraries/Right*.java
//go:embed testing/java/libraries/Connections.java copies
var sources embed.FS

// Source returns a file that a fix refers to, by its path in the repository. It returns "" for any other file.
func Source(file string) string {
	name := strings.TrimPrefix(file, "examples/")
	if strings.HasPrefix(name, "peers/") {
		name = "copies/" + path.Base(name) + ".txt"
	}
	content, _ := sources.ReadFile(name)
	return string(content)
}
