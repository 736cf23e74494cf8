package cause

var renewalStops = Entry{
	Name:       "renewal-stops",
	Kind:       Defect,
	Mistake:    "the renewals stop while the holder still works",
	Harm:       "the lease runs out although Redis is reachable",
	Evidence:   "a lock that renews in a probe run lets this key run out, with time to spare after any fault",
	Repair:     "renew each hold every third of the lease, also while Close waits for the job; after an error retry every 100 ms; stop only at the release, when {server} refuses one, or when the timer at 90 % of the lease stops the holder",
	SpecRepair: "renew with `renew-every: 1/3`; when the renewals end, as they do after max-renewals, stop the holder with `stop-on-loss: true` and `valid-for: 90%`",
	rules: []rule{
		on(func(x *expiry) *clue { return x.abandonment(x.due, x.hindrances) }),
		on(func(a *abort) *clue { return a.abandonment(a.end(), a.hindrances) }),
		on(func(x *expiry) *clue {
			since := max(x.set.At, x.hindrances.end())
			return when(x.traits().Renews, "%s did not renew in the last %s of its lease", x.who, span(x.due-since)).
				see(x.hindrances.fired()).provenIf(x.run, x.silent(since, x.due) && !x.answeredLate())
		}),
		on(func(a *abort) *clue {
			return when(a.traits().Renews, "%s let its lease run out although it could reach %s", a.who, a.server()).
				see(a.hindrances.fired()).provenIf(a.run, a.silent(max(a.set.At, a.hindrances.end()), a.noticed.At))
		}),
	},
}

// silent reports whether Redis answered no request of the holder well within an interval. A lock that
// keeps asking in vain has some other defect.
func (h *hold) silent(from, until int64) bool {
	asked := h.log.during(from+h.grace, until-h.grace).all(h.ownRequest())
	return h.partial() || asked.first(h.undisturbed()) == nil
}

// answeredLate reports whether the answer to the grant or the last renewal was slow. A lock that counts from
// that answer renews too late, although its renewals have not stopped.
func (h *hold) answeredLate() bool {
	request := h.event(h.set.Of)
	return request != nil && request.Answered > h.set.At+h.grace
}
