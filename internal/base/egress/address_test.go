package egress

import "testing"

func TestAServerIsOneAddress(t *testing.T) {
	for server, isValid := range map[string]bool{
		"localhost:5432": true, "127.0.0.1:80": true, "[::1]:80": true, t.TempDir(): true, "@abstract": true,
		"": false, "localhost": false, ":5432": false, "localhost:0": false, "localhost:*": false, "*:5432": false,
		"10.0.0.0/8:80": false, "http://localhost:80": false, "postgres://user@db:5432": false, "db.sock": false,
	} {
		if err := CheckServer(server); (err == nil) != isValid {
			t.Errorf("%q: %v", server, err)
		}
	}
}
