acquire: SET KEY TOKEN NX PX LEASE
release: |
  if redis.call('GET', KEY) ~= TOKEN then return 0 end
  return redis.call('DEL', KEY)
retry: 500ms
valid-for: 99% # the rest allows for clock drift
clean-up: true
