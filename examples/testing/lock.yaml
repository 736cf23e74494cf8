# The usual lock: one key with a random token, and no renewals.
acquire: SET KEY TOKEN NX PX LEASE
release: return redis.call('GET', KEY) == TOKEN and redis.call('DEL', KEY)
lease: 30s
max-work: 2s
accept: minor
