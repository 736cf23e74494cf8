package kit

import (
	"cmp"
	"fmt"
	"strings"
)

// semaphore has the steps of a lock spec with two permits. A step that is left out is that of a sound sorted set.
type semaphore struct{ acquire, renew, release, settings string }

const (
	luaSeconds = `local r = redis.call; local now = r('TIME')[1] * 1000; `
	luaPrune   = luaSeconds + `r('ZREMRANGEBYSCORE', KEY, 0, now); `
	luaStamp   = `r('ZADD', KEY, now + LEASE + 1000, TOKEN); return r('PEXPIRE', KEY, 2 * LEASE)`
	luaJoin    = luaPrune + `if not r('ZSCORE', KEY, TOKEN) and r('ZCARD', KEY) >= 2 then return 0 end; ` + luaStamp
	luaKeep    = luaPrune + `if not r('ZSCORE', KEY, TOKEN) then return 0 end; ` + luaStamp
)

func (s semaphore) String() string {
	return fmt.Sprintf("permits: 2\nretry: 250ms..750ms\nstop-on-loss: true\nacquire: %s\nrenew: %s\nrelease: %s\n%s\n",
		cmp.Or(s.acquire, luaJoin), cmp.Or(s.renew, luaKeep), cmp.Or(s.release, "ZREM KEY TOKEN"),
		cmp.Or(s.settings, "valid-for: 90%\nclean-up: true"))
}

// stocked keeps the number of free permits in a hash, beside a deadline for each holder.
func stocked(release string) semaphore {
	const (
		reclaim = luaSeconds + `r('HSETNX', KEY, 'free', 2); for _, holder in ipairs(r('HKEYS', KEY)) do ` +
			`if holder ~= 'free' and r('HGET', KEY, holder) + 0 < now then r('HDEL', KEY, holder); r('HINCRBY', KEY, 'free', 1) end end; `
		stamp = `r('HSET', KEY, TOKEN, now + LEASE + 1000); return r('PEXPIRE', KEY, 2 * LEASE)`
	)
	return semaphore{
		acquire:  reclaim + `if r('HEXISTS', KEY, TOKEN) == 0 then if r('HGET', KEY, 'free') + 0 < 1 then return 0 end; r('HINCRBY', KEY, 'free', -1) end; ` + stamp,
		renew:    luaSeconds + `if r('HEXISTS', KEY, TOKEN) == 0 then return 0 end; ` + stamp,
		release:  `local r = redis.call; ` + release,
		settings: "valid-for: 90%",
	}
}

func semaphoreSpecs() map[string]semaphore {
	checked := stocked(`return r('HDEL', KEY, TOKEN) == 1 and r('HINCRBY', KEY, 'free', 1)`)
	unchecked := stocked(`if r('EXISTS', KEY) == 1 then r('HINCRBY', KEY, 'free', 1) end; return r('HDEL', KEY, TOKEN)`)
	counter := semaphore{
		acquire: `local r = redis.call; if (r('GET', KEY) or 0) + 0 >= 2 then return 0 end; r('INCR', KEY); return r('PEXPIRE', KEY, LEASE)`,
		renew:   "PEXPIRE KEY LEASE", release: "DECR KEY => any",
	}
	// Its renewal leaves an expired entry, so only the time shows that Redis refused it.
	lazy := semaphore{
		acquire:  luaSeconds + `if r('ZCOUNT', KEY, now, '+inf') >= 2 then return 0 end; ` + luaStamp,
		renew:    luaSeconds + `if (r('ZSCORE', KEY, TOKEN) or 0) + 0 < now then return 0 end; ` + luaStamp,
		settings: "clean-up: true",
	}
	twoSteps := semaphore{acquire: "\n- " + luaPrune + "return 1\n- ZCARD KEY => < 2\n- " + luaSeconds + luaStamp}
	return map[string]semaphore{
		"sound":           {},
		"checked":         checked,
		"unchecked":       unchecked,
		"counter":         counter,
		"lazy":            lazy,
		"two-steps":       twoSteps,
		"release-prunes":  {release: luaPrune + `return r('ZREM', KEY, TOKEN)`},
		"release-deletes": {release: "DEL KEY"},
		"release-reads":   {release: "ZSCORE KEY TOKEN"},
		"renewal-joins":   {renew: luaSeconds + luaStamp},
		"one-permit-more": {acquire: strings.Replace(luaJoin, ">= 2", "> 2", 1)},
		"no-timer":        {settings: "clean-up: true"},
	}
}
