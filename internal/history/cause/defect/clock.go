package defect

// compareClock ends each fix that adds a timer, because a timer is late after a pause.
const compareClock = "; also compare the clock before each write"
