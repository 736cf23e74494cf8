package lockspec

import (
	"embed"
)

//go:embed presets
var presetFiles embed.FS

// Preset is a ready-made lock file.
type Preset struct {
	Name, Title, Text string
	Reference         string `json:"-"` // the reference lock that it imitates, if any
}

// Presets lists the ready-made lock files, the simplest first.
func Presets() []Preset {
	all := []Preset{
		{Name: "set-nx", Title: "SET NX PX + DEL", Reference: "naive"},
		{Name: "get-del", Title: "GET, compare, DEL"},
		{Name: "redis-py", Title: "redis-py's Lock", Reference: "token"},
		{Name: "native", Title: "Native compare-and-delete (Redis 8.4)"},
		{Name: "one-server-redlock", Title: "Redlock on one server"},
		{Name: "redisson", Title: "Redisson's RLock: renews, but never stops its holder"},
		{Name: "watchdog", Title: "Renews, and stops its holder at a loss", Reference: "watchdog"},
		{Name: "capped", Title: "Renewed five times", Reference: "capped"},
		{Name: "guarded", Title: "Renewed and timed", Reference: "guarded"},
		{Name: "fenced", Title: "Fencing tokens", Reference: "fenced"},
		{Name: "claim", Title: "A job that runs once in each period (claim)"},
	}
	for i, p := range all {
		all[i].Text = PresetText(p.Name)
		if p.Reference != "" {
			all[i].Title += " (" + p.Reference + ")"
		}
	}
	return all
}

// PresetText returns the text of a preset, or "" if there is none with that name.
func PresetText(name string) string {
	src, _ := presetFiles.ReadFile("presets/" + name + ".yaml")
	return string(src)
}
