# With timeout= set. By default the key never expires.
acquire: SET KEY TOKEN NX PX LEASE
release: |
  if redis.call('GET', KEY) ~= TOKEN then return 0 end
  return redis.call('DEL', KEY)
retry: 100ms
