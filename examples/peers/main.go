// Program peers runs popular lock libraries under simrun's scenarios. It uses each as its
// documentation says. See README.md.
package main

import (
	"os"

	"github.com/lockchaos/simrun/sim"
)

func main() {
	for _, s := range peers {
		s.Unguarded = true // it uses no real server or file
		sim.Register(s)
	}
	os.Exit(sim.Main(os.Args[1:], os.Stdout, os.Stderr))
}

// peers are the locks under test, one file each.
var peers = []sim.Strategy{redsyncLock, redislockLock, rueidislockLock, gozeroLock}
