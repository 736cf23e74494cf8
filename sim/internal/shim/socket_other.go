//go:build !unix

package shim

import (
	"errors"
	"os"
	"os/exec"
)

func socketPair() (near *socket, far *os.File, err error) {
	return nil, nil, errors.New("locks in Python, Node and Java need Linux or macOS; on Windows, use WSL or a lock spec")
}

func inheritedSocket(int) *socket { return &socket{closed: true} }

func leadGroup(*exec.Cmd) {}

func killGroup(*exec.Cmd) {}
