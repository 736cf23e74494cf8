acquire: |
  redis.call('SET', KEY, TOKEN, 'NX', 'PX', LEASE)
  -- A resent acquire finds its own token.
  return redis.call('GET', KEY) == TOKEN
renew: |
  if redis.call('GET', KEY) ~= TOKEN then return 0 end
  return redis.call('PEXPIRE', KEY, LEASE)
release: |
  if redis.call('GET', KEY) ~= TOKEN then return 0 end
  return redis.call('DEL', KEY)
retry: 500ms
renew-every: 1/3
stop-on-loss: true
valid-for: 90%
clean-up: true
