package scenarios

import (
	"cmp"
	"fmt"
	"math"
	"time"

	"github.com/lockchaos/simrun/internal/base/text"
)

// RenewalsWithin returns the most renewals with which a capped lock stops its holder within capTime.
func RenewalsWithin(capTime, renew time.Duration) int {
	// The hold ends when the first renewal beyond the cap is due. Reports round that time to milliseconds.
	return int(min((capTime+time.Millisecond/2)/max(renew, 1)-1, math.MaxInt32))
}

// capValue reads the key cap, which is a number of renewals, or a time with its unit.
func (s *Scenario) capValue() value {
	v := integer(&s.Cap, 0, math.MaxInt32).labelled("how many renewals a capped lock makes")
	readNumber := v.read
	v.takesTime = true
	v.read = func(r *reader, e entry) {
		if capTime, err := text.ParseDuration(r.scalar(e, "5 or 60s")); err != nil || capTime == 0 {
			readNumber(r, e)
			return
		}
		renew := cmp.Or(s.Renew, s.Lease/3)
		if s.Cap = RenewalsWithin(r.duration(e, 0), renew); s.Cap < 1 {
			r.fail(e.value.place, ErrValue, "the cap is too short for one renewal",
				fmt.Sprintf("with a renewal every %s, use at least %s", text.Duration(renew), text.Duration(2*renew)))
		}
	}
	return v
}
