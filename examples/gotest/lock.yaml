# The holder counts its lease from its request, so it refuses a grant that comes too late.
acquire: SET KEY TOKEN NX PX LEASE
release: |
  if redis.call('GET', KEY) ~= TOKEN then return 0 end
  return redis.call('DEL', KEY)
retry: 500ms
valid-for: 90%
clean-up: true
