# What a process does to the key when it starts.

- lock: start-flushes
  scenario: late-start
  violations: foreign-release late-notice lost-update overlap stale-write
  defects: start-resets-key
  limits: no-fencing

- lock: start-deletes-in-background
  scenario: late-start
  violations: foreign-release late-notice lost-update overlap stale-write
  defects: start-resets-key
  limits: no-fencing

- lock: start-shortens
  scenario: late-start
  violations: late-notice lost-update overlap stale-write
  defects: start-resets-key
  limits: no-fencing

- lock: start-deletes-permits
  scenario: late-start
  violations: overlap
  defects: start-resets-key

- name: start-deletes during its first acquire
  lock: start-deletes-in-background
  seed: 1 # with others, A's start may delete A's own key, which is early-release
  scenario: "clients: 2\nsections: 1\nthink: 0s\nwork: 5s\nclient: {restart: 1s}\nfaults: [crash: {client: B, at: 0s}]"
  violations: foreign-release late-notice lost-update overlap stale-write
  defects: start-resets-key
  limits: no-fencing

- lock: start-reads
  scenario: late-start

- lock: start-writes-other-key
  scenario: late-start

- lock: start-is-slow
  scenario: late-start

- lock: start-prunes-permits
  scenario: late-start
