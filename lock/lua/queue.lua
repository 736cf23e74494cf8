-- Comes before the scripts that free the lock, and before fair.lua.
--
-- The queue is a sorted set of places, in the order of arrival. A place is <id>@<channel>.
-- Only the waiters of a fair lock queue.
--
-- The roll is a hash. Its field "turn PLACE" says whose turn it is, and its other fields are
-- the places that have asked during that turn. Its remaining life tells when the turn began.
local roll_life = 86400000

-- is_place tells a place from the members of a sorted set that the service keeps under the queue's
-- name. No script may change such a key.
local function is_place(member)
  return string.find(member, '^[^#]*#%d+@.*:wake:')
end

-- places_at returns a range of the queue, or nil if the key holds the service's own data.
local function places_at(queue, ...)
  local places = redis.pcall('zrange', queue, ...)
  if places.err and not string.find(places.err, 'WRONGTYPE', 1, true) then
    return redis.call('zrange', queue, ...) -- raises the error
  elseif places.err or places[1] and not is_place(places[1]) then
    return nil
  end
  return places
end

-- notify tells a waiter to ask.
local function notify(place)
  redis.pcall('publish', string.match(place, '^[^#]*#%d+@(.*)$'), '0 ' .. place)
end

local function has_turn(roll, place)
  return redis.call('hexists', roll, 'turn ' .. place) == 1
end

-- call_first returns the first place. It begins that place's turn if it has not begun, or if
-- anew is set. It returns nil if nobody waits, and false if the key is not a queue of places.
local function call_first(queue, roll, anew)
  local places = places_at(queue, '0', '0')
  if not places then
    return false
  end
  local first = places[1]
  if first and (anew or not has_turn(roll, first)) then
    redis.call('del', roll)
    notify(first)
    redis.call('hset', roll, 'turn ' .. first, '1')
    redis.call('pexpire', roll, roll_life)
  end
  return first
end

