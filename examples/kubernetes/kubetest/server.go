package kubetest

import (
	"encoding/json"
	"errors"
	"io"
	"net"
	"net/http"
	"strconv"
	"sync"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/client-go/kubernetes/scheme"
)

var (
	resource = coordinationv1.Resource("leases")
	kind     = coordinationv1.SchemeGroupVersion.WithKind("Lease")
)

// Serve is an API server that gets, creates and updates Leases. Leader election needs no watch.
//
// A real API server's clock plays no part in an election, so now serves as the clock of the
// writing node: a clock fault shifts the renewTime that the other nodes read.
func Serve(l net.Listener, now func() time.Time) {
	const path = "/apis/coordination.k8s.io/v1/namespaces/{namespace}/leases"
	s := &server{now: now, leases: map[string]*coordinationv1.Lease{}}
	mux := http.NewServeMux()
	mux.Handle("POST "+path, s)
	mux.Handle("GET "+path+"/{name}", s)
	mux.Handle("PUT "+path+"/{name}", s)
	_ = http.Serve(l, mux) // ends when l is closed
}

type server struct {
	now func() time.Time

	mu       sync.Mutex
	leases   map[string]*coordinationv1.Lease // by keyOf; a stored Lease never changes
	revision int
}

func (s *server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	answer := s.write
	if r.Method == http.MethodGet {
		answer = s.get
	}
	code, body := answer(r)
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(code)
	_ = json.NewEncoder(w).Encode(body) // the client may be gone
}

func (s *server) get(r *http.Request) (code int, body any) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if lease := s.leases[keyOf(r, r.PathValue("name"))]; lease != nil {
		return http.StatusOK, lease
	}
	return failure(apierrors.NewNotFound(resource, r.PathValue("name")))
}

// write follows pkg/registry/coordination/lease in Kubernetes: an update may create a Lease,
// and is never unconditional.
func (s *server) write(r *http.Request) (code int, body any) {
	lease, err := readLease(r.Body)
	if err != nil {
		return failure(apierrors.NewBadRequest(err.Error()))
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	key := keyOf(r, lease.Name)
	switch old, seconds := s.leases[key], lease.Spec.LeaseDurationSeconds; {
	case seconds != nil && *seconds <= 0:
		return invalid(lease, field.Invalid(field.NewPath("spec", "leaseDurationSeconds"), *seconds, "must be positive"))
	case old == nil:
		code = http.StatusCreated
	case r.Method == http.MethodPost:
		return failure(apierrors.NewAlreadyExists(resource, lease.Name))
	case lease.ResourceVersion == "":
		return invalid(lease, field.Required(field.NewPath("metadata", "resourceVersion"), "an update needs it"))
	case lease.ResourceVersion != old.ResourceVersion:
		return failure(apierrors.NewConflict(resource, lease.Name, errors.New("the resourceVersion is out of date")))
	default:
		code = http.StatusOK
	}
	if t := lease.Spec.RenewTime; t != nil {
		t.Time = t.Add(time.Until(s.now()))
	}
	s.revision++
	lease.ResourceVersion = strconv.Itoa(s.revision)
	lease.SetGroupVersionKind(kind)
	s.leases[key] = lease
	return code, lease
}

// readLease reads JSON, or protobuf, which client-go sends by default. Replies are always JSON:
// client-go decodes them by their Content-Type.
func readLease(body io.Reader) (*coordinationv1.Lease, error) {
	data, err := io.ReadAll(body)
	if err != nil {
		return nil, err
	}
	lease := new(coordinationv1.Lease)
	return lease, runtime.DecodeInto(scheme.Codecs.UniversalDeserializer(), data, lease)
}

func keyOf(r *http.Request, name string) string {
	return r.Host + "/" + r.PathValue("namespace") + "/" + name
}

func invalid(lease *coordinationv1.Lease, err *field.Error) (code int, body any) {
	return failure(apierrors.NewInvalid(kind.GroupKind(), lease.Name, field.ErrorList{err}))
}

func failure(err *apierrors.StatusError) (code int, body any) {
	status := err.Status()
	status.TypeMeta = metav1.TypeMeta{Kind: "Status", APIVersion: "v1"}
	return int(status.Code), status
}
