package forms

import (
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/redis/go-redis/v9"
)

// listen takes a message only as a hint: it tries after each one, and at least every second. The
// first message confirms the subscription, so the next try covers a release that came before it.
func (l *Lock) listen(ctx context.Context, try attempt) error {
	sub := l.rdb.Subscribe(ctx, l.channel()) // a new one for each acquire
	defer func() { _ = sub.Close() }()
	for tries := 0; ctx.Err() == nil; tries++ {
		if won, err := try(ctx); won || err != nil {
			return err
		}
		_, err := sub.ReceiveTimeout(ctx, l.pause(tries))
		if err != nil && !errors.Is(err, os.ErrDeadlineExceeded) {
			_ = sleep(ctx, l.pause(tries)) // poll until go-redis has subscribed again
		}
	}
	return ctx.Err()
}

// publish wakes the waiters. It may fail, because they also try by themselves.
func (l *Lock) publish(ctx context.Context) {
	l.rdb.Publish(ctx, l.channel(), "free")
}

// channelOfKey names the database too, because channels span all databases.
func (l *Lock) channelOfKey() string {
	database := 0 // a Cluster has no other
	if client, ok := l.rdb.(*redis.Client); ok {
		database = client.Options().DB
	}
	return fmt.Sprintf("%s:free:%d", l.key, database)
}
