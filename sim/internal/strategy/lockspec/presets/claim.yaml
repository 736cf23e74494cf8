# The lease is the job's period. Nobody releases the key, so the job cannot run again until it expires.
claim: true
acquire: |
  redis.call('SET', KEY, TOKEN, 'NX', 'PX', LEASE)
  -- A resent acquire finds its own token.
  return redis.call('GET', KEY) == TOKEN
retry: 500ms
