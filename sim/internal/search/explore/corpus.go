package explore

import (
	"encoding/json"
	"errors"
	"fmt"
	"hash/fnv"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/report/store"
	"github.com/lockchaos/simrun/scenarios"
)

// maxCorpus bounds how many runs are kept to be varied.
const maxCorpus = 1000

// corpus stores the runs that did something new as scenario files. A later search begins with them.
type corpus struct {
	dir   string    // "" writes no files
	old   []example // from the folder, sorted by file name
	added []example
}

// read reads the scenarios in the folder. An invalid file is an error, because a user may have
// written it and would expect it to run.
func (c *corpus) read() error {
	if c.dir == "" {
		return nil
	}
	if err := CheckVersion(c.dir); err != nil {
		return err
	}
	names, _ := fs.Glob(os.DirFS(c.dir), "*.yaml") // the pattern is valid
	for _, name := range names {
		name = filepath.Join(c.dir, name)
		src, err := text.ReadFile(name)
		if err == nil {
			_, err = scenarios.Parse(name, src)
		}
		if err != nil {
			return fmt.Errorf("%w: %w", ErrCorpus, err)
		}
		e := example{Source: string(src), Seed: 1}
		if m := seedLine.FindStringSubmatch(e.Source); m != nil {
			if seed, err := strconv.ParseUint(m[1], 10, 64); err == nil && seed > 0 {
				e.Seed = seed
			}
		}
		c.old = append(c.old, e)
	}
	return nil
}

// ErrNewer means that a later version of simrun has written the folder.
var ErrNewer = errors.New("upgrade simrun, or use another folder")

// CheckVersion refuses a folder whose found.json has a later format, because the search would
// overwrite it. A missing file does no harm: the search needs only the scenarios.
func CheckVersion(dir string) error {
	if dir == "" {
		return nil
	}
	path, found := filepath.Join(dir, FoundFile), struct{ Version int }{1}
	if data, err := text.ReadFile(path); err == nil {
		_ = json.Unmarshal(data, &found)
	}
	if found.Version > FoundVersion {
		return fmt.Errorf("%s has format version %d, but this simrun reads only up to version %d; %w", path, found.Version, FoundVersion, ErrNewer)
	}
	return nil
}

func (c *corpus) add(e example) error {
	if c.added = append(c.added, e); c.dir == "" {
		return nil
	}
	return c.write(runFile(e.Source, e.Seed), e.Source, e.Seed)
}

func runFile(source string, seed uint64) string {
	h := fnv.New64a()
	fmt.Fprint(h, source)
	return fmt.Sprintf("run-%016x.yaml", h.Sum64()^seed)
}

// unknownFolder keeps the examples of unknown runs out of the corpus, so that later searches do not
// begin with them.
const unknownFolder = "unknown"

// seedLine matches the comment that gives a corpus file its seed.
var seedLine = regexp.MustCompile(`(?m)^# seed ([0-9]+)$`)

// ErrCorpus means that a .yaml file in the folder is unreadable or invalid.
var ErrCorpus = errors.New("the folder has a file that is not a scenario")

// write puts a scenario into the folder.
func (c *corpus) write(name, source string, seed uint64) error {
	data := fmt.Appendf(nil, "# seed %d\n%s", seed, seedLine.ReplaceAllString(source, ""))
	err := store.WriteBytes(filepath.Join(c.dir, name), data)
	if errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("the folder of the corpus is gone: %w", err)
	}
	return err
}

// finish writes the result into the folder, and replaces each scenario in it by the name of its file.
func (c *corpus) finish(r *Result) error {
	if c.dir == "" {
		return nil
	}
	for i, f := range r.Found {
		words := slices.Concat([]string{"found", f.Property}, f.Faults, f.Client)
		if f.Defect != "" {
			words = slices.Insert(words, 2, f.Defect)
		}
		r.Found[i].Scenario = fmt.Sprintf("%.120s.yaml", strings.Join(words, "-"))
		if err := c.write(r.Found[i].Scenario, f.Scenario, f.Seed); err != nil {
			return err
		}
	}
	for i, u := range r.UnknownReasons {
		if u.Scenario == "" {
			continue
		}
		if err := os.MkdirAll(filepath.Join(c.dir, unknownFolder), 0o777); err != nil {
			return err
		}
		r.UnknownReasons[i].Scenario = unknownFolder + "/" + runFile(u.Scenario, u.Seed)
		if err := c.write(r.UnknownReasons[i].Scenario, u.Scenario, u.Seed); err != nil {
			return err
		}
	}
	data, err := json.MarshalIndent(r, "", "  ")
	if err != nil {
		return err
	}
	return store.WriteBytes(filepath.Join(c.dir, FoundFile), append(data, '\n'))
}

// hash tells corpora apart.
func (c *corpus) hash() string {
	h := fnv.New64a()
	for _, r := range c.old {
		fmt.Fprintf(h, "%d %d %s", r.Seed, len(r.Source), r.Source)
	}
	return fmt.Sprintf("%016x", h.Sum64())
}
