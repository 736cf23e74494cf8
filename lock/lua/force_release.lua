-- Deletes the lock, whoever holds it, and tells the waiters.
--
-- KEYS[1] the lock
-- KEYS[2] the queue
-- KEYS[3] the roll
-- KEYS[4] the tombstone of this call. It keeps the answer for a resent copy, which would
--         otherwise remove the next holder.
-- ARGV[1] the lock's channel
-- ARGV[2] life of the tombstone in milliseconds
--
-- Answers 1, or 0 if nobody held it.
local answered = redis.call('get', KEYS[4])
if answered then
  return tonumber(answered)
end
local held = redis.call('del', KEYS[1])
redis.call('set', KEYS[4], held, 'px', ARGV[2])
if held == 1 then
  redis.pcall('publish', ARGV[1], 'free')
  call_first(KEYS[2], KEYS[3], true)
end
return held
