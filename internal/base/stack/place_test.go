package stack

import "testing"

func TestALibrarysLineNamesTheUsersCall(t *testing.T) {
	for _, c := range []struct {
		name, frames string
		want         Place
	}{
		{"Groovy", "take\n\t/app/Lock.groovy:3\nrun\n\t/app/Adapter.java:9\n", Place{Line: "/app/Lock.groovy:3"}},
		{"own code", "take\n\t/app/lock.py:3\nmain\n\t/app/adapter.py:9\n", Place{Line: "/app/lock.py:3"}},
		{
			"pip", "take\n\t/env/site-packages/l/lock.py:3\nenter\n\t/env/site-packages/l/lock.py:1\nbuy\n\t/app/shop.py:9\nmain\n\t/app/adapter.py:2\n",
			Place{"/env/site-packages/l/lock.py:3", true, "/app/shop.py:9", Library{"l", "", "lock.py:3", "enter"}},
		},
		{"npm", "take\n\t/app/node_modules/l/index.js:3\nbuy\n\t/app/shop.mts:9\n", Place{"/app/node_modules/l/index.js:3", true, "/app/shop.mts:9", Library{"l", "", "index.js:3", "take"}}},
		{"a library's timer", "renew\n\t/app/node_modules/l/index.js:3\n", Place{Line: "/app/node_modules/l/index.js:3", InLibrary: true, Library: Library{"l", "", "index.js:3", "renew"}}},
		{
			"Go with -trimpath", "x.org/l.Take()\n\tx.org/l@v1.2.0/l.go:3\nx.org/shop.Buy()\n\tx.org/shop/buy.go:9\n",
			Place{"x.org/l@v1.2.0/l.go:3", true, "x.org/shop/buy.go:9", Library{"x.org/l", "1.2.0", "l.go:3", "Take"}},
		},
	} {
		if got := ParseSite(c.frames).Place(""); got != c.want {
			t.Errorf("%s: got %+v, want %+v", c.name, got, c.want)
		}
	}
}

func TestAFunctionWithACallbackIsNoHelper(t *testing.T) {
	const caller = "run\n\t/app/Lock.java:9\n"
	acquire, release := ParseSite("with\n\t/app/Service.java:3\n"+caller), ParseSite("with\n\t/app/Service.java:7\n"+caller)
	if got := acquire.Place("", acquire, acquire, release).Line; got != "/app/Service.java:3" {
		t.Errorf("the finding stands at %s, want the line that acquires", got)
	}
}
