package defect

// These sentences end the fixes that add a second key to a script. Redis Cluster hashes only the first {…} of
// a name, so such a name is in the key's slot whether or not the key has a hash tag of its own.
const (
	counterInSlot = ". In a cluster, name the counter <key>:{<key>}:fence, and start it above any earlier token"
	readersInSlot = ". In a cluster, name the readers' key <key>:{<key>}:readers"
)
