-- Reads the lock on the primary. A client may send a plain read to a replica that lags.
--
-- KEYS[1] the lock
-- ARGV[1] the field to read; absent if the lock is a string
if ARGV[1] then
  return redis.pcall('hget', KEYS[1], ARGV[1]) -- only this question needs HGET; an error is its answer
end
return redis.call('get', KEYS[1])
