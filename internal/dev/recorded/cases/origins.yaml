# Mistakes that look like other defects until the record shows one more fact.

- name: a holder asks again
  lock: origins/nested
  scenario: "clients: 2\nsections: 2\nwork: 1s\nwait: 8s\nclient: {attempts: 2}"
  seed: 1
  violations: stuck
  defects: nested-acquire

- name: a holder waits for another key
  lock: origins/nested-elsewhere
  scenario: "clients: 1\nsections: 2\nwork: 10ms"
  seed: 1
  violations: orphan
  defects: unexplained?acquire-leaves-key

- name: a release before each work
  lock: origins/releases-first
  scenario: "clients: 2\nsections: 1\nthink: 0s\nwork: 1s"
  seed: 1
  violations: late-notice lost-update overlap stale-write
  defects: early-release

- name: a release before some work
  lock: origins/releases-first-sometimes
  scenario: "clients: 1\nsections: 3\nwork: 2s"
  seed: 1
  violations: late-notice
  defects: early-release

- name: an abandoned acquire takes the key
  lock: origins/abandons
  scenario: "clients: 2\nsections: 1\nthink: 0s\nwork: 3s\nwait: 1s\nrequire: {sections: 1}\nclient: {attempts: 1}"
  seed: 1
  violations: orphan
  defects: ignores-context

- name: abandoned acquires pile up
  lock: origins/abandons
  scenario: "clients: 1\nsections: 1\nthink: 0s\nwork: 20s\nrequire: {sections: 1}\nclient: {threads: 8, lock-objects: own, attempts: 4, acquire-context: {deadline: 200ms}}"
  seed: 1
  violations: storm
  defects: ignores-context

- name: a list in the key
  lock: origins/list-in-key
  scenario: "clients: 1\nsections: 3\nwork: 10ms\nlimit: 40s"
  seed: 1
  violations: leak orphan stuck
  defects: data-in-key

- name: a list that expires in the key
  lock: origins/expiring-list-in-key
  scenario: "clients: 1\nsections: 3\nwork: 10ms\nlimit: 40s"
  seed: 1
  violations: orphan stuck
  defects: data-in-key

- name: a context ends between the steps of a release
  lock: origins/cancellable-release
  scenario: "sweep-brisk-a-exists1-cancel"
  seed: 1
  violations: orphan
  defects: release-under-ended-context

- name: calls wait behind the BLPOP of a neighbour
  lock: origins/blocks
  scenario: "clients: 3\nsections: 2\nthink: 0s\nwork: 10ms\nclient: {pool: 1, neighbours: keys}"
  seed: 1
  violations: stuck
  defects: blocked-connection
