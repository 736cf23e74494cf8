# The next holder reads before the commit, and so works on old data, although no two clients are
# ever inside. Commit before the release, or let the store check fencing tokens.
name: late-commit
summary: A transaction encloses the lock, and commits after the release.
clients: 2
sections: 1
client: {late-commit: 5s}
work: 4s
expect:
  guarded: {overlap: none, stale-write: every}
  fenced:  {overlap: none, stale-write: none, rejected: every}
