package observation

// These observations state the cause of their violation, and so have a name.
var (
	borrowedToken = Observation{
		Name:      "borrowed-token",
		Title:     "a holder sent the token of a later hold, and changed that hold's key",
		Invariant: "keep each token with its own hold, and not in a variable that the next acquire overwrites",
	}
	keyPerServer = Observation{
		Name:      "key-per-server",
		Title:     "two servers claimed different keys for one period",
		Invariant: "name the key after the planned time of the tick, which is the same on all servers",
	}
	otherKey = Observation{
		Name:      "other-key",
		Title:     "a client took another key than the others, and entered",
		Invariant: "take the same key on every path, and fail the request if its name is not known",
	}
	permitsShareTTL = Observation{
		Name:      "permits-share-ttl",
		Title:     "the key ended with all its permits, within a holder's lease",
		Invariant: "extend the key's TTL with each permit, so that it outlasts them all",
	}
	permitOutlivesHolder = Observation{
		Name:      "permit-outlives-holder",
		Title:     "a dead holder's permit outlived its lease",
		Invariant: "store the end of each permit, and let each acquire remove those that are over",
	}
	permitOutlivesRelease = Observation{
		Name:      "permit-outlives-release",
		Title:     "a permit outlived its lease after its release had failed",
		Invariant: permitOutlivesHolder.Invariant,
	}
	handedOver = Observation{
		Name:      "handed-over",
		Title:     "another client's request gave the key to a waiter that did not use it",
		Invariant: "let each waiter take the key by a request of its own",
	}
	refusedByOtherKey = Observation{
		Name:      "refused-by-other-key",
		Title:     "acquires kept giving up after a request on another key",
		Invariant: "give each key that can refuse a client a TTL of at most the lease, in the command that sets it",
	}
	lateReconnect = Observation{
		Name:      "late-reconnect",
		Title:     "a client waited for long before it reconnected after an outage",
		Invariant: "cap the Redis client's delay between two reconnections at a few seconds",
	}
	refusedUnasked = Observation{
		Name:      "refused-unasked",
		Title:     "an acquire failed, and no request for the key reached the server",
		Invariant: "try again within a few seconds, and let a try succeed whenever nobody holds the lock",
	}
	freeKeyIgnored = Observation{
		Name:      "free-key-ignored",
		Title:     "a waiter read that the key was free, and did not try to take it",
		Invariant: "try to take the key as soon as a read finds none",
	}
)

// Named lists them.
var Named = []Observation{
	borrowedToken, freeKeyIgnored, handedOver, keyPerServer, lateReconnect,
	otherKey, permitOutlivesHolder, permitOutlivesRelease, permitsShareTTL, refusedByOtherKey, refusedUnasked,
}
