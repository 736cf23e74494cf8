-- Comes between queue.lua and acquire.lua, for a fair lock.
--
-- KEYS[4] the queue
-- KEYS[5] the roll
-- ARGV[3] the length of a turn in milliseconds
-- ARGV[4] the caller's place; empty if it does not wait
local queue, roll, turn, place = KEYS[4], KEYS[5], tonumber(ARGV[3]), ARGV[4]

-- join_queue appends the caller, unless it has a place.
local function join_queue()
  if place == '' then
    return
  end
  local last = redis.call('zrange', queue, '-1', '-1', 'withscores')
  redis.call('zadd', queue, 'nx', (last[2] or 0) + 1, place)
  if redis.call('pttl', queue) < 10 * turn then -- others may ask less often
    redis.call('pexpire', queue, 10 * turn)
  end
end

-- turn_left returns the remaining milliseconds of the present turn.
local function turn_left()
  local passed = roll_life - redis.call('pttl', roll)
  if passed < 0 then -- the clock was set back
    redis.call('pexpire', roll, roll_life)
    return turn
  end
  return turn - passed
end

-- drop_silent removes the places before the first one on the roll. A live waiter asks twice in
-- each turn, so one turn reveals all dead waiters.
local function drop_silent(first)
  repeat
    redis.call('zrem', queue, first)
    notify(first) -- if it lives after all, it queues again
    first = redis.call('zrange', queue, '0', '0')[1]
  until not first or redis.call('hexists', roll, first) == 1
  redis.call('del', roll)
end

-- take_turn returns nil if the caller may take the free lock, and otherwise how long to wait.
local function take_turn()
  while true do
    local first = call_first(queue, roll)
    if not first then
      return nil
    elseif first == place then
      redis.call('zrem', queue, place)
      redis.call('del', roll)
      return nil
    end
    redis.call('hset', roll, place, '1')
    local left = turn_left()
    if left > 0 then
      return left
    end
    drop_silent(first)
  end
end

