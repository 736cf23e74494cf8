-- Comes before the scripts that free the lock, and before fair.lua.
--
-- The queue is a sorted set of places, in the order of arrival. A place is <id>@<channel>.
-- Only the waiters of a fair lock queue, and all waiters of older versions.
--
-- The roll is a hash. Its field "first" is the place whose turn it is, and its other fields are
-- the places that have asked during that turn. Its remaining life tells when the turn began.
local roll_life = 86400000

-- notify tells a waiter to ask, and returns false if the waiter is known to be gone. That is known
-- only of older versions, which subscribe before they queue. Their channels end in #<number>.
local function notify(place)
  local listeners = redis.pcall('publish', string.match(place, '^[^#]*#%d+@(.*)$'), '0 ' .. place)
  return listeners ~= 0 or not string.find(place, '#%d+$')
end

-- call_first returns the first place. It begins that place's turn if it has not begun, or if
-- anew is set.
local function call_first(queue, roll, anew)
  while true do
    local first = redis.call('zrange', queue, '0', '0')[1]
    if not first or not anew and redis.call('hget', roll, 'first') == first then
      return first
    end
    redis.call('del', roll)
    if notify(first) then
      redis.call('hset', roll, 'first', first)
      redis.call('pexpire', roll, roll_life)
      return first
    end
    redis.call('zrem', queue, first)
  end
end

