package results

import "math"

// Significance levels for [fisher].
const (
	significant = 0.01 // the rates differ
	doubtful    = 0.05 // more runs are needed
)

// fisher returns the two-sided p-value of Fisher's exact test for k1 of n1 against k2 of n2.
func fisher(k1, n1, k2, n2 int) float64 {
	k, n := k1+k2, n1+n2
	p := func(i int) float64 { return math.Exp(logChoose(k, i) + logChoose(n-k, n2-i) - logChoose(n, n2)) }
	seen, sum := p(k2), 0.0
	for i := max(0, k-n1); i <= min(k, n2); i++ {
		if q := p(i); q <= seen*(1+1e-9) {
			sum += q
		}
	}
	return min(sum, 1)
}

func logChoose(n, k int) float64 {
	a, _ := math.Lgamma(float64(n + 1))
	b, _ := math.Lgamma(float64(k + 1))
	c, _ := math.Lgamma(float64(n - k + 1))
	return a - b - c
}

// Wilson returns the 95 % score interval for k successes in n trials (Wilson, 1927).
func Wilson(k, n int) (low, high float64) {
	if n == 0 {
		return 0, 1
	}
	const z = 1.959964
	p, m := float64(k)/float64(n), float64(n)
	middle := (p + z*z/(2*m)) / (1 + z*z/m)
	half := z / (1 + z*z/m) * math.Sqrt(p*(1-p)/m+z*z/(4*m*m))
	return max(middle-half, 0), min(middle+half, 1)
}

func count[T any](s []T, match func(T) bool) (n int) {
	for _, v := range s {
		if match(v) {
			n++
		}
	}
	return n
}
