package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/s3"

	"github.com/lockchaos/simrun/lock"
)

const bucket = "state"

// lockfile is held by the client that created its object. The object never expires.
type lockfile struct {
	client     *s3.Client
	key, owner string
	jitter     func() float64
	mended     bool

	id string // the object's content: the owner and a number, new for each Lock
}

func (l *lockfile) Lock(ctx context.Context) error {
	l.id = fmt.Sprintf("%s %.15f", l.owner, l.jitter())
	for {
		_, err := l.client.PutObject(ctx, &s3.PutObjectInput{
			Bucket: aws.String(bucket), Key: &l.key, Body: strings.NewReader(l.id), IfNoneMatch: aws.String("*"),
		})
		if err != nil && l.mended { // the SDK's retry may have collided with its first attempt
			_, err = l.ownETag(ctx)
		}
		if err == nil {
			return nil
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(time.Duration((1 + l.jitter()) * float64(time.Second))):
		}
	}
}

func (l *lockfile) Unlock(ctx context.Context) error {
	tag, err := l.ownETag(ctx)
	if err != nil {
		return err
	}
	request := &s3.DeleteObjectInput{Bucket: aws.String(bucket), Key: &l.key}
	if l.mended { // a retry must not delete the next holder's object
		request.IfMatch = tag
	}
	_, err = l.client.DeleteObject(ctx, request)
	var reply interface{ HTTPStatusCode() int }
	if errors.As(err, &reply) && (reply.HTTPStatusCode() == http.StatusNotFound || reply.HTTPStatusCode() == http.StatusPreconditionFailed) {
		return nil // an earlier attempt deleted it
	}
	return err
}

// ownETag returns the object's ETag, or an error if the latest Lock did not create the object.
func (l *lockfile) ownETag(ctx context.Context) (*string, error) {
	object, err := l.client.GetObject(ctx, &s3.GetObjectInput{Bucket: aws.String(bucket), Key: &l.key})
	if err != nil {
		return nil, err
	}
	defer func() { _ = object.Body.Close() }()
	id, err := io.ReadAll(object.Body)
	if err == nil && string(id) != l.id {
		err = lock.ErrNotHeld
	}
	return object.ETag, err
}
