package rule

// Edit improves a lock spec by copying some keys from a preset. The playground offers it if a run shows that it helps.
type Edit struct{ Summary, Preset, Keys string }

// The edits that fixes share.
var (
	EditStopOnLoss = Edit{"stop the work when a renewal fails", "guarded", "stop-on-loss"}
	EditRenew      = Edit{"renew the lease while the key is yours, and stop the work when that fails", "guarded", "renew renew-every max-renewals stop-on-loss"}
	EditRenewHash  = Edit{"renew the lease while the hash has your token", "redisson", "renew renew-every"}
	EditRelease    = Edit{"compare the token and delete in one script", "guarded", "release"}
	EditValidFor   = Edit{"time the lease on the holder's own clock", "guarded", "valid-for"}
	EditCleanUp    = Edit{"release after a failed acquire, and repeat a failed release", "guarded", "clean-up"}
	EditAcquire    = Edit{"take the key in one step that recognises your own token", "guarded", "acquire"}
	EditRetry      = Edit{"ask again after half a second", "guarded", "retry"}
	EditFence      = Edit{"hand out fencing tokens, which the store checks", "fenced", "acquire fence keeps"}

	EditRenewSooner = Edit{"renew more often, and stop the work when that fails", "guarded", "renew-every stop-on-loss valid-for"}
)
