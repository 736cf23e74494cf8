package probe

// sendsOwnTime reports whether the lock sends time.Now to Redis. Redis's clock and Env.Now begin
// equal to that, so the run moves both far away.
func (p prober) sendsOwnTime() bool {
	const apart = "faults: [{clock-jump: {by: -240h, at: 0s}}, {client-clock: {by: +240h, client: all, at: 0s}}]"
	return p.runThinking("1s", "clients: 2\nsections: 1\nwork: 15s\nlimit: 1m\n"+apart).Survey.SentTime
}
