-- Comes between queue.lua and acquire.lua, for a fair lock.
--
-- KEYS[4] the queue
-- KEYS[5] the roll
-- ARGV[3] the length of a turn in milliseconds
-- ARGV[4] the caller's place; empty if it does not wait
local queue, roll, turn, place = KEYS[4], KEYS[5], tonumber(ARGV[3]), ARGV[4]

local function refuse_queue()
  error('a fair lock needs the key ' .. queue .. ', which holds other data; give the lock another key')
end

-- join_queue appends the caller, unless it has a place.
local function join_queue()
  if place == '' then
    return
  end
  local last = places_at(queue, '-1', '-1', 'withscores') or refuse_queue()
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

-- drop_silent removes the first place, and all others that are not on the roll. A live waiter asks
-- twice in each turn, so one turn reveals all dead waiters.
local function drop_silent(first)
  for _, other in ipairs(redis.call('zrange', queue, '0', '-1')) do
    local is_silent = is_place(other) and redis.call('hexists', roll, other) == 0
    if other == first or is_silent then
      redis.call('zrem', queue, other)
      notify(other) -- if it lives after all, it queues again
    end
  end
  redis.call('del', roll)
end

-- take_turn returns nil if the caller may take the free lock, and otherwise how long to wait.
local function take_turn()
  while true do
    local first = call_first(queue, roll)
    if first == false then
      refuse_queue()
    elseif not first then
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

