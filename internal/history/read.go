package history

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"regexp"
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/base/limits"
	"github.com/lockchaos/simrun/internal/base/strictjson"
	"github.com/lockchaos/simrun/internal/base/text"
)

// MaxLine is the longest line that a history may have, in bytes.
const MaxLine = limits.History

// MaxTime is the latest time that an event may have. It keeps sums of times from overflowing.
const MaxTime = 100 * 365 * 24 * time.Hour

// Problem is a reason to reject a history.
type Problem struct{ what, remedy string }

// Error says what is wrong, without the place.
func (p *Problem) Error() string { return p.what }

// The problems of a history.
var (
	ErrEmpty       = &Problem{"empty history", "record the run again"}
	ErrNoHeader    = &Problem{"the first line is not a header", "give a history.jsonl as simrun writes it, from its first line"}
	ErrHeader      = &Problem{"bad header", "record the run again"}
	ErrVersion     = &Problem{"unknown version of the format", "read it with the simrun that wrote it, or record the run again"}
	ErrSyntax      = &Problem{"not an event", "each line must be one JSON object as simrun writes it"}
	ErrUnknownKey  = &Problem{"unknown key", "remove it, or read the file with the simrun that wrote it"}
	ErrUnknownKind = &Problem{"unknown kind of event", "correct it, or read the file with the simrun that wrote it"}
	ErrOrder       = &Problem{"event out of order", "a history must be kept whole and in the order it was written"}
	ErrTime        = &Problem{"impossible time", "no run lasts 100 years: correct t, or record the run again"}
	ErrTooLong     = &Problem{"line longer than 1 MiB", "no event is that long: is this a history?"}
	ErrTooLarge    = &Problem{"history is too large", "record a shorter run, or set GOMEMLIMIT to the file's size to raise the limit"}
	// The events before the cut are valid, but the absence of an event proves nothing.
	ErrTruncated = &Problem{"history stops before its end event", "the run was cut short: record it again"}
)

