package dialect

import (
	"slices"
	"strconv"
	"strings"
)

// Keys returns the keys among a command's arguments. It may miss some of a rare command that has several.
func (c *Command) Keys(args []string) (keys []string) {
	if !c.Takes(len(args)) {
		return nil
	}
	switch c.Name {
	case "eval", "evalsha", "eval_ro", "evalsha_ro", "fcall", "fcall_ro", "blmpop", "bzmpop":
		return counted(args[1:])
	case "lmpop", "zmpop", "sintercard", "zdiff", "zinter", "zintercard", "zunion":
		return counted(args)
	case "zdiffstore", "zinterstore", "zunionstore":
		return slices.Concat(args[:1], counted(args[1:]))
	case "del", "unlink", "exists", "touch", "mget", "watch", "pfcount", "pfmerge",
		"sdiff", "sdiffstore", "sinter", "sinterstore", "sunion", "sunionstore":
		return args
	case "blpop", "brpop", "bzpopmin", "bzpopmax":
		return args[:len(args)-1]
	case "brpoplpush", "blmove", "rename", "renamenx", "copy", "rpoplpush", "lmove", "smove", "zrangestore", "geosearchstore", "lcs":
		return args[:2]
	case "mset", "msetnx":
		for pair := range slices.Chunk(args, 2) {
			keys = append(keys, pair[0])
		}
		return keys
	case "xread", "xreadgroup":
		streams := args[1+slices.IndexFunc(args, func(arg string) bool { return strings.EqualFold(arg, "streams") }):]
		return streams[:len(streams)/2] // their positions follow
	case "bitop":
		return args[1:]
	case "msetex":
		return args[1:2]
	case "migrate":
		return args[2:3]
	}
	switch {
	case !c.Has(Keyed):
		return nil
	case strings.Contains(c.Name, "|"):
		return args[1:2]
	}
	return args[:1]
}

// counted returns the arguments that follow their number.
func counted(args []string) []string {
	if n, err := strconv.Atoi(args[0]); err == nil && n >= 0 && n < len(args) {
		return args[1 : 1+n]
	}
	return nil
}

// Channels returns the channels, or their patterns, among a command's arguments.
func (c *Command) Channels(args []string) []string {
	switch {
	case strings.HasSuffix(c.Name, "subscribe"):
		return args
	case strings.HasSuffix(c.Name, "publish") && len(args) > 0:
		return args[:1]
	}
	return nil
}
