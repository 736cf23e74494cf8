package main

import (
	"context"
	"errors"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/s3"
	"github.com/aws/aws-sdk-go-v2/service/s3/types"

	"github.com/lockchaos/simrun/sim/simtest"
)

// A lock with an expiry learns an object's age from these replies.
func TestStoreTellsAnObjectsAge(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = l.Close() }()
	written := time.Date(2020, 1, 1, 12, 0, 0, 0, time.UTC)
	go serve(l, func() time.Time { return written })
	client := newClient(simtest.Env{
		Dial:   func(context.Context, string, string) (net.Conn, error) { return net.Dial("tcp", l.Addr().String()) },
		Jitter: func() float64 { return 0 },
	})
	ctx, in, key := t.Context(), aws.String(bucket), aws.String("lock")

	if _, err := client.HeadObject(ctx, &s3.HeadObjectInput{Bucket: in, Key: key}); !errors.As(err, new(*types.NotFound)) {
		t.Errorf("HEAD of a missing object: %v", err)
	}
	put, err := client.PutObject(ctx, &s3.PutObjectInput{Bucket: in, Key: key, Body: strings.NewReader("A"), Metadata: map[string]string{"until": "noon"}})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := client.DeleteObjectTagging(ctx, &s3.DeleteObjectTaggingInput{Bucket: in, Key: key}); err == nil {
		t.Error("the store pretends to know tags")
	}
	head, err := client.HeadObject(ctx, &s3.HeadObjectInput{Bucket: in, Key: key})
	if err != nil || !aws.ToTime(head.LastModified).Equal(written) || head.Metadata["until"] != "noon" || *head.ETag != *put.ETag {
		t.Errorf("HEAD: %+v, %v", head, err)
	}
	get, err := client.GetObject(ctx, &s3.GetObjectInput{Bucket: in, Key: key})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = get.Body.Close() }()
	if !aws.ToTime(get.LastModified).Equal(written) || get.Metadata["until"] != "noon" {
		t.Errorf("GET: %+v", get)
	}
}
