package scenarios

import "testing"

func TestACapIsANumberOfRenewalsOrATime(t *testing.T) {
	for keys, want := range map[string]int{
		"cap: 10":                       10,
		"cap: 60s":                      5,
		"lease: 6s\ncap: 10s":           4,
		"lease: 6s\ncap: 11.9s":         4,
		"lease: 10s\ncap: 10s":          2,
		"cap: 1m\nlease: 6s\nrenew: 1s": 59,
	} {
		s, err := Parse("cap.yaml", []byte("name: cap\nsummary: A cap.\nwork: 1s\n"+keys+"\n"))
		if err != nil || s.Cap != want {
			t.Errorf("%q: got %+v, %v, want %d renewals", keys, s, err, want)
		}
	}
}
