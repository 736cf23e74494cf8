package site

import (
	"errors"
	"os"
	"testing"

	"github.com/lockchaos/simrun/internal/report/store"
)

func TestOnlyAnEarlierPlaygroundIsReplaced(t *testing.T) {
	page, err := os.ReadFile("web/" + indexFile)
	if err != nil {
		t.Fatal(err)
	}
	playground := Files{indexFile: page, "main.js": []byte("start()")}
	for name, c := range map[string]struct {
		there Files
		want  error
	}{
		"a playground": {playground, nil},
		"another site": {Files{indexFile: []byte("<!DOCTYPE html><title>Shop</title>")}, store.ErrForeign},
		"a script":     {Files{"main.js": []byte("shop()")}, store.ErrForeign},
	} {
		dir := t.TempDir()
		if err := c.there.Write(dir); err != nil {
			t.Fatal(err)
		}
		folder, err := store.Claim(dir, playground.Claimed(dir)...)
		if err == nil {
			folder.Close()
		}
		if !errors.Is(err, c.want) {
			t.Errorf("%s: got %v, want %v", name, err, c.want)
		}
	}
}
