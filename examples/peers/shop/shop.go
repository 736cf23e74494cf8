// Package shop is the locking of one small service, written with four libraries. The service
// sells an item under a lock for that item, within the request's deadline.
//
// drafts.go has the shortest code that each library accepts, and finished.go the code that
// passes all checks of the test.
package shop

import (
	"context"
	"time"

	"github.com/redis/go-redis/v9"
	"github.com/redis/rueidis/rueidislock"
)

// Shop holds what a service sets up once.
type Shop struct {
	Redis   *redis.Client
	Rueidis rueidislock.Locker
	Lease   time.Duration
}

// Sale is the work that needs the lock.
type Sale func(context.Context) error
