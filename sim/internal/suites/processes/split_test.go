//go:build ci && split && unix

package processes

// Only the native build has this change.
func init() { changes["address"] = changes["no-ttl"] }
