package shard

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"os"

	"github.com/google/renameio/v2/maybe"

	"github.com/lockchaos/simrun/internal/base/text"
)

// Errors for errors.Is.
var (
	ErrTorn       = errors.New("damaged or cut short") // the earlier lines are valid
	ErrForeign    = errors.New("not a shard that this program reads")
	ErrUnfinished = errors.New("not all shards are complete")
)

// A line is the JSON array ["checksum", value], so that other tools can read the file, too.
var castagnoli = crc32.MakeTable(crc32.Castagnoli)

const sumLen = len(`["01234567",`)

func appendLine(b []byte, v any) ([]byte, error) {
	value, err := json.Marshal(v)
	if err != nil {
		return b, err
	}
	return fmt.Appendf(b, "[\"%08x\",%s]\n", crc32.Checksum(value, castagnoli), value), nil
}

// parseLine returns the value of a whole line.
func parseLine(line []byte) (json.RawMessage, bool) {
	line = bytes.TrimSpace(line)
	if len(line) <= sumLen || !bytes.HasSuffix(line, []byte("]")) {
		return nil, false
	}
	value := line[sumLen : len(line)-1]
	return value, string(line[:sumLen]) == fmt.Sprintf("[\"%08x\",", crc32.Checksum(value, castagnoli))
}

// Read passes each line after the header to take. It stops with [ErrTorn] at a damaged line.
func Read(path string, take func(Header, json.RawMessage) error) (h Header, err error) {
	f, err := text.Open(path)
	if err != nil {
		return h, err
	}
	defer f.Close()
	return read(path, f, take)
}

func read(path string, from io.Reader, take func(Header, json.RawMessage) error) (h Header, err error) {
	in := bufio.NewReaderSize(text.NewReader(from), 1<<16)
	for n := 1; ; n++ {
		line, err := in.ReadBytes('\n')
		if errors.Is(err, io.EOF) && len(line) == 0 && n > 1 {
			return h, nil
		}
		if err != nil && !errors.Is(err, io.EOF) {
			return h, err
		}
		value, whole := parseLine(line)
		switch {
		case n == 1 && (!whole || json.Unmarshal(value, &h) != nil || h.Format < 1):
			return h, fmt.Errorf("%s: %w", path, ErrForeign)
		case n == 1 && h.Format > format:
			return h, fmt.Errorf("%s: %w: its format is %d, that of this program %d", path, ErrForeign, h.Format, format)
		case len(bytes.TrimSpace(line)) == 0:
		case !whole:
			return h, fmt.Errorf("%s: line %d is %w", path, n, ErrTorn)
		case n > 1:
			if err := take(h, value); err != nil {
				return h, fmt.Errorf("%s: line %d: %w", path, n, err)
			}
		}
	}
}

// ReadHeader reads only the first line.
func ReadHeader(path string) (Header, error) {
	enough := errors.New("enough")
	h, err := Read(path, func(Header, json.RawMessage) error { return enough })
	if errors.Is(err, enough) || errors.Is(err, ErrTorn) {
		err = nil
	}
	return h, err
}

// Log is a shard's file, open for appending.
type Log struct {
	path   string
	header Header
	file   *os.File
	size   int64
	base   int64 // the size after the last rewrite
}

// Write replaces the file atomically with a header and lines, and keeps it open for more.
func Write(path string, h Header, lines []any) (*Log, error) {
	h.Format = format
	l := &Log{path: path, header: h}
	return l, l.Rewrite(lines)
}

// Rewrite replaces all lines but the header.
func (l *Log) Rewrite(lines []any) (err error) {
	var data []byte
	for _, v := range append([]any{l.header}, lines...) {
		if data, err = appendLine(data, v); err != nil {
			return err
		}
	}
	l.Close() // some systems do not replace an open file
	if err := maybe.WriteFile(l.path, data, 0o644); err != nil {
		return err
	}
	l.size, l.base = int64(len(data)), int64(len(data))
	l.file, err = os.OpenFile(l.path, os.O_WRONLY|os.O_APPEND, 0)
	return err
}

// Add appends a line with a single write.
func (l *Log) Add(v any) error {
	line, err := appendLine(nil, v)
	if err == nil {
		_, err = l.file.Write(line)
	}
	l.size += int64(len(line))
	return err
}

// Grown reports whether a rewrite pays off: the file has quadrupled, and grown by 4 MiB more.
func (l *Log) Grown() bool { return l.size > 4*l.base+4<<20 }

// Close closes the file. Writes are unbuffered, so it has no error to report.
func (l *Log) Close() { _ = l.file.Close() }
