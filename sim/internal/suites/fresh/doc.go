// Package fresh tests simrun as a new user meets it: in an empty folder, with freshly installed packages.
// Its tests need the package registries, so they run only at night, and assert only exit codes and JSON.
package fresh
