package main

import (
	"context"
	"net/http"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/aws/retry"
	"github.com/aws/aws-sdk-go-v2/service/s3"

	"github.com/lockchaos/simrun/sim/simtest"
)

const endpoint = "http://store.invalid"

// newClient returns an SDK client that can reach only the simulated store.
func newClient(e simtest.Env) *s3.Client {
	return s3.New(s3.Options{
		Region:       "simulated",
		BaseEndpoint: aws.String(endpoint),
		UsePathStyle: true,
		HTTPClient:   &http.Client{Transport: &http.Transport{DialContext: e.Dial}},
		Credentials: aws.CredentialsProviderFunc(func(context.Context) (aws.Credentials, error) {
			return aws.Credentials{AccessKeyID: "test", SecretAccessKey: "test"}, nil
		}),
		// The SDK draws its backoff from crypto/rand, which no seed can repeat.
		Retryer: retry.NewStandard(func(o *retry.StandardOptions) {
			o.Backoff = retry.BackoffDelayerFunc(func(attempt int, _ error) (time.Duration, error) {
				return time.Duration(e.Jitter() * float64(time.Second<<attempt)), nil
			})
		}),
	})
}
