acquire: SET KEY TOKEN NX PX LEASE
release: return redis.call('GET', KEY) == TOKEN and redis.call('DEL', KEY)
lease: 13s
max-work: 2s