// ReadFile is [ReadAll] for a regular file.
func ReadFile(path string) (h Header, events []Event, err error) {
	f, err := text.Open(path)
	if err != nil {
		return Header{}, nil, fmt.Errorf("open history: %w", err)
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	return ReadAll(f, path)
}

// ReadAll reads a history strictly. A rejection wraps a [Problem], with the name, line and remedy.
// The events before that line are returned too, so a truncated history can still be judged.
func ReadAll(in io.Reader, name string) (Header, []Event, error) {
	r := reader{name: name, line: 1, limit: limits.File()}
	err := r.read(in)
	return r.header, r.events, err
}

type reader struct {
	name   string
	line   int
	limit  int64  // in bytes
	header Header // its Version is 0 until it is read
	events []Event
	last   Event
}

func (r *reader) read(src io.Reader) error {
	if f, ok := src.(fs.File); ok {
		if info, err := f.Stat(); err == nil && info.Size() > r.limit {
			return r.tooLarge()
		}
	}
	in := bufio.NewReaderSize(text.NewReader(src), MaxLine+1)
	for size := int64(0); ; r.line++ {
		line, err := in.ReadSlice('\n')
		size += int64(len(line))
		line, whole := bytes.CutSuffix(line, []byte("\n"))
		switch blank := len(bytes.TrimSpace(line)) == 0; {
		case size > r.limit:
			return r.tooLarge()
		case errors.Is(err, bufio.ErrBufferFull):
			return r.fail(ErrTooLong, "")
		case err != nil && !errors.Is(err, io.EOF):
			return fmt.Errorf("%s:%d: read history: %w", r.name, r.line, err)
		case blank && !whole:
			return r.endOfFile()
		case blank:
		case r.header.Version == 0:
			err = r.readHeader(line)
		default:
			err = r.readEvent(line, whole)
		}
		if err != nil {
			return err
		}
	}
}

func (r *reader) endOfFile() error {
	switch {
	case r.header.Version == 0:
		return r.fail(ErrEmpty, "")
	case r.last.Kind != End:
		r.line--
		return r.fail(ErrTruncated, "")
	}
	return nil
}

// readEvent appends the event of a line. The line is whole if a newline ended it.
func (r *reader) readEvent(line []byte, whole bool) error {
	e, prev := &r.last, r.last
	if prev.Kind == End {
		return r.fail(ErrOrder, "a line follows the end event")
	}
	*e = Event{}
	if !quick(line, e) {
		*e = Event{} // quick may have set some fields
		if problem, detail := decode(line, e, eventKeys, 3, ErrSyntax); problem != nil {
			if !whole {
				problem, detail = ErrTruncated, "in the middle of a line"
			}
			return r.fail(problem, detail)
		}
	}
	switch {
	case !slices.Contains(Kinds, e.Kind):
		return r.fail(ErrUnknownKind, fmt.Sprintf("%q", e.Kind))
	case e.Seq != prev.Seq+1:
		return r.fail(ErrOrder, fmt.Sprintf("n is %d after %d", e.Seq, prev.Seq))
	case e.At < prev.At:
		return r.fail(ErrOrder, fmt.Sprintf("t is %d after %d", e.At, prev.At))
	case e.Of < 0 || e.Of >= e.Seq:
		return r.fail(ErrOrder, fmt.Sprintf("of is %d in event %d", e.Of, e.Seq))
	case min(e.Sent, e.Answered) < 0 || max(e.Sent, e.Answered) > int64(MaxTime):
		return r.fail(ErrTime, fmt.Sprintf("sent is %d, answered is %d", e.Sent, e.Answered))
	case min(e.Ended, e.Deadline) < 0 || max(e.Ended, e.Deadline) > int64(MaxTime):
		return r.fail(ErrTime, fmt.Sprintf("ended is %d, deadline is %d", e.Ended, e.Deadline))
	case e.Age < 0 || e.Age > e.At:
		return r.fail(ErrTime, fmt.Sprintf("age is %d, t is %d", e.Age, e.At))
	case e.At > int64(MaxTime):
		return r.fail(ErrTime, fmt.Sprintf("t is %d", e.At))
	}
	upgrade(e, r.header.Version)
	r.events = append(r.events, *e)
	return nil
}

// fail adds the place, a detail and the remedy to a problem.
func (r *reader) fail(p *Problem, detail string) error {
	if detail != "" {
		detail = " (" + detail + ")"
	}
	return fmt.Errorf("%s:%d: %w%s; %s", r.name, r.line, p, detail, p.remedy)
}

func (r *reader) tooLarge() error {
	return r.fail(ErrTooLarge, fmt.Sprintf("more than %d MiB", r.limit>>20))
}

func (r *reader) readHeader(line []byte) error {
	var peek struct {
		Version *int `json:"version"`
	}
	switch err := json.Unmarshal(line, &peek); {
	case string(bytes.TrimSpace(line)) == "{":
		return r.fail(ErrNoHeader, "the JSON is indented, but a history has one object per line")
	case err != nil:
		return r.fail(ErrNoHeader, err.Error())
	case peek.Version == nil:
		return r.fail(ErrNoHeader, "no version")
	case *peek.Version < 1 || *peek.Version > FormatVersion:
		return r.fail(ErrVersion, fmt.Sprintf("version %d, this simrun reads 1 to %d", *peek.Version, FormatVersion))
	}
	if problem, detail := decode(line, &r.header, headerKeys, 0, ErrHeader); problem != nil {
		return r.fail(problem, detail)
	}
	if m := nullNumber.FindSubmatch(line); m != nil {
		return r.fail(ErrHeader, fmt.Sprintf("%s cannot be null", m[1]))
	}
	if h := r.header; h.Lease < 0 || h.Sections < 0 || h.MinSections < 0 {
		return r.fail(ErrHeader, "lease, sections and min_sections cannot be negative")
	}
	return nil
}

// nullNumber matches a number of the header that encoding/json would silently read as 0.
var nullNumber = regexp.MustCompile(`"(seed|sections|min_sections|lease|stock|servers|keys|permits)"\s*:\s*null`)

// The keys that a line may have; an event must have the first three.
var eventKeys, headerKeys = strictjson.Keys[Event](), strictjson.Keys[Header]()

// decode reads a line into v. It returns other for any mistake but an unknown key.
func decode(line []byte, v any, keys []string, required int, other *Problem) (*Problem, string) {
	err := strictjson.Unmarshal(line, v, keys, required)
	if key, unknown := errors.AsType[strictjson.UnknownKey](err); unknown {
		return ErrUnknownKey, fmt.Sprintf("%q", string(key))
	} else if err != nil {
		return other, err.Error()
	}
	return nil, ""
}
