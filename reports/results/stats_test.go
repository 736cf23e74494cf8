package results

import "testing"

func TestWilson(t *testing.T) {
	// Brown, Cai and DasGupta, "Interval Estimation for a Binomial Proportion", 2001, give the formula;
	// the values are those of R's prop.test(x, n, correct = FALSE).
	for _, c := range []struct {
		k, n      int
		low, high float64
	}{{0, 0, 0, 1}, {0, 40, 0, 0.0876}, {20, 40, 0.3520, 0.6480}, {40, 40, 0.9124, 1}} {
		low, high := Wilson(c.k, c.n)
		if diff := max(low-c.low, c.low-low, high-c.high, c.high-high); diff > 1e-4 {
			t.Errorf("%d of %d: got %.4f to %.4f, want %.4f to %.4f", c.k, c.n, low, high, c.low, c.high)
		}
	}
}
