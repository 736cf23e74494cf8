//go:build ci

package testneeds

func init() { hasTag = true }
