package defect

// The steps that fixes for a lock spec recommend. They fit together, and each is one line of YAML.
const (
	specAcquire = "`acquire: return (redis.call('GET', KEY) or TOKEN) == TOKEN and redis.call('SET', KEY, TOKEN, 'PX', LEASE)`"
	specFence   = "`acquire: return (redis.call('GET', KEY) or TOKEN) == TOKEN and redis.call('SET', KEY, TOKEN, 'PX', LEASE) and redis.call('INCR', KEY .. ':{' .. KEY .. '}:fence')`"
	specRenew   = "`renew: return redis.call('GET', KEY) == TOKEN and redis.call('PEXPIRE', KEY, LEASE)`"
	specRelease = "`release: return redis.call('GET', KEY) == TOKEN and redis.call('DEL', KEY)`"
)
