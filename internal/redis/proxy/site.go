package proxy

import "github.com/alicebob/miniredis/v2/proto"

// siteCommand is no command of Redis. The proxy takes it, and gives no reply.
const siteCommand = "simrun.site"

// Announce returns the bytes with which a client says where its next commands on the connection come from.
// [Options.Command] gets that text.
func Announce(site string) []byte { return []byte(proto.Strings(siteCommand, site)) }
