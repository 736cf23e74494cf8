# Read-write locks.

- lock: sorted-set
  scenario: readers-share

- lock: sorted-set
  scenario: read-write

- lock: sorted-set
  scenario: long-readers

- lock: sorted-set
  scenario: dead-reader

- lock: sorted-set-tries
  scenario: readers-share

- lock: sorted-set-tries
  scenario: read-write

- lock: sorted-set-tries
  scenario: long-readers

- lock: sorted-set-tries
  scenario: dead-reader

- lock: marks
  scenario: readers-share

- lock: marks
  scenario: read-write

- lock: marks
  scenario: long-readers

- lock: marks
  scenario: dead-reader

- lock: marks-not-renewed
  scenario: readers-share

- lock: marks-not-renewed
  scenario: read-write

- lock: marks-not-renewed
  scenario: long-readers
  violations: overlap
  defects: reader-forgotten

- lock: marks-not-renewed
  scenario: dead-reader

- lock: readers-unrenewed
  scenario: readers-share

- lock: readers-unrenewed
  scenario: read-write

- lock: readers-unrenewed
  scenario: long-readers
  violations: overlap
  defects: loss-not-reported no-renewal

- lock: readers-unrenewed
  scenario: dead-reader

- lock: first-frees-all
  scenario: readers-share

- lock: first-frees-all
  scenario: read-write
  violations: aborted overlap
  defects: reader-forgotten
  near-miss: clock-skew/abort lost-key/abort

- lock: first-frees-all
  scenario: long-readers
  violations: overlap
  defects: reader-forgotten

- lock: first-frees-all
  scenario: dead-reader

- lock: readers-ignored
  scenario: readers-share

- lock: readers-ignored
  scenario: read-write
  violations: overlap
  defects: writer-not-alone

- lock: readers-ignored
  scenario: long-readers
  violations: overlap
  defects: writer-not-alone

- lock: readers-ignored
  scenario: dead-reader
  violations: overlap
  defects: writer-not-alone

- lock: writer-ignored
  scenario: readers-share

- lock: writer-ignored
  scenario: read-write
  violations: overlap
  defects: writer-not-alone

- lock: writer-ignored
  scenario: long-readers
  seed: 1 # other seeds show its defect

- lock: writer-ignored
  scenario: dead-reader
  violations: overlap
  defects: writer-not-alone

- lock: exclusive-readers
  scenario: readers-share
  violations: stuck
  defects: readers-take-turns
  near-miss: clock-skew/wait fair-turn/wait forbidden-command/wait

- lock: exclusive-readers
  scenario: read-write

- lock: exclusive-readers
  scenario: long-readers

- lock: exclusive-readers
  scenario: dead-reader

- lock: shared-count
  scenario: readers-share

- lock: shared-count
  scenario: read-write

- lock: shared-count
  scenario: long-readers

- lock: shared-count
  scenario: dead-reader
  violations: stuck
  defects: dead-reader-blocks

- lock: count-outlives-key
  scenario: readers-share

- lock: count-outlives-key
  scenario: read-write
  seed: 1 # other seeds show its other defects

- lock: count-outlives-key
  scenario: long-readers
  violations: aborted overlap
  defects: reader-forgotten writer-not-alone

- lock: count-outlives-key
  scenario: dead-reader
  violations: leak overlap
  defects: key-leak reader-forgotten writer-not-alone

- lock: guarded
  scenario: readers-share
  doubt: does-not-apply
