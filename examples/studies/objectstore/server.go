package main

import (
	"crypto/md5"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
)

// serve is an object store with GetObject, HeadObject and the conditional PutObject and DeleteObject
// of S3's API reference. Its writes are atomic, so it never answers 409 ConditionalRequestConflict.
func serve(l net.Listener, now func() time.Time) {
	_ = http.Serve(l, &store{now: now, objects: map[string]object{}}) // ends when l is closed
}

type store struct {
	now func() time.Time

	mu      sync.Mutex
	objects map[string]object // by path
}

type object struct {
	body   []byte
	header http.Header // of a reply to GET or HEAD
}

// storedHeaders come back with the object, as its metadata does.
var storedHeaders = []string{"Cache-Control", "Content-Disposition", "Content-Language", "Content-Type", "Expires"}

func newObject(r *http.Request, body []byte, date string) object {
	h := http.Header{}
	for name, values := range r.Header {
		if strings.HasPrefix(name, "X-Amz-Meta-") || slices.Contains(storedHeaders, name) {
			h[name] = values
		}
	}
	h.Set("ETag", etag(body))
	h.Set("Last-Modified", date)
	h.Set("Content-Length", strconv.Itoa(len(body)))
	return object{body, h}
}

// plain reports whether a request is about one object's content. Tags, lists and copies would
// otherwise be mistaken for that.
func plain(r *http.Request) bool {
	query := r.URL.Query()
	query.Del("x-id") // the SDK's name of the operation
	return len(query) == 0 && r.Header.Get("X-Amz-Copy-Source") == ""
}

func (s *store) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	code, reply := failure(http.StatusBadRequest, "IncompleteBody")
	if body, err := io.ReadAll(r.Body); err == nil {
		code, reply = s.apply(r, body, w.Header())
	}
	w.WriteHeader(code)
	_, _ = w.Write(reply) // the client may be gone
}

func (s *store) apply(r *http.Request, body []byte, h http.Header) (code int, reply []byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	date := s.now().UTC().Format(http.TimeFormat)
	h.Set("Date", date)
	reads := r.Method == http.MethodGet || r.Method == http.MethodHead
	old, exists := s.objects[r.URL.Path]
	switch match := r.Header.Get("If-Match"); {
	case !plain(r):
		return failure(http.StatusNotImplemented, "NotImplemented")
	case !exists && (reads || match != ""):
		return failure(http.StatusNotFound, "NoSuchKey")
	case match != "" && match != "*" && match != etag(old.body),
		exists && r.Method == http.MethodPut && r.Header.Get("If-None-Match") == "*":
		return failure(http.StatusPreconditionFailed, "PreconditionFailed")
	}
	switch r.Method {
	case http.MethodGet, http.MethodHead: // net/http drops the body for HEAD
		maps.Copy(h, old.header)
		return http.StatusOK, old.body
	case http.MethodPut:
		s.objects[r.URL.Path] = newObject(r, body, date)
		h.Set("ETag", etag(body))
		return http.StatusOK, nil
	case http.MethodDelete:
		delete(s.objects, r.URL.Path)
		return http.StatusNoContent, nil
	}
	return failure(http.StatusNotImplemented, "NotImplemented")
}

func etag(body []byte) string { return fmt.Sprintf(`"%x"`, md5.Sum(body)) }

func failure(code int, name string) (int, []byte) {
	return code, []byte("<Error><Code>" + name + "</Code></Error>")
}
