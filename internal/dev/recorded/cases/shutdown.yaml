# Ways to shut a lock down while it is held.

- lock: close-frees
  scenario: shutdown
  violations: late-notice overlap
  defects: close-frees-key

- lock: close-frees
  scenario: early-close
  violations: late-notice lost-update overlap stale-write
  defects: close-frees-key
  limits: no-fencing

- lock: close-tells-and-frees
  scenario: shutdown
  violations: aborted overlap
  defects: close-frees-key
  limits: early-close

- lock: close-frees-unwatched
  scenario: shutdown
  violations: aborted overlap
  defects: close-frees-key
  limits: early-close
  near-miss: clock-skew/earlyEnd lost-key/earlyEnd

- lock: cancel-frees
  scenario: shutdown
  violations: aborted overlap
  defects: close-frees-key
  limits: early-close

- lock: cancel-tells
  scenario: shutdown
  violations: aborted
  limits: early-close

- lock: close-tells
  scenario: shutdown
  violations: aborted
  limits: early-close

- lock: close-waits
  scenario: shutdown
  violations: aborted
  limits: early-close

- lock: close-waits
  scenario: early-close
  violations: aborted
  limits: early-close

- lock: releases-under-job
  scenario: shutdown
  violations: aborted orphan
  defects: release-under-ended-context
  limits: early-close

- lock: releases-under-job-and-closes
  scenario: shutdown
  violations: aborted orphan
  defects: release-under-ended-context
  limits: early-close

- lock: cancel-skips-release
  scenario: shutdown
  violations: aborted orphan
  defects: release-leaves-key
  limits: early-close

- lock: close-hangs
  scenario: shutdown
  violations: blocked
  defects: ignores-context

- lock: drains-unrenewed
  scenario: drain
  violations: aborted
  defects: renewal-stops
  near-miss: cap/abort early-close/abort

- lock: drains-unrenewed
  scenario: shutdown

- lock: drains
  scenario: drain

- lock: drains-to-its-cap
  scenario: drain
  violations: aborted
  limits: cap early-close

- lock: drains-for-a-while
  scenario: drain
  violations: aborted
  limits: early-close

- lock: close-lets-lapse
  scenario: drain
  violations: aborted
  limits: early-close

- lock: renews-under-job
  scenario: drain
  violations: late-notice lost-update overlap stale-write
  limits: early-close no-fencing
  needs: early-close/stay

- lock: close-tells
  scenario: drain
  violations: aborted
  limits: early-close

- lock: close-waits
  scenario: drain
  violations: aborted
  limits: early-close

- lock: cancel-tells
  scenario: drain
  violations: aborted
  limits: early-close

- lock: guarded
  scenario: shutdown
  doubt: does-not-apply
