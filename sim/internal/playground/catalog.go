package playground

import (
	"slices"
	"time"

	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/strategy/lockspec"
)

// Catalog is what a visitor can choose from.
type Catalog struct {
	Presets []lockspec.Preset `json:"presets"`
	Stories []story           `json:"stories"`
}

type story struct {
	Name    string   `json:"name"`
	Title   string   `json:"title"`
	Summary string   `json:"summary"`
	Sliders []slider `json:"sliders"`
}

// slider is a parameter of a scenario. Its numbers are milliseconds.
type slider struct {
	Name  string `json:"name"`
	Label string `json:"label"`
	Min   int64  `json:"min"`
	Max   int64  `json:"max"`
	Step  int64  `json:"step"`
	Value int64  `json:"value"`
}

// featured has the scenarios that the page offers first, each with the parameter that matters
// besides the lease. For the other scenarios that is the length of the work.
var featured = map[string]struct{ title, parameter, label string }{
	"expiry":             {title: "The work takes long"},
	"gc-pause":           {"The holder freezes in a GC pause", "pause.for", "How long does the holder stop?"},
	"pause-before-write": {title: "The holder freezes just before it writes"},
	"partition":          {"The holder is cut off from Redis", "partition.for", "How long is it cut off?"},
	"delayed-write":      {"A write arrives late", "delayed-write.by", "How late is the write?"},
	"clock-jump":         {"Redis's clock jumps", "clock-jump.by", "How far does the clock jump?"},
	"crash":              {title: "The holder crashes"},
	"reply-lost":         {title: "A reply gets lost"},
	"redis-restart":      {"Redis restarts without its data", "redis-restart.for", "How long is Redis down?"},
	"failover":           {"A replica takes over", "failover.lag", "How far behind is the replica?"},
	"check-then-delete":  {title: "The holder freezes while it releases"},
}

// NewCatalog lists the presets and the scenarios that apply to a lock file. It uses one server, and has
// neither readers nor a Close.
func NewCatalog() Catalog {
	c := Catalog{Presets: lockspec.Presets()}
	for _, sc := range scenarios.Builtin() {
		if sc.Servers > 1 || sc.Client.Readers > 0 || sc.Client.ShutsDown {
			continue
		}
		f := featured[sc.Name]
		if f.parameter == "" {
			f.parameter, f.label = "work", "How long does the work take?"
		}
		lease := newSlider(sc.Name, "lease", "How long is the lease?")
		lease.Min += parameter(sc.Name, "renew") // the lease must outlast a fixed interval
		sliders := slices.DeleteFunc([]slider{newSlider(sc.Name, f.parameter, f.label), lease}, func(s slider) bool { return s.Value == 0 })
		c.Stories = append(c.Stories, story{sc.Name, f.title, sc.Summary, sliders})
	}
	return c
}

func newSlider(scenario, name, label string) slider {
	value, step := parameter(scenario, name), int64(1000)
	for step > 1 && (value < 10*step || value%step != 0) {
		step /= 10
	}
	return slider{name, label, step, 2 * value, step, value}
}

// parameter returns a scenario's parameter in milliseconds, or 0 if it is absent or a range.
func parameter(scenario, name string) int64 {
	value, _ := scenarios.Parameter(scenario, scenarios.Text(scenario), name)
	d, _ := time.ParseDuration(value)
	return d.Milliseconds()
}
