package main

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/lockchaos/simrun/examples/kubernetes/kubetest"
	"github.com/lockchaos/simrun/sim/simtest"
)

func TestOperator(t *testing.T) {
	simtest.Test(t, kubetest.Strategy("ours", prompt), "node-cut-off.yaml", "api-server-away.yaml", "shutdown.yaml")
}

func TestOperatorThatSendsProtobuf(t *testing.T) {
	operator := func(ctx context.Context, p kubetest.Pod) {
		p.Config.ContentType = "application/vnd.kubernetes.protobuf"
		prompt(ctx, p)
	}
	simtest.Test(t, kubetest.Strategy("ours", operator), "node-cut-off.yaml")
}

func TestServerAnswers(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = l.Close() }()
	go kubetest.Serve(l, func() time.Time { return time.Now().Add(-time.Hour) })
	for _, c := range []struct {
		method, name, version string
		code                  int
		want                  string
	}{
		{"GET", "a", "", 404, "NotFound"},
		{"POST", "a", "", 201, `"resourceVersion":"1"`},
		{"POST", "a", "", 409, "AlreadyExists"},
		{"PUT", "a", "", 422, "Invalid"},
		{"PUT", "a", "1", 200, `"resourceVersion":"2"`},
		{"PUT", "a", "1", 409, "Conflict"},
		{"GET", "a", "", 200, "2020-01-01T11:"},
		{"PUT", "b", "", 201, `"name":"b"`},
	} {
		url := "http://" + l.Addr().String() + "/apis/coordination.k8s.io/v1/namespaces/default/leases"
		if c.method != "POST" {
			url += "/" + c.name
		}
		lease := fmt.Sprintf(`{"metadata":{"name":%q,"resourceVersion":%q},"spec":{"renewTime":"2020-01-01T12:30:00.000000Z"}}`, c.name, c.version)
		request, _ := http.NewRequestWithContext(t.Context(), c.method, url, strings.NewReader(lease))
		reply, err := http.DefaultClient.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		body, _ := io.ReadAll(reply.Body)
		_ = reply.Body.Close()
		if reply.StatusCode != c.code || !strings.Contains(string(body), c.want) {
			t.Errorf("%+v: got %d %s", c, reply.StatusCode, body)
		}
	}
}
